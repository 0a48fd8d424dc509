import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import { shellWord } from '../../../src/model/text/shell-words.ts';
import type { Host, HostProcess } from '../../lab/host.ts';
import { nodePath } from '../../lab/project.ts';
import { agentUnit, TestCluster } from '../cluster.ts';
import { startCoordination } from '../coordination-unit.ts';
import { builtPrograms } from '../programs.ts';
import { serviceUnit } from '../service-unit.ts';
import { exampleConfig, exampleHosts } from '../services/example.ts';

const holdfast = '/opt/holdfast';

let cluster: TestCluster;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  const config = exampleConfig('coordination');
  const program = [nodePath, join(await builtPrograms(), 'cli.js')].map(shellWord).join(' ');
  const prepare = async (host: Host): Promise<void> => {
    await host.writeFile(holdfast, `#!/bin/sh\nexec ${program} "$@"\n`);
    await host.execOrThrow(['chmod', '755', holdfast]);
  };
  cluster = await TestCluster.up({ name: 'lock', hosts: exampleHosts, config, prepare });
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
  await cluster.until('all servers serve', (status) => servingNodes(status).length === 3);
  [alpha, bravo] = cluster.running as [Host, Host];
}, 300_000);

afterAll(() => cluster?.down());

interface Holder {
  readonly process: HostProcess;
  /** The token, and the time at which a child of the command, which ignores SIGTERM, still ran. */
  readonly signs: (readonly [token: number, ms: number])[];
}

const stubborn =
  'trap "" TERM; while :; do echo $HOLDFAST_LOCK_TOKEN $(date +%s%3N); sleep 0.2; done & wait';

function lock(host: Host, name: string, script = stubborn): Holder {
  const process = host.spawn([holdfast, 'lock', name, '--ttl=10s', '--', 'sh', '-c', script]);
  const signs: Holder['signs'] = [];
  createInterface(process.child.stdout as Readable).on('line', (line) => {
    const [token = 0, ms = 0] = line.split(' ').map(Number);
    signs.push([token, ms]);
  });
  return { process, signs };
}

async function holding(holder: Holder): Promise<Holder> {
  await expect.poll(() => holder.signs.length).toBeGreaterThan(holder.signs.length + 2);
  return holder;
}

/** The hosts of the lab share one clock. */
async function expectHandover(first: Holder, second: Holder): Promise<void> {
  await holding(second);
  const [oldToken = 0, lastMs = 0] = first.signs.at(-1) ?? [];
  const [token = 0, firstMs = 0] = second.signs[0] ?? [];
  expect(firstMs).toBeGreaterThan(lastMs);
  expect(token).toBeGreaterThan(oldToken);
  second.process.kill('SIGKILL');
}

it('passes on input, output and exit code, and refuses wrong command lines', async () => {
  const run = (line: string): Promise<object> => alpha.exec(['sh', '-c', line], { input: 'in\n' });
  const script = `sh -c 'cat; echo $HOLDFAST_LOCK "$@"; exit 3' - --json 'a b' --help`;
  const stdout = 'in\njob --json a b --help\n';
  expect(await run(`${holdfast} lock job -- ${script}`)).toMatchObject({ exitCode: 3, stdout });
  expect(await run(`${holdfast} lock job --timeout=0s -- missing`)).toMatchObject({
    exitCode: 127,
  });
  for (const words of ['job true', 'a/b -- true', '-- job true', 'job --grace=10s -- true']) {
    expect(await run(`${holdfast} lock ${words}`), words).toMatchObject({ exitCode: 64 });
  }
  const nowhere = `${holdfast} lock job --server=127.0.0.1:2182 --timeout=0s -- true`;
  expect(await run(nowhere)).toMatchObject({ exitCode: 69 });
});

it('names the holder at a timeout, passes on signals, and frees the lock immediately', async () => {
  const first = await holding(lock(alpha, 'signals', `trap 'exit 7' INT; (${stubborn}) & wait`));
  const attempt = [holdfast, 'lock', 'signals', '--timeout=0s', '--', 'true'];
  const stderr = expect.stringMatching(/held by process \d+ on alpha/);
  expect(await bravo.exec(attempt)).toMatchObject({ exitCode: 124, stderr });
  const waiting = lock(bravo, 'signals');
  const queue = [holdfast, 'tree', 'ls', '/holdfast-locks/signals'];
  await expect.poll(async () => (await bravo.execOrThrow(queue)).split('\n').length).toBe(3);
  waiting.process.kill('SIGTERM');
  expect(await waiting.process.ended).toMatchObject({ exitCode: 143 });
  first.process.kill('SIGINT');
  expect(await first.process.ended).toMatchObject({ exitCode: 7 });
  expect(await bravo.exec(attempt)).toMatchObject({ exitCode: 0 });
});

it('ends the command before the lock passes on, if its holder is killed', async () => {
  const first = await holding(lock(alpha, 'killed'));
  first.process.kill('SIGKILL');
  await expectHandover(first, lock(bravo, 'killed'));
});

it('ends the command before the lock passes on, if its holder is stopped', async () => {
  const first = await holding(lock(alpha, 'stopped'));
  first.process.kill('SIGSTOP');
  await expectHandover(first, lock(bravo, 'stopped'));
  first.process.kill('SIGCONT');
  // The program that has entered the host stops with its child.
  first.process.child.kill('SIGCONT');
  expect(await first.process.ended).toMatchObject({ exitCode: 75 });
});

it('keeps the lock without its own server, and ends the command without a majority', async () => {
  const unit = await serviceUnit('coordination');
  const first = await holding(lock(alpha, 'servers'));
  const second = lock(bravo, 'servers');
  await alpha.stopUnit(unit.name);
  const longerThanTtl = Date.now() + 11_000;
  await expect.poll(() => first.signs.at(-1)?.[1]).toBeGreaterThan(longerThanTtl);
  expect(second.signs).toEqual([]);
  await bravo.stopUnit(unit.name);
  const stderr = expect.stringContaining('could not be renewed in time');
  expect(await first.process.ended).toMatchObject({ exitCode: 75, stderr });
  await bravo.startUnit(unit);
  await expectHandover(first, second);
});
