// A target that fails each request with all that it got, and a second host. Each logs its requests to its own file.
//   node echo.cjs TARGET-PORT SECOND-PORT
const fs = require('node:fs');
const http = require('node:http');
const { text } = require('node:stream/consumers');

const [target, second] = process.argv.slice(2);

function listen(port, log, answer) {
  http.createServer(async (request, response) => {
    const headers = Object.entries(request.headers).filter(([name]) => /^(x-|authorization)/.test(name)).map(([, value]) => value);
    const all = [request.url, ...headers, await text(request)].join(' ');
    fs.appendFileSync(log, `${all}\n`);
    answer(request.url, all, response);
  }).listen(port, '127.0.0.1');
}

listen(second, 'second.requests', (path, all, response) => response.end());
listen(target, 'target.requests', (path, all, response) => {
  if (path === '/ticket') response.end('Tu1ipShared');
  else if (path === '/away') response.writeHead(302, { location: `http://127.0.0.1:${second}/redirected` }).end();
  else response.writeHead(500).end(`Rejected ${all}`);
});
