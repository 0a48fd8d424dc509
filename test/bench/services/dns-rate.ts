import { type ChildProcess, fork } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { join } from 'node:path';
import { encode } from 'dns-packet';
import { measurement } from '../measurement.ts';
import type { BenchOptions } from '../options.ts';
import { type ServiceMeasurement, titleOf } from './service-measurement.ts';

const port = 18_600;
const warmUp = 20_000;
const questions = 100_000;
/** Questions under way at the same time. */
const underWay = 50;
const target = { least: 10_000 };

/** Answers to questions about a service with ten instances, for each second of processor time. */
export const dnsRate: ServiceMeasurement = { name: 'DNS rate', measure };

async function measure(_: unknown, options: BenchOptions): Promise<void> {
  const server = fork(join(import.meta.dirname, 'dns-server.ts'), [String(port)]);
  await once(server, 'message');
  try {
    for (const type of ['A', 'SRV'] as const) {
      const rates: number[] = [];
      await ask(type, warmUp);
      for (let run = 0; run < options.runs; run += 1) {
        const before = await usedMs(server);
        await ask(type, questions);
        rates.push(Math.round(questions / (((await usedMs(server)) - before) / 1000)));
        options.progress(`DNS, ${type}: ${rates.at(-1)} answers a second`);
      }
      const title = titleOf(`DNS answers (${type}) on one core`, '/s');
      options.report(measurement(title, rates, target));
    }
  } finally {
    server.disconnect();
  }
}

async function usedMs(server: ChildProcess): Promise<number> {
  server.send('time');
  const [ms] = (await once(server, 'message')) as [number];
  return ms;
}

async function ask(type: 'A' | 'SRV', count: number): Promise<void> {
  const question = { name: 'web.service.consul', type, class: 'IN' } as const;
  const packet = encode({ id: 1, type: 'query', questions: [question] });
  const client = createSocket('udp4');
  client.connect(port, '127.0.0.1');
  await once(client, 'connect');
  let sent = 0;
  let answered = 0;
  const send = (): void => {
    sent += 1;
    client.send(packet);
  };
  await new Promise<void>((resolve) => {
    client.on('message', () => {
      answered += 1;
      if (answered === count) resolve();
      else if (sent < count) send();
    });
    while (sent < underWay) send();
  });
  client.close();
}
