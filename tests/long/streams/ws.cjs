// A server on Node's ws, with compression if a client asks for it. GET /counts returns what it has counted, and begins again.
const { createServer } = require('node:http');
const { WebSocketServer } = require('ws');

const none = () => ({ received: 0, sent: 0, closed: 0, compressed: 0 });
let counts = none();

const server = createServer((request, response) => {
  response.end(JSON.stringify({ ...counts, open: sockets.clients.size }));
  if (request.url === '/counts') counts = none();
});
const sockets = new WebSocketServer({ server, perMessageDeflate: { threshold: 0 } });

sockets.on('connection', (socket, request) => {
  /** @type {(message: string | Buffer, options?: object) => void} */
  const send = (message, options = {}) => socket.send(message, options, () => counts.sent++);
  counts.compressed += socket.extensions.includes('permessage-deflate') ? 1 : 0;
  socket.on('error', () => socket.terminate());
  socket.on('close', code => counts.closed += code === 1001 ? 1 : 0);
  socket.on('message', (message, binary) => {
    counts.received++;
    if (request.url === '/echo') send(message, { binary });
    if (request.url === '/fragments') {
      socket.send(message.subarray(0, 3), { binary, fin: false });
      socket.ping();
      send(message.subarray(3), { binary });
    }
    if (request.url === '/ticks') for (let tick = 1; tick <= 10; tick++) setTimeout(() => send('tick'), 50 * tick);
  });
});
server.listen(Number(process.argv[2]), '127.0.0.1');
