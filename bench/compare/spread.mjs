// A target that responds after 1 to 100 ms, evenly on a log scale. /status tells the number of requests, and the seconds since the last.
import { createServer } from 'node:http';

let count = 0;
let last = 0;
const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
  if (request.url === '/status') {
    response.end(JSON.stringify({ count, idle: (performance.now() - last) / 1000 }));
    return;
  }

  count++;
  last = performance.now();
  setTimeout(() => response.end('Hello, World!'), 100 ** Math.random());
});
server.listen(Number(process.argv[2]), '127.0.0.1');
