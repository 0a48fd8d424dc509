import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import type { Host } from '../lab/host.ts';
import { TestCluster } from './cluster.ts';

/** Writes down what it does and what it is told; /run/herald/slow makes it take its time to listen. */
const herald = `#!/bin/sh
d=/run/herald
mkdir -p $d
say() { echo "$(date +%s%N) $*" >> $d/log; }
case $1 in
  meta-data) echo '<resource-agent name="Herald"><version>1</version><longdesc>Writes down notices.</longdesc><shortdesc>Writes down notices</shortdesc><parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/><action name="notify" timeout="20s"/></actions></resource-agent>' ;;
  start)
    echo "$OCF_RESKEY_CRM_meta_notify_active_uname|$OCF_RESKEY_CRM_meta_notify_promoted_uname|" > $d/others
    say start; touch $d/runs ;;
  stop) say stop; rm -f $d/runs ;;
  monitor) [ -e $d/runs ] || exit 7 ;;
  notify)
    while [ -e $d/slow ]; do sleep 0.1; done
    type=$OCF_RESKEY_CRM_meta_notify_type action=$OCF_RESKEY_CRM_meta_notify_operation
    eval "on=\\$OCF_RESKEY_CRM_meta_notify_\${action}_uname"
    say "$type $action $on" ;;
esac
exit 0
`;

const config = `cluster: lab
resources:
  herald: { agent: "ocf:lab:Herald", notify: { timeout: 5s } }
clones:
  heralds: { of: herald, notify: true }
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({ name: `notice-${process.pid % 100_000}`, config, prepare });
});
afterAll(async () => {
  await cluster?.down();
});

async function prepare(host: Host): Promise<void> {
  const directory = '/usr/lib/ocf/resource.d/lab';
  await host.execOrThrow(['mkdir', '-p', directory]);
  await host.writeFile(`${directory}/Herald`, herald);
  await host.execOrThrow(['chmod', '755', `${directory}/Herald`]);
}

interface Line {
  readonly atNs: bigint;
  readonly what: string;
}

/** What the agent has written on a host, oldest first. All hosts have the clock of this machine. */
async function logOf(host: Host): Promise<readonly Line[]> {
  const { stdout } = await host.exec(['cat', '/run/herald/log']);
  return stdout
    .trim()
    .split('\n')
    .map((line) => ({ atNs: BigInt(line.split(' ')[0] ?? 0), what: line.replace(/^\d+ /, '') }));
}

async function clearLogs(): Promise<void> {
  await Promise.all(cluster.lab.hosts.map((host) => host.exec(['rm', '-f', '/run/herald/log'])));
}

function timeOf(lines: readonly Line[], what: string): bigint {
  const found = lines.find((line) => line.what === what);
  if (found === undefined) {
    throw new Error(`no '${what}' in: ${lines.map((line) => line.what).join(', ')}`);
  }
  return found.atNs;
}

async function standby(host: Host, on: boolean): Promise<void> {
  await cluster.configure(on ? `${config}nodes: { ${host.name}: { standby: true } }\n` : config);
}

describe('copies of a clone that hear of each other', () => {
  it('are told before one of them stops or starts, and after it, in this order on all nodes', async () => {
    await cluster.untilCalm();
    const [moved, ...others] = cluster.lab.hosts;
    if (moved === undefined) throw new Error('no host');
    await clearLogs();
    await standby(moved, true);
    await cluster.until('it has stopped there', ({ facts, settled }) => {
      const copy = facts.instances.find(
        ({ instance, node }) => instance.startsWith('herald:') && node === moved.name,
      );
      return settled && copy?.role === 'stopped';
    });
    await standby(moved, false);
    await cluster.untilCalm();
    // In its start a copy knows the others: databases decide by that whom they follow.
    const known = await moved.execOrThrow(['cat', '/run/herald/others']);
    const [active = '', ...promoted] = known.trimEnd().split('|');
    expect(active.split(' ').toSorted()).toEqual(others.map(({ name }) => name).toSorted());
    expect(promoted).toEqual([' ', '']);
    const own = await logOf(moved);
    const stopped = timeOf(own, 'stop');
    const started = timeOf(own, 'start');
    expect(timeOf(own, `pre stop ${moved.name}`)).toBeLessThan(stopped);
    expect(timeOf(own, `post start ${moved.name}`)).toBeGreaterThan(started);
    for (const host of others) {
      const lines = await logOf(host);
      expect(timeOf(lines, `pre stop ${moved.name}`)).toBeLessThan(stopped);
      const before = timeOf(lines, `pre start ${moved.name}`);
      expect(timeOf(lines, `post stop ${moved.name}`)).toBeGreaterThan(stopped);
      expect(before).toBeGreaterThan(timeOf(lines, `post stop ${moved.name}`));
      expect(before).toBeLessThan(started);
      expect(timeOf(lines, `post start ${moved.name}`)).toBeGreaterThan(started);
    }
  });

  it('are waited for within a bound: then it goes on without the slow one, and the history names it', async () => {
    const [moved, slow] = cluster.lab.hosts;
    if (moved === undefined || slow === undefined) throw new Error('no hosts');
    await clearLogs();
    const since = await cluster.lastEvent();
    await slow.execOrThrow(['touch', '/run/herald/slow']);
    await standby(moved, true);
    const { what } = await cluster.untilEvent(
      (event) => event.what.kind === 'done' && event.what.action === 'stop',
      since,
    );
    expect(what).toMatchObject({ node: moved.name });
    await cluster.untilEvent(
      (event) => event.what.kind === 'notice-late' && event.what.silent.includes(nodeId(slow.name)),
      since,
    );
    const own = await logOf(moved);
    const waited = timeOf(own, 'stop') - timeOf(own, `pre stop ${moved.name}`);
    expect(waited).toBeGreaterThan(4_000_000_000n);
    await slow.execOrThrow(['rm', '/run/herald/slow']);
    await standby(moved, false);
    await cluster.untilCalm();
  });
});
