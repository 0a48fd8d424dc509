/** Reads a `Question` from each line, and prints a line with its answers. A service that has answered is not asked again. */
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import type { Answer, Question } from './client.ts';
import type { Service } from './services.ts';

/** The client shares the processors with the hosts, so its rate does not grow with the services. */
const TICK_MS = 10;
const REQUESTS_PER_TICK = 3;
/** Shorter than the second after which the kernel repeats an attempt. */
const REQUEST_MAX_MS = 900;

function ask(service: Service, answered: (answer: Answer) => void): void {
  const socket = connect({ host: service.ip, port: service.port, timeout: REQUEST_MAX_MS });
  socket.on('connect', () => socket.write('GET / HTTP/1.0\r\n\r\n'));
  socket.on('timeout', () => socket.destroy()).on('error', () => socket.destroy());
  socket.on('data', (data) => {
    const [, host, pid] = /\r\n\r\n(\S+) (\d+)\n/.exec(String(data)) ?? [];
    if (host && pid) answered({ ...service, host, pid, atMs: Date.now() });
  });
}

async function answersTo({ services, notFrom, limitMs }: Question): Promise<readonly Answer[]> {
  const waiting = new Set(services);
  const answers: Answer[] = [];
  const endMs = performance.now() + limitMs;
  while (waiting.size > 0 && performance.now() < endMs) {
    for (const service of waiting.values().take(REQUESTS_PER_TICK).toArray()) {
      // A set keeps the order of insertion, so the services take turns.
      waiting.delete(service);
      waiting.add(service);
      ask(service, (answer) => {
        if (answer.host !== notFrom && waiting.delete(service)) answers.push(answer);
      });
    }
    await pause(TICK_MS);
  }
  return answers;
}

for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(`${JSON.stringify(await answersTo(JSON.parse(line)))}\n`);
}
