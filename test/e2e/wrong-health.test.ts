/** A `health` that only the running service can show to be wrong. */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { otherExitCodes } from '../../src/api/exit-codes.ts';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const plain = webConfig('default').replace(
  'web] }',
  'web], overlap: allowed, warm-standby: true }',
);

let cluster: TestCluster;
let owner: Host;
/** Commands run on the node without the address. */
let other: Host;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `checks-${process.pid % 100_000}`,
    hosts: 2,
    config: plain,
  });
  owner = await cluster.activeHost('ip');
  other = cluster.hosts.find((host) => host !== owner) ?? owner;
});
afterAll(() => cluster?.down());

async function run(...argv: readonly string[]): Promise<CommandResult> {
  return await other.exec([nodePath, join(await builtPrograms(), 'cli.js'), ...argv]);
}

async function apply(health: string, ...flags: readonly string[]): Promise<CommandResult> {
  await other.writeFile(
    '/run/site.yaml',
    plain.replace('    agent: process\n', `$&    health: ${health}\n`),
  );
  return await run('apply', '--yes', '/run/site.yaml', ...flags);
}

test('a dry run names it with its cause, and is silent about a right one', async () => {
  const warning = async (health: string): Promise<string | undefined> =>
    /^warning: web: health fails, (.*)$/m.exec((await apply(health, '--dry-run')).stderr)?.[1];
  expect(await warning('8080')).toBe(
    `although web runs on ${owner.name}: ${floatingIp}:8080: connection refused; compare the port and the firewall with \`ss -ltunp\` on ${owner.name}`,
  );
  expect(await warning('{ check: http, status: 204, timeout: 5s }')).toContain(
    'HTTP status 200; correct the path',
  );
  expect(await warning('{ check: "https://:80/", timeout: 5s }')).toContain(
    'TLS: wrong version number',
  );
  expect(await warning('no-such-program')).toMatch(/exit code 127: .*not found; try it as root/);
  expect(await warning('{ check: http, timeout: 5s }')).toBeUndefined();
});

test('applied, it is named again, fails a wait, and restarts and moves nothing', async () => {
  const since = await cluster.lastEvent();
  const set = await run('resource', 'set', 'web', 'health=8080', '--wait=1s');
  expect(set.stderr).toMatch(/^warning: web: health fails, .*connection refused/);
  expect(set.exitCode).not.toBe(0);
  const wrong = await apply('{ check: 8081, start-period: 0s }', '--wait');
  expect(wrong.stderr).toContain(
    `the change was made, but web has not passed its health check on ${owner.name}: ${floatingIp}:8081: connection refused`,
  );
  expect(wrong.exitCode).toBe(otherExitCodes.unsatisfied);
  expect(await apply('{ check: http, timeout: 5s }', '--wait')).toMatchObject({
    exitCode: 0,
    stderr: '',
  });
  const events = await cluster.events(other, since);
  expect(events.filter(({ what }) => what.kind === 'ordered')).toEqual([]);
});
