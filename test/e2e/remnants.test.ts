import { expect, it, onTestFinished } from 'vitest';
import type { Host } from '../lab/host.ts';
import { agentUnit, TestCluster } from './cluster.ts';

const configOf = (...names: readonly string[]): string => `cluster: lab
resources: { ${names.map((name) => `${name}: { agent: process, with: { command: sleep 1000 }, files: { paths: [/etc/${name === 'goes' ? 'issue' : 'issue.net'}] } }`)} }
clones: { ${names.map((name) => `${name}-copies: { of: ${name} }`)} }
tasks: { ${names.map((name) => `${name}-job: { run: date, schedule: 10s }`)} }
`;

async function traces(hosts: readonly Host[], name: string): Promise<string> {
  const places = ['/sys/fs/cgroup', '/run/holdfast', '/var/lib/holdfast'];
  const found = hosts.map((host) => host.exec(['find', ...places, '-name', `*${name}*`]));
  return (await Promise.all(found)).map(({ stdout }) => stdout).join('');
}

it('a removed resource or task leaves nothing, also on a node that was away', async () => {
  const name = `rest-${process.pid % 100_000}`;
  const cluster = await TestCluster.up({ name, config: configOf('goes', 'stays') });
  onTestFinished(() => cluster.down());
  const { hosts } = cluster;
  await expect.poll(() => traces(hosts, 'goes')).toContain('/var/lib/holdfast/tasks/goes-job');
  await expect.poll(() => traces(hosts, 'stays')).toContain('/var/lib/holdfast/tasks/stays-job');
  await expect.poll(() => traces(hosts, 'goes')).toContain('/var/lib/holdfast/files/goes');
  expect(await traces(hosts, 'goes')).toContain('/.task-goes-job');
  const outputs = await Promise.all(hosts.map((host) => traces([host], 'goes-job')));
  const away = hosts[outputs.findIndex((text) => text.includes('/var/lib'))] as Host;
  await away.stopUnit('holdfast');
  const other = hosts.find((host) => host !== away) as Host;
  await cluster.until(
    'the others have a leader',
    ({ raft }) => raft.leader !== undefined && raft.leader !== away.name,
    { host: other },
  );
  await cluster.configure(configOf('stays'), other);
  await away.startUnit(await agentUnit());
  await expect.poll(() => traces(hosts, 'goes'), { interval: 1000 }).toBe('');
  expect(await traces(hosts, 'stays')).toContain('/var/lib/holdfast/files/stays');
  expect(await traces(hosts, 'stays')).toMatch(/output\/stays:\d\.log/);
  expect(await traces(hosts, 'stays')).toContain('/var/lib/holdfast/tasks/stays-job');
});
