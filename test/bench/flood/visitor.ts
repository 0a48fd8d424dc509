/**
 * visitor.ts PROTOCOL HOST FROM: an ordinary client that asks on a new connection ten times a second, until its standard input
 * ends. It prints the milliseconds of each answer, or `failed`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connection, protocols } from './protocols.ts';

const [name = '', host = '', from = ''] = process.argv.slice(2);
const protocol = protocols[name];
if (protocol === undefined) throw new Error(`there is no protocol ${name}`);
const { port, isTls = false, question, isAnswer } = protocol;

function isAnswered(): Promise<boolean> {
  const socket = connection(host, port, from, isTls || question === undefined);
  socket.setTimeout(5000, () => socket.destroy());
  return new Promise<boolean>((resolve) => {
    if (question === undefined) socket.once('secureConnect', () => resolve(true));
    else
      socket.once('data', (bytes: Buffer) => resolve(isAnswer?.(bytes) === true)).write(question);
    socket.once('close', () => resolve(false));
  }).finally(() => socket.destroy());
}

process.stdin.resume().on('end', () => process.exit(0));
for (;;) {
  const begin = performance.now();
  console.log((await isAnswered()) ? (performance.now() - begin).toFixed(1) : 'failed');
  await pause(100);
}
