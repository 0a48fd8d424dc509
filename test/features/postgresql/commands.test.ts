import { afterEach, beforeEach, expect, test } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { runAtTerminal } from '../../cli/support/run-command.ts';
import { Scene } from '../../remedies/scene.ts';
import { BAD_VALUE } from '../../sim/databases/copy-host.ts';
import { alsoReports, copyAt, create, prepare, withDatabase } from './database-scene.ts';

let scene: Scene;
beforeEach(async () => {
  scene = await Scene.start({});
});
afterEach(() => scene.served.stop());

async function output(line: string, succeeds = true): Promise<string> {
  const { exitCode, out, error } = await scene.served.run(...line.split(' '));
  expect(exitCode === 0, `${line}: ${out}${error}`).toBe(succeeds);
  return `${out} ${error}`.replace(/\s+/g, ' ');
}

const refusal = (line: string) => output(line, false);
const database = () => scene.served.status.databases?.[0];
const problems = () =>
  problemsOf(scene.served.status)
    .filter(({ about }) => about?.startsWith('pg'))
    .map(({ severity, code }) => `${severity} ${code}`);

test('--wait returns with a primary and synchronous replicas, which status and metrics show', async () => {
  await prepare(scene, 'charlie');
  copyAt(scene, 'bravo').workMs = 5000;
  expect(await output(`${create} --dry-run`)).toMatch(/then copy the primary $/);
  await output(`${create} --wait`);
  expect(await output('status')).toMatch(
    /pg alpha replica streaming yes .* pg bravo replica streaming yes .* pg charlie primary running/,
  );
  expect(problems()).toEqual([]);
  expect(metricsText(scene.served.status)).toContain(
    'holdfast_database_primary{resource="pg",node="charlie"} 1',
  );
  expect(await output(create)).toContain('unchanged');
  expect(await refusal(`${create} settings.jit=off`)).toContain('exists with other settings');
  expect(await output('resource show pg')).toContain('promoted on charlie');
  expect(await output('config show')).not.toContain('pg-server');
});

test('with two nodes that have data it asks which to use, and overwrites neither', async () => {
  await prepare(scene, 'bravo', 'charlie');
  expect(await refusal(`${create} --wait`)).toContain('bravo and charlie each have data');
  expect(problems()).toEqual(['critical data-unchosen']);
  expect(await refusal('resource force-promote pg --yes')).toContain('name the node');
  await output('resource force-promote pg bravo --yes');
  expect(database()?.primary).toBe('bravo');
  expect(await refusal('resource set pg settings.jit=off --wait')).toContain('reinit pg charlie');
  expect(problems()).toEqual(['warning copy-blocked']);
  expect(await refusal('resource move pg charlie')).toContain('cannot move to charlie');
  expect(await refusal('resource force-promote pg charlie --yes')).toContain('needs no force');
  expect(await refusal('resource reinit pg bravo')).toContain('bravo is the primary');
  expect(copyAt(scene, 'charlie').repairs).toEqual([]);
  await output('resource reinit pg charlie');
  expect(database()?.copies[2]).toMatchObject({ state: 'streaming', isSynchronous: true });
});

test('reinit without a node asks a person before it replaces a copy, but not a script', async () => {
  await withDatabase(scene);
  const reinit = (answer: string, ...more: string[]) =>
    runAtTerminal(scene.served.socket(), answer, 'resource', 'reinit', 'pg', ...more);
  const repairs = () => copyAt(scene, 'alpha').repairs.length;
  const before = repairs();
  const declined = await reinit('no');
  expect(declined.asked).toContain('the copy of pg on this node, alpha, will be replaced');
  expect(declined.error).toContain('nothing was changed');
  expect(repairs()).toBe(before);
  expect(await reinit('pg')).toMatchObject({ exitCode: 0 });
  expect(await reinit('no', '--yes')).toMatchObject({ exitCode: 0 });
  expect(await reinit('no', 'alpha')).toMatchObject({ exitCode: 0 });
  await output('resource reinit pg');
  expect(repairs()).toBe(before + 4);
});

test('a parameter without its prefix gets a command that works', async () => {
  await withDatabase(scene);
  for (const [wrong, right] of [
    ['without-replica=wait', 'with.without-replica=wait'],
    ['setting.work_mem=8MB restarts=5', 'with.settings.work_mem=8MB restarts=5'],
    ['with.setting.jit=off', undefined],
    ['client=none readers=', 'with.clients=none with.readers='],
  ]) {
    const error = await refusal(`resource set pg ${wrong}`);
    expect(error).toContain(right ? `holdfast resource set pg ${right}` : "'settings.jit'");
    if (right) await output(`resource set pg ${right}`);
  }
  expect(await refusal('resource set pg cluster=15/main')).toContain(
    'holdfast resource set pg with.cluster=15/main',
  );
});

