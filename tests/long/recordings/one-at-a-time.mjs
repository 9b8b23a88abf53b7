// Passes requests from the first port to the second, one at a time.
import { Agent, createServer, request } from 'node:http';

const [from, port] = process.argv.slice(2);
const agent = new Agent({ maxSockets: 1 });
createServer((got, response) => {
  const sent = request({ host: '127.0.0.1', port, agent, method: got.method, path: got.url, headers: got.headers });
  sent.on('response', answer => answer.pipe(response.writeHead(answer.statusCode, answer.headers)));
  got.pipe(sent.on('error', () => response.destroy()));
}).listen(from, '127.0.0.1');
