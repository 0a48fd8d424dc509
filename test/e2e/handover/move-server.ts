// usage: move-server.ts PORT
// A server with short and long requests. SIGTERM ends it immediately, so all care for its clients is the cluster's.

import { hash } from 'node:crypto';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

const piece = Buffer.alloc(20_000);

const server = createServer(async (request, response) => {
  const [, kind, amount] = (request.url ?? '').split('/');
  response.setHeader('X-Host', hostname());
  if (kind === 'download') {
    response.setHeader('Content-Length', Number(amount) * piece.length);
    response.setHeader('X-Accel-Buffering', 'no');
    for (let left = Number(amount); left > 0; left -= 1) {
      response.write(piece);
      await pause(50);
    }
    response.end();
    return;
  }
  let bytes = 0;
  request.on('data', (data: Buffer) => {
    bytes += data.length;
  });
  request.on('end', () => response.end(`${kind === 'upload' ? bytes : hostname()}\n`));
});
server.on('upgrade', ({ headers }, socket) => {
  // HAProxy checks this handshake of RFC 6455.
  const accept = hash(
    'sha1',
    `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`,
    'base64',
  );
  const head = [
    'HTTP/1.1 101 Switching Protocols',
    'Connection: Upgrade',
    'Upgrade: websocket',
    `Sec-WebSocket-Accept: ${accept}`,
  ];
  socket.write(`${head.join('\r\n')}\r\nX-Host: ${hostname()}\r\n\r\n`);
  socket.on('error', () => {}).pipe(socket);
});
server.keepAliveTimeout = 3_600_000;
server.listen({ port: Number(process.argv[2]), backlog: 4096 });
