// The target of the stored runs. It listens on 127.0.0.1 at the port in its first argument.
import { createServer } from 'node:http';

createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://127.0.0.1');
  if (pathname === '/slow') {
    response.flushHeaders();
    setTimeout(() => response.end('x'.repeat(1000)), 200);
  } else if (pathname === '/echo') {
    response.setHeader('Content-Type', 'text/event-stream');
    response.end(`data: ${searchParams.get('text')}\n\n`);
  } else {
    response.statusCode = pathname === '/' || pathname === '/products/7' ? 200 : 404;
    response.end('Hello');
  }
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('ready'));
