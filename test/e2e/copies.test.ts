import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { shellWord } from '../../src/model/text/shell-words.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { holdfast, TestCluster } from './cluster.ts';

const port = 8123;
const directory = '/var/lib/store';

/** A small replicated store: a copy without data gets it from another one before it answers. */
const store = `
const { createServer } = require('node:http');
const { existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const [directory, port, ...peers] = process.argv.slice(2);
const file = directory + '/data';
const get = (peer) => fetch('http://' + peer + ':' + port, { signal: AbortSignal.timeout(2000) })
  .then((answer) => answer.text()).catch(() => undefined);
(async () => {
  mkdirSync(directory, { recursive: true });
  while (!existsSync(file)) {
    const found = (await Promise.all(peers.map(get))).find((text) => text !== undefined);
    if (found !== undefined) writeFileSync(file, found);
  }
  createServer((_, answer) => answer.end(readFileSync(file))).listen(port);
})();
`;

const content = randomUUID();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `copies-${process.pid % 100_000}`, hosts: 4 });
  const { hosts } = cluster.lab;
  for (const host of hosts) await host.writeFile('/etc/store.cjs', store);
  // Those that get the first copies: equal nodes are chosen by name.
  for (const host of hosts.slice(0, 2)) {
    await host.execOrThrow(['mkdir', '-p', directory]);
    await host.writeFile(`${directory}/data`, content);
  }
  const command = [
    shellWord(nodePath),
    '/etc/store.cjs',
    directory,
    port,
    ...hosts.map((host) => host.address(0)),
  ];
  await cluster.configure(`cluster: lab
options: { loss-limit: 0 }
resources:
  db:
    agent: process
    with: { command: "${command.join(' ')}", ready: "http://127.0.0.1:${port}" }
clones:
  store: { of: db, max: 2, replace-after: 20s }
`);
  await cluster.untilCalm();
}, 240_000);
afterAll(() => cluster?.down());

function copiesIn({ facts }: StatusReport): readonly string[] {
  const joined = facts.members.filter(({ presence }) => presence === 'joined');
  return facts.instances
    .filter(({ node, role }) => role !== 'stopped' && joined.some((item) => item.node === node))
    .map(({ node }) => node)
    .toSorted();
}

/** As the first of them sees it: a node that has just booted knows only what was true before. */
async function untilCopiesAre(...hosts: readonly [Host, Host]): Promise<void> {
  const names = hosts.map(({ name }) => name).toSorted();
  const isSo = (status: StatusReport): boolean =>
    status.settled && copiesIn(status).join() === names.join();
  await cluster.until(`copies on ${names.join(' and ')}`, isSo, { host: hosts[0] });
}

async function dataOf(host: Host): Promise<string> {
  return await host.execOrThrow(['curl', '-sf', `http://127.0.0.1:${port}`]);
}

describe('a clone with data', { timeout: 240_000 }, () => {
  it('gets a new copy after a lasting loss, and the old node none when it returns', async () => {
    const [alpha, beta, delta] = ['alpha', 'beta', 'delta'].map((name) => cluster.host(name));
    if (alpha === undefined || beta === undefined || delta === undefined) throw new Error('hosts');
    await untilCopiesAre(alpha, beta);
    await beta.powerOff();
    await cluster.until('it is lost', ({ facts }) =>
      facts.members.some(({ node, presence }) => node === beta.name && presence === 'down'),
    );
    const { problems } = JSON.parse(await holdfast(alpha, ['status', '--json']));
    const text =
      /^store has 1 of 2 copies: another node gets a new one if beta does not return within/;
    expect(problems).toContainEqual(
      expect.objectContaining({ about: 'store', text: expect.stringMatching(text) }),
    );
    await beta.powerOn();
    await untilCopiesAre(alpha, beta);

    await beta.powerOff();
    await untilCopiesAre(alpha, delta);
    expect(await dataOf(delta)).toBe(content);
    const events = await holdfast(alpha, ['events']);
    expect(events).toContain('it replaces the copy of store on beta');
    const before = await cluster.lastEvent();
    await beta.powerOn();
    await cluster.untilCalm();
    await untilCopiesAre(alpha, delta);
    const starts = (await cluster.events(undefined, before)).filter(
      ({ what }) => what.kind === 'ordered' && what.action !== 'probe',
    );
    expect(starts).toEqual([]);
  });
});
