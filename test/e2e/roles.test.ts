import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { AuditRecord } from '../../src/model/security/audit.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

/** Where users find the project on each host: it may lie in the home of root. */
const program = '/run/holdfast-program';
const holdfast = join(program, 'bin/holdfast');
/** Users with their number, and the number of the one group that gives them a role. */
const users = { vera: [4001, 4101], olga: [4002, 4102], carl: [4003, 4103], nora: [4004, 4004] };
const groups = { 'holdfast-view': 4101, 'holdfast-operate': 4102, 'holdfast-configure': 4103 };

let cluster: TestCluster;

async function addPeople(host: Host): Promise<void> {
  const accounts = Object.entries(users).map(
    ([name, [uid]]) => `${name}:x:${uid}:${uid}::/:/bin/sh`,
  );
  const lines = Object.entries(groups).map(([name, gid]) => `${name}:x:${gid}:`);
  const script = 'echo "$1" >> /etc/passwd; echo "$2" >> /etc/group';
  await host.execOrThrow(['sh', '-c', script, 'sh', accounts.join('\n'), lines.join('\n')]);
  await host.execOrThrow(['mkdir', program]);
  await host.execOrThrow(['mount', '--bind', projectRoot, program]);
}

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `roles-${process.pid % 100_000}`, prepare: addPeople });
});
afterAll(async () => {
  await cluster?.down();
});

/** What a command says to a user, and its exit code. */
async function as(user: keyof typeof users, ...argv: readonly string[]): Promise<string> {
  const [uid, gid] = users[user];
  const become = ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, `--groups=${gid}`];
  const { exitCode, stdout, stderr } = await cluster
    .host('beta')
    .exec(['env', `USER=${user}`, ...become, holdfast, ...argv]);
  return `${exitCode} ${stdout}${stderr}`;
}

it('a user without a home directory and without an entry in passwd may look, as a monitoring service', async () => {
  const stranger = ['setpriv', '--reuid=61234', '--regid=61234', '--groups=4101'];
  const run = async (...argv: readonly string[]): Promise<string> => {
    const whole = ['env', '-u', 'HOME', '-u', 'USER', ...stranger, holdfast, ...argv];
    const { exitCode, stdout, stderr } = await cluster.host('beta').exec(whole);
    return `${exitCode} ${stdout}${stderr}`;
  };
  expect(await run('metrics')).toMatch(/^0 [\s\S]*holdfast_up 1/);
  expect(await run('check')).toMatch(/^0 HOLDFAST OK/);
  expect(await run('resource', 'list')).toMatch(/^0 /);
});

it('users have the role of their group, and every change and refusal is in the audit', async () => {
  expect(await as('vera', 'status')).toMatch(/^0 /);
  expect(await as('vera', 'node', 'standby', 'alpha')).toMatch(
    /^77 .*needs the role operate, and you have view/s,
  );
  expect(await as('olga', 'node', 'standby', 'alpha')).toMatch(/^0 alpha/);
  expect(await as('olga', 'node', 'online', 'alpha')).toMatch(/^0 /);
  const create = ['resource', 'create', 'evil', 'process', 'command=/bin/sleep 9', '--stopped'];
  expect(await as('olga', ...create)).toMatch(/^77 .*needs the role configure/s);
  expect(await as('carl', ...create)).toMatch(/^0 /);
  expect(await as('carl', 'leave')).toMatch(/^77 .*needs the role admin/s);
  expect(await as('nora', 'status')).toMatch(/^77 .*no permission/s);

  const audit = async (): Promise<readonly string[]> => {
    const text = await cluster.host('gamma').execOrThrow([holdfast, 'audit', '--json']);
    const { records } = JSON.parse(text) as { readonly records: readonly AuditRecord[] };
    const ofPeople = records.filter(({ uid = 0 }) => uid > 4000);
    return ofPeople.map(({ node, user, role, outcome }) => `${node} ${user} ${role} ${outcome}`);
  };
  await expect.poll(audit, { timeout: 20_000 }).toEqual([
    'beta vera view refused',
    'beta olga operate changed',
    'beta olga operate changed',
    // The command asks for doubts about the parameters first, which would run the agent.
    'beta olga operate refused',
    'beta olga operate refused',
    'beta carl configure changed',
    'beta carl configure refused',
  ]);
  const history = await cluster.events();
  const standby = history.find(
    ({ what }) => what.kind === 'configured' && /standby/.test(what.text),
  );
  expect(standby?.what).toMatchObject({ by: 'olga' });
});
