/*
 * A client outside the cluster: `client.ts records|mariadb ADDRESS SLOW`. It writes numbers one after the other, and prints each confirmed
 * one. It exits when its input is closed.
 */

import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';

interface Line {
  readonly input: Writable;
  readonly output: Readable;
  close(): void;
}

const [kind, address = '', slow = '1'] = process.argv.slice(2);
/** In the time of the guests. A frozen server is given up, because its address may have moved. */
const ANSWER_MS = kind === 'mariadb' ? 6000 : 1500;
const PAUSE_MS = kind === 'mariadb' ? 250 : 100;

function open(): Line {
  if (kind === 'records') {
    const socket = connect(9099, address);
    return { input: socket, output: socket, close: () => socket.destroy() };
  }
  const words = [
    '--no-defaults',
    '--skip-ssl',
    '-nN',
    '--skip-reconnect',
    '-h',
    address,
    '-ushop',
    '-pshop',
    'shop',
  ];
  const child = spawn('mariadb', words, { stdio: ['pipe', 'pipe', 'ignore'] });
  return { input: child.stdin, output: child.stdout, close: () => child.kill('SIGKILL') };
}

function request(id: number): string {
  return kind === 'records'
    ? `${id}\n`
    : `insert into entries values (${id}); select concat(@@hostname, ' 0');\n`;
}

process.stdin.on('end', () => process.exit()).resume();
for (let id = 1; ; await pause(PAUSE_MS * Number(slow))) {
  const { input, output, close } = open();
  const lines = createInterface(output).on('error', () => {});
  const next = (): Promise<string | undefined> =>
    new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), ANSWER_MS * Number(slow));
      lines.once('line', (line) => {
        clearTimeout(timer);
        resolve(line);
      });
    });
  input.on('error', () => {});
  for (; ; await pause(PAUSE_MS * Number(slow))) {
    id += 1;
    const sentMs = Date.now();
    input.write(request(id));
    const [node, pid] = (await next())?.split(' ') ?? [];
    if (node === undefined) break;
    console.log(JSON.stringify({ id, node, pid, sentMs, doneMs: Date.now() }));
  }
  close();
}