test('a port that fails points to the firewall only if connections do not arrive', async () => {
  await withDatabase(scene);
  const place = { address: '10.0.0.150', port: 5432, wasOpen: true };
  for (const cause of ['not-accepting', 'not-listening', 'silent', 'dropped', 'refused']) {
    const port = { ...place, server: 'pg-server', holder: 'charlie', observers: ['alpha'], cause };
    const { next, text } = problemsOf({ ...scene.served.status, exposedPorts: [port] }).find(
      ({ code }) => code === 'port-fails',
    );
    const isClosed = cause === 'dropped' || cause === 'refused';
    expect(next).toBe(
      isClosed ? 'on charlie: nft list ruleset' : 'holdfast logs --resource=pg-server',
    );
    // The monitor of a database repairs a server that hangs.
    expect(text.includes('Nothing is moved')).toBe(isClosed);
  }
});

test('a move is a switchover', async () => {
  await withDatabase(scene);
  expect(await output('resource move pg --dry-run')).toMatch(/promote.* on alpha/);
  expect(await output('resource move pg charlie')).toContain('unchanged');
  expect(await output('resource move pg bravo --wait')).toContain('pg switches over to bravo');
  expect(await output('status')).toMatch(/pg-address running bravo.*pg bravo primary running/);
  expect(await output('why pg')).toContain('a move of pg to bravo was requested');
  scene.wait(5000);
  await output('resource move pg --wait');
  expect(database()?.primary).toBe('alpha');
});

test('a switchover whose target loses power ends with another primary', async () => {
  await withDatabase(scene);
  await output('resource move pg bravo');
  scene.host('bravo').powerOff();
  scene.wait(30_000);
  expect(database()?.primary).toMatch(/alpha|charlie/);
});

test('--wait waits for settings on all copies, and fails if a server rejects them', async () => {
  await withDatabase(scene);
  const set = 'resource set pg settings.max_connections';
  alsoReports(scene, 'alpha', ({ rejectedGoal }) =>
    rejectedGoal ? { trouble: 'invalid value' } : {},
  );
  expect(await output(`${set}=200 --dry-run`)).toContain('then the primary in place');
  await output(`${set}=200 --wait`);
  for (const node of ['alpha', 'bravo', 'charlie'])
    expect(copyAt(scene, node).goal?.settings).toEqual({ max_connections: '200' });
  expect(await refusal(`${set}=${BAD_VALUE} --wait`)).toContain(
    'has not applied its settings: invalid value',
  );
});

test('it is changed, stopped and deleted only as a whole', async () => {
  await withDatabase(scene);
  for (const words of ['stop pg-address', 'set pg-server restarts=1', 'delete pg-readers --yes'])
    expect(await refusal(`resource ${words}`)).toContain('belongs to the database pg');
  expect(await refusal('rule delete pg-address-with')).toContain('belongs to a resource');
  expect(await refusal('clone dissolve pg')).toContain('database');
  await output('resource unmanage pg');
  expect(problems()).toEqual(['warning resource-unmanaged']);
  await output('resource manage pg');
  const stop = await runAtTerminal(scene.served.socket(), '', 'resource', 'stop', 'pg', '--wait');
  expect(stop.exitCode).toBe(0);
  expect(stop.asked).not.toContain('warning');
  expect(problems()).toEqual(['note resource-stopped']);
  await output('resource start pg --wait');
  expect(problems()).toEqual([]);
  await output('resource delete pg --yes --wait');
  expect(await output('status')).not.toContain('pg');
});

test('a replica that differs from the primary is reported', async () => {
  await withDatabase(scene);
  for (const [node, text] of Object.entries({ alpha: 'new', bravo: 'old', charlie: 'new' }))
    alsoReports(scene, node, ({ facts }) => ({
      facts: facts && { ...facts, traits: { 'pg_hba.conf': text } },
    }));
  scene.wait(3000);
  expect(problems()).toEqual(['warning replica-differs']);
  expect(await output('status')).toContain(
    'pg on bravo differs from the primary on charlie in pg_hba.conf',
  );
});
