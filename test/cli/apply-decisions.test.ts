/** The two questions about a new service: what happens to its data, and whether a node that is off would start it too. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runAtTerminal } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

let served: ServedCluster;
let file: string;

beforeEach(async () => {
  served = await ServedCluster.start({ resources: [], hasNtp: true });
  file = join(served.directory, 'shop.yaml');
  writeFileSync(file, 'cluster: simulated\nresources: { queue: { agent: "systemd:postfix" } }\n');
});
afterEach(() => served.stop());

const shown = async (): Promise<string> => (await served.run('config', 'show')).out;

test('apply asks about the data, and the answer outlasts the next apply', async () => {
  const later = await runAtTerminal(served.socket(), '', 'apply', file);
  expect([later.exitCode, later.asked]).toEqual([0, expect.stringContaining('4  if it may start')]);
  expect(await shown()).not.toContain('data:');
  expect((await runAtTerminal(served.socket(), '4', 'apply', file)).exitCode).toBe(0);
  const again = await runAtTerminal(served.socket(), '', 'apply', file);
  expect(again.asked).not.toContain('Type a number');
  expect(await shown()).toContain('data: disposable');
});

test.each([
  ['apply', () => ['apply', file]],
  ['resource create', () => ['resource', 'create', 'queue', 'systemd:postfix']],
])('%s adds no unit unasked while a node is off', async (_, words) => {
  served.cluster.host(2).powerOff();
  served.cluster.run(5000);
  const refused = await served.run(...words());
  expect([refused.exitCode, refused.error]).toEqual([107, expect.stringContaining('runs twice')]);
  expect(await shown()).not.toContain('postfix');
  expect((await served.run(...words(), '--yes')).exitCode).toBe(0);
});
