/** A farm behind rules of nftables, which no node reads: other nodes ask its ports. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import { checkedCluster } from '../../../src/screen/plugin-result.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { farm, farmAddresses, holderOf } from '../farm-cluster.ts';

/** Notes each connection to its first port. The balancers check the second one. */
const backEnd = `use IO::Socket::INET;
my @sockets = map { IO::Socket::INET->new(LocalPort => $_, Listen => 4096, ReuseAddr => 1) or die } 8080, 8081;
while ($sockets[0]->accept) { open my $log, '>>', '/run/accepted'; print $log "one\\n" }`;

const config = `cluster: lab
resources:
  back-end: { agent: process, with: { command: "perl /etc/back-end.pl" } }
rules:
  - only: { resource: back-end, nodes: [gamma] }
farms:
  shop:
    mode: tcp
    on: [alpha, beta]
    listen: [${farmAddresses.map((address) => `${address}/24:80`).join(', ')}]
    to: [10.77.0.3:8080]
    check: { port: 8081 }
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `farm-f${process.pid % 100_000}`,
    config,
    prepare: (host) => host.writeFile('/etc/back-end.pl', backEnd),
  });
});
afterAll(() => cluster?.down());

function warnings(status: StatusReport): readonly string[] {
  return problemsOf(status).flatMap(({ code, text }) => (code === 'port-fails' ? text : []));
}

it('asks each address at its own holder, and no back end sees that', async () => {
  await cluster.until('both holders were reached', ({ exposedPorts = [] }) => {
    const holders = exposedPorts.flatMap(({ wasOpen, holder }) => (wasOpen ? holder : []));
    return holders.toSorted().join() === 'alpha,beta';
  });
  await expect.poll(() => farm(cluster.host('gamma'), 'list')).toContain('1 of 1');
  const accepted = async () => (await cluster.host('gamma').exec(['cat', '/run/accepted'])).stdout;
  expect(await accepted()).toBe('');
  await cluster.lab.execOutside(['curl', '-m', '5', `http://${farmAddresses[0]}/`]);
  await expect.poll(accepted).toBe('one\n');
});

it('names a closed port, also after a second address has come and gone', {
  timeout: 240_000,
}, async () => {
  const closed = await holderOf(cluster, farmAddresses[0]);
  const other = await holderOf(cluster, farmAddresses[1]);
  const rule = 'type filter hook input priority 0; tcp dport 80 drop;';
  await closed.execOrThrow(['nft', `table inet wrong { chain input { ${rule} }; }`]);
  await holdfast(other, ['node', 'standby', other.name, '--wait']);
  const text = `get no answer: check the firewall of ${closed.name} for TCP port 80`;
  const untilWarned = (end: string) =>
    cluster.until(end, (status) => warnings(status).join().includes(`${text}${end}`), {
      timeoutMs: 100_000,
    });
  await untilWarned(' (and 1 more of its ports). Nothing is moved');
  await holdfast(other, ['node', 'online', other.name, '--wait']);
  expect(checkedCluster(await untilWarned('. Nothing is moved')).state).toBe('WARNING');
  expect(await farm(cluster.host('alpha'), 'status')).toContain(text);
  await closed.execOrThrow(['nft', 'delete table inet wrong']);
  await cluster.until('no warning', (status) => warnings(status).length === 0);
});

it('reports a port that was closed from the start, until the farm says that this is intended', {
  timeout: 240_000,
}, async () => {
  const rule = 'type filter hook input priority 0; tcp dport 81 drop;';
  for (const host of cluster.hosts)
    await host.execOrThrow(['nft', `table inet wrong { chain input { ${rule} }; }`]);
  const apply = async (text: string): Promise<void> => {
    await cluster.host('alpha').writeFile('/tmp/cluster.yaml', text.replaceAll('/24:80', '/24:81'));
    await holdfast(cluster.host('alpha'), ['apply', '-f', '/tmp/cluster.yaml', '--yes']);
  };
  await apply(config);
  const isWarned = (status: StatusReport): boolean =>
    /TCP port 81.*`watch-ports: false`/.test(warnings(status).join());
  await cluster.until('a warning', isWarned, { timeoutMs: 100_000 });
  await apply(`${config}    watch-ports: false\n`);
  await cluster.until('no watched port', ({ exposedPorts }) => exposedPorts === undefined);
});
