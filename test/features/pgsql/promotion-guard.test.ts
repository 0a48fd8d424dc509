import { expect, test } from 'vitest';
import { guardedDatabases } from '../../../src/features/pgsql/model/promotion-guard.ts';
import { standingOf } from '../../../src/features/pgsql/model/standing.ts';
import { CommitRecorder } from '../../../src/features/pgsql/port/commit-recorder.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import type { ClusterStatus } from '../../../src/model/status.ts';
import { setForAgent } from '../../../src/stand-in/confirmed-attribute.ts';
import { exampleFile } from '../../e2e/services/example.ts';

const nodes = ['alpha', 'bravo', 'charlie'];
const postgres = resourceId('postgres');
const alpha = nodeId('alpha');
const proven = 'primary=alpha caught-up=bravo doubted=';
const unproven = 'primary=alpha caught-up= doubted=';

function configWith(more = '') {
  const read = readConfig(exampleFile('postgresql-ocf', 'cluster.yaml') + more);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}
const config = configWith();

/** `statuses`: the data status of alpha, bravo and charlie. */
function factsOf(statuses: string, record: string, more = {}): ClusterStatus {
  const words = statuses.replaceAll(/A?SYNC/g, 'STREAMING|$&').match(/\S+/g) ?? [];
  const kept = Object.fromEntries(
    nodes.map((it, at) => [it, { 'postgres-data-status': words[at] }]),
  );
  return {
    level: 28,
    members: nodes.map((node) => ({ node, presence: 'joined' })),
    kept: { ...kept, '': { 'pgsql-commits-postgres': record } },
    instances: [],
    orders: [],
    ...more,
  } as never;
}

const promotedOn = (node: string) => ({
  instances: [{ instance: 'postgres:0', node, role: 'promoted' }],
});
const barred = (facts: ClusterStatus, given = config) =>
  guardedDatabases(given, facts)
    .flatMap((it) => it.barred)
    .join(' ');

test.each([
  ['a replica is still catching up', 'LATEST SYNC ASYNC', unproven, 'bravo charlie'],
  ['it has caught up', 'LATEST SYNC ASYNC', proven, 'charlie'],
  ['the other has replaced it', 'LATEST ASYNC SYNC', proven, 'bravo charlie'],
  ['it has lost an election', 'LATEST DISCONNECT ASYNC', unproven, 'bravo charlie'],
  ['its promotion has begun', 'DISCONNECT SYNC DISCONNECT', proven, 'alpha charlie'],
  ['it had caught up with another primary', 'DISCONNECT SYNC LATEST', proven, 'alpha bravo'],
  ['there never was a primary', '', '', ''],
])('the guard bars the right nodes if %s', (_, statuses, record, expected) => {
  expect(barred(factsOf(statuses, record))).toBe(expected);
});

test('the removal of the primary from the cluster frees no replica', () => {
  const facts = factsOf('LATEST SYNC ASYNC', unproven);
  expect(barred({ ...facts, members: facts.members.slice(1) })).toBe('bravo charlie');
});

test('nothing is barred while a primary may have a release that writes no record', () => {
  expect(barred(factsOf('LATEST SYNC ASYNC', '', { level: 27 }))).toBe('');
});

test('an adopted cluster trusts no status and no record from before, and keeps its primary', () => {
  const imported = configWith(`nodes:
  alpha: { attributes: { postgres-data-status: LATEST } }
  bravo: { attributes: { postgres-data-status: STREAMING|SYNC } }`);
  expect(barred(factsOf('', ''), imported)).toBe('bravo');
  expect(barred(factsOf('', proven, { disarmed: { manager: 'pacemaker' } }), imported)).toBe(
    'bravo',
  );
  expect(barred(factsOf('', '', promotedOn('bravo')), imported)).toBe('');
});

test.each([
  [proven, true],
  [unproven, false],
  ['', false],
  ['primary=bravo caught-up= doubted=charlie', true],
  ['primary=charlie caught-up=bravo doubted=alpha', false],
])('with the record "%s", the data of bravo may replace that of alpha: %s', (record, expected) => {
  const facts = factsOf('DISCONNECT LATEST ASYNC', record, promotedOn('bravo'));
  expect(standingOf(config, facts, postgres, alpha).isSuperseded).toBe(expected);
});

test('the monitor of the primary does not run until the log has forgotten a released replica', async () => {
  let record = proven;
  const sent: string[] = [];
  const facts = () => factsOf('LATEST DISCONNECT ASYNC', record, promotedOn('alpha'));
  const ask = async ({ value }: { value: string }) => ({ kind: 'done', index: sent.push(value) });
  const recorder = new CommitRecorder(
    { self: alpha, state: () => ({ config, facts }), ask } as never,
    postgres,
  );
  const monitor = () =>
    recorder.prepare({ action: 'monitor', timeoutMs: 100 } as never, {} as never);
  expect(await monitor()).toMatchObject({ exitCode: 8 });
  expect(sent).toEqual([unproven]);
  record = unproven;
  expect(await monitor()).toBeUndefined();
});

test.each([
  ['bravo', true],
  ['charlie', false],
])('the agent waits for the log when it disconnects %s: %s', async (node, waits) => {
  let looks = 0;
  const local = async () => {
    looks += 1;
    const facts = factsOf(looks > 2 ? 'LATEST DISCONNECT DISCONNECT' : 'LATEST SYNC ASYNC', proven);
    return { quorate: true, nodes: [], facts } as never;
  };
  const change = {
    node,
    name: 'postgres-data-status',
    value: 'DISCONNECT',
    scope: 'kept',
  } as const;
  await setForAgent(change, { local, setAttribute: async () => {} });
  expect(looks > 2).toBe(waits);
});
