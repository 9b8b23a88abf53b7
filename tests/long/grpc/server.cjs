// A server on grpc-js that does what the words of each request say, and prints a line for each call and each word.
// Its arguments are a port, and the milliseconds after which it ends a connection.
const { once } = require('node:events');
const { setTimeout: delay } = require('node:timers/promises');
const { Server, ServerCredentials, status } = require('@grpc/grpc-js');

async function follow(call, send) {
  for (const word of `call ${call.request}`.split(' ')) {
    if (call.cancelled) return;
    console.log(call.getPath(), word);
    if (word === 'send') send('tea');
    if (word === 'flood') send('x'.repeat(5_000_000));
    if (word === 'wait') await delay(3000);
    if (word === 'refuse') throw Object.assign(new Error('full'), { code: status.UNAVAILABLE });
    if (word === 'hang' && call.metadata.get('grpc-previous-rpc-attempts').length === 0) await once(call, 'cancelled');
  }
}

const stream = (call) => follow(call, (text) => call.write(text)).then(() => call.end(), (error) => call.emit('error', error));
const unary = (call, reply) => follow(call, (text) => reply(null, text));
const server = new Server({ 'grpc.max_connection_age_ms': Number(process.argv[3]) });
for (const name of ['frozen', 'ended', 'short', 'refused', 'flooded']) {
  server.register(`/Cases/${name}`, stream, Buffer.from, String, 'serverStream');
}
for (const name of ['large', 'hedged', 'resent']) {
  server.register(`/Cases/${name}`, unary, Buffer.from, String, 'unary');
}
server.bindAsync(`127.0.0.1:${process.argv[2]}`, ServerCredentials.createInsecure(), (error) => {
  if (error) throw error;
});
