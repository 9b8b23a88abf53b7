// server.mjs PORT: /wait/MS answers after that time, and /serial/MS does so for one request after another. /served counts the answers.
import { createServer } from 'node:http';

let served = 0;
let freeAt = 0;
createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
  const [, kind, ms] = request.url.split('/');
  if (kind === 'served') {
    response.end(`${served}`);
    served = 0;
    return;
  }

  const now = performance.now();
  freeAt = kind === 'serial' ? Math.max(freeAt, now) + Number(ms) : freeAt;
  setTimeout(() => {
    served++;
    response.end('ok');
  }, kind === 'serial' ? freeAt - now : Number(ms));
}).listen(Number(process.argv[2]), '127.0.0.1');
