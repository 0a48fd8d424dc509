import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { TestCluster } from './cluster.ts';

/** A database as small as it can be: a process, and a file that says what it is. With /run/db/slow it never demotes. */
const agent = `#!/bin/sh
d=/run/db
role() { cat $d/role 2>/dev/null; }
runs() { [ -e $d/pid ] && kill -0 "$(cat $d/pid)" 2>/dev/null; }
case $1 in
  meta-data) cat <<'XML'
<?xml version="1.0"?>
<resource-agent name="db" version="1.1">
<version>1.1</version><longdesc lang="en">db</longdesc><shortdesc lang="en">db</shortdesc><parameters/>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="promote" timeout="20s"/>
<action name="demote" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/>
<action name="meta-data" timeout="5s"/></actions>
</resource-agent>
XML
  ;;
  start) runs && exit 0; mkdir -p $d; echo unpromoted >$d/role
    setsid sleep 1000000 >/dev/null 2>&1 & echo $! >$d/pid
    crm_attribute --promotion= -l reboot -v 10 ;;
  stop) runs && kill -9 "$(cat $d/pid)"; rm -f $d/pid $d/role ;;
  promote) echo promoted >$d/role ;;
  demote) [ -e $d/slow ] && sleep 1000; echo unpromoted >$d/role ;;
  monitor) runs || exit 7; [ "$(role)" = promoted ] && exit 8; exit 0 ;;
esac
exit 0
`;

/** A longer self-stop applies only to nodes that join after it was set. */
const head = 'cluster: lab\noptions: { on-lease-lost: demote, self-stop: 4s }\n';
const config = `${head}resources:
  db: { agent: "ocf:lab:db" }
clones:
  dbs: { of: db, promotable: true }
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `demote-${process.pid % 100_000}`,
    config: head,
    prepare: installAgent,
  });
  await cluster.configure(config);
});
afterAll(async () => {
  await cluster?.down();
});
afterEach(async () => {
  await cluster.lab.heal();
});

/** Beside those of the machine, which every host sees. */
async function installAgent(host: Host): Promise<void> {
  await host.writeFile('/run/agents/lab/db', agent);
  const agents = '/usr/lib/ocf/resource.d';
  const layers = `lowerdir=/run/agents:${agents}`;
  await host.execOrThrow(['chmod', '755', '/run/agents/lab/db']);
  await host.execOrThrow(['mount', '-t', 'overlay', 'overlay', '-o', layers, agents]);
}

function promotedOn({ facts, settled }: StatusReport): string | undefined {
  const up = facts.members.filter(({ presence }) => presence === 'joined').map(({ node }) => node);
  const found = facts.instances.filter(
    ({ role, node }) => role === 'promoted' && up.includes(node),
  );
  return settled && found.length === 1 ? found[0]?.node : undefined;
}

async function untilPromoted(not?: Host): Promise<Host> {
  const others = cluster.running.filter((host) => host !== not);
  const status = await cluster.until(
    'a copy is promoted',
    (report) => ![undefined, not?.name].includes(promotedOn(report)),
    others[0] === undefined ? {} : { host: others[0] },
  );
  return cluster.host(promotedOn(status) ?? '');
}

async function isAlive(host: Host, pid: string): Promise<boolean> {
  return (await host.exec(['kill', '-0', pid])).exitCode === 0;
}

/** Cuts off the host whose copy is promoted. Gives it, its process, and where a copy was promoted after that. */
async function cutOff(): Promise<readonly [Host, string, Host]> {
  await cluster.untilCalm();
  const before = await untilPromoted();
  const pid = (await before.execOrThrow(['cat', '/run/db/pid'])).trim();
  const others = cluster.running.filter((host) => host !== before).map(({ name }) => name);
  await cluster.lab.partition([[before.name], others]);
  return [before, pid, await untilPromoted(before)];
}

async function changedAt(host: Host): Promise<number> {
  return Number(await host.execOrThrow(['stat', '-c', '%.6Y', '/run/db/role']));
}

describe('a promoted copy whose node loses its lease', () => {
  it('is demoted there before another one is promoted, and goes on running', async () => {
    const [before, pid, after] = await cutOff();
    expect((await before.execOrThrow(['cat', '/run/db/role'])).trim()).toBe('unpromoted');
    expect(await changedAt(before)).toBeLessThan(await changedAt(after));
    expect(await isAlive(before, pid)).toBe(true);
    await cluster.lab.heal();
    await cluster.untilCalm();
    expect((await untilPromoted()).name).toBe(after.name);
  });

  it('is ended where its demotion takes too long', async () => {
    await cluster.untilCalm();
    const slow = await untilPromoted();
    await slow.execOrThrow(['touch', '/run/db/slow']);
    const [before, pid] = await cutOff();
    expect(before.name).toBe(slow.name);
    expect(await isAlive(before, pid)).toBe(false);
    await before.execOrThrow(['rm', '/run/db/slow']);
    await cluster.lab.heal();
    await cluster.untilCalm();
  });

  it('leaves the copies that were not promoted as they are where nobody has a quorum', async () => {
    await cluster.untilCalm();
    const pids = async (): Promise<readonly string[]> =>
      await Promise.all(cluster.running.map((host) => host.execOrThrow(['cat', '/run/db/pid'])));
    const before = await pids();
    await cluster.lab.partition(cluster.running.map(({ name }) => [name]));
    for (const host of cluster.running) {
      await cluster.until('no lease', ({ lease }) => !lease.standing, { host });
      await expect
        .poll(async () => (await host.execOrThrow(['cat', '/run/db/role'])).trim())
        .toBe('unpromoted');
    }
    const alive = cluster.running.map((host, at) => isAlive(host, before[at]?.trim() ?? ''));
    expect(await Promise.all(alive)).toEqual([true, true, true]);
    await cluster.lab.heal();
    await cluster.untilCalm();
    await untilPromoted();
  });
});
