// server.mjs PORT LOG: writes the time and the path of each request to LOG. /serial/MS takes that time, for one request after another.
// /metrics is for Prometheus: two pods whose connections follow the requests since the last scrape.
import { createWriteStream } from 'node:fs';
import { createServer } from 'node:http';

const log = createWriteStream(process.argv[3], { flags: 'a' });
let freeAt = 0;
let served = 0;
createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
  const [, kind, ms] = request.url.split('/');
  if (kind === 'metrics') {
    response.setHeader('Content-Type', 'text/plain');
    response.end(`shop_connections{pod="a"} ${served}\nshop_connections{pod="b"} ${2 * served + 1}\n`);
    served = 0;
    return;
  }

  const now = performance.now();
  freeAt = kind === 'serial' ? Math.max(freeAt, now) + Number(ms) : freeAt;
  served++;
  const answer = () => {
    log.write(`${Date.now() / 1000} /${kind}\n`);
    response.statusCode = kind === 'broken' ? 500 : 200;
    response.end('ok');
  };
  if (kind === 'serial' || kind === 'seed') {
    setTimeout(answer, kind === 'seed' ? 100 : freeAt - now);
  } else {
    answer();
  }
}).listen(Number(process.argv[2]), '127.0.0.1');
