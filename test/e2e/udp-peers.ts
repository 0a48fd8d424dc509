import { createSocket } from 'node:dgram';
import { hostname } from 'node:os';
import { setTimeout as after } from 'node:timers/promises';

/*
 * `serve ADDRESS PORT` answers each datagram that is not empty with the name of the host and the sender's address.
 * `ask ADDRESS PORT COUNT` sends from port 40000, as a syslog client keeps its port, and prints each answer, or `-`.
 */
const [role, address = '', port = '', count = '1'] = process.argv.slice(2);
const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');

if (role === 'serve') {
  socket.on('message', (text, from) => {
    if (text.length > 0) socket.send(`${hostname()} ${from.address}`, from.port, from.address);
  });
  socket.bind(Number(port), address);
} else {
  let answer = Promise.withResolvers<string>();
  socket.on('message', (text) => answer.resolve(String(text)));
  socket.bind(40_000);
  for (let i = 0; i < Number(count); i += 1) {
    answer = Promise.withResolvers<string>();
    socket.send('hello', Number(port), address);
    console.log(await Promise.race([answer.promise, after(500, '-', { ref: false })]));
  }
  socket.close();
}
