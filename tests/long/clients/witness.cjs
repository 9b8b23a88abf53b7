// Stands before each client's server, and writes each request to the standard output: the client, the status, and what it sent.
// Arguments: the faults (none, errors, hangs, slow, cut, or large), and for each client NAME=PORT, or NAME=PORT=UPSTREAM-PORT for a real
// server. With the last three, it sends all bodies itself, and adds the milliseconds from the request to the end of the body.
const http = require('node:http');
const http2 = require('node:http2');
const { pipeline } = require('node:stream/promises');
const { setTimeout } = require('node:timers/promises');

const pong = '<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>'
  + '<PingResponse xmlns="http://tempuri.org/"><PingResult>pong</PingResult></PingResponse></s:Body></s:Envelope>';
const volatile = /date|authorization|request-id|invocation-id/;
const gigabyte = 1e9;
const megabyte = Buffer.alloc(1e6, ' ');
const [faults, ...clients] = process.argv.slice(2);

function answer(client, request, response) {
  if (client === 'grpc') {
    response.writeHead(200, { 'content-type': 'application/grpc' }).addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.alloc(5));
  } else if (request.url === '/moved') {
    response.writeHead(302, { location: '/orders/7' }).end();
  } else {
    const type = client === 'wcf' ? 'text/xml; charset=utf-8' : 'application/json';
    response.writeHead(client === 'azure' ? 201 : 200, { 'content-type': type, 'x-elastic-product': 'Elasticsearch' });
    response.end(client === 'wcf' ? pong : '{}');
  }
}

// The headers and half of the body come at once.
async function sendInParts(client, response, isCut) {
  const type = { grpc: 'application/grpc', wcf: 'text/xml; charset=utf-8' }[client] ?? 'application/json';
  const body = client === 'grpc' ? Buffer.alloc(5) : Buffer.from(client === 'wcf' ? pong : '{ "name": "tea" }');
  const length = faults === 'large' ? gigabyte : body.length;
  // The AWS SDK takes a tag without a hyphen for the body's MD5.
  const headers = { 'content-type': type, 'x-elastic-product': 'Elasticsearch', etag: '"1-1"' };
  response.writeHead(200, client === 'grpc' ? headers : { ...headers, 'content-length': length });
  if (faults === 'large') {
    await pipeline(Array(gigabyte / megabyte.length).fill(megabyte), response);
    return;
  }

  response.write(body.subarray(0, body.length / 2));
  await setTimeout(faults === 'slow' ? 500 : 20);
  if (isCut) {
    (response.stream ?? response).destroy(new Error('cut'));
    return;
  }

  response.addTrailers({ 'grpc-status': '0' });
  response.end(body.subarray(body.length / 2));
}

function serve(client, port, upstream) {
  let count = 0;
  (client === 'grpc' ? http2 : http).createServer((request, response) => {
    const chunks = [];
    request.on('data', chunk => chunks.push(chunk)).on('end', () => {
      const body = Buffer.concat(chunks);
      const headers = Object.entries(request.headers).map(([name, value]) => volatile.test(name) ? name : `${name}=${value}`);
      const signed = body.toString().replace(/signature[=:]\w+/g, '');
      const log = status => console.log(client, status, request.method, request.url, JSON.stringify([headers, signed]));
      const isFaulty = !request.url.endsWith('/setup') && ++count % 4 === 0;
      if (isFaulty && faults === 'hangs') {
        log(0);
      } else if (isFaulty && faults === 'errors') {
        log(response.writeHead(count % 8 ? 503 : 500).statusCode);
        response.end();
      } else if (['slow', 'cut', 'large'].includes(faults) && !/\/(setup\/?|moved)$/.test(request.url)) {
        const [began, isCut] = [performance.now(), isFaulty && faults === 'cut'];
        response.on('error', () => {});
        sendInParts(client, response, isCut).then(() => console.log(client, isCut ? 0 : 200, Math.floor(performance.now() - began)));
      } else if (upstream) {
        http.request({ host: '127.0.0.1', port: upstream, method: request.method, path: request.url, headers: request.headers }, real => {
          log(real.statusCode);
          real.pipe(response.writeHead(real.statusCode, real.headers));
        }).end(body);
      } else {
        answer(client, request, response);
        log(response.statusCode);
      }
    });
  }).listen(Number(port), '127.0.0.1');
}

clients.forEach(each => serve(...each.split('=')));
