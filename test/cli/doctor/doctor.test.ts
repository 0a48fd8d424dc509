import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { apiError } from '../../../src/api/api-error.ts';
import type { HostCheckUp } from '../../../src/api/host-check-up.ts';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import type { Finding } from '../../../src/cli/doctor/finding.ts';
import { FakeAgent } from '../support/fake-agent.ts';
import { healthyHost, way } from '../support/host-fixture.ts';
import { type CommandEnd, runCommand } from '../support/run-command.ts';
import { configOf, member, siteText } from '../support/status-fixture.ts';

let agent: FakeAgent;
let hosts: Readonly<Record<string, HostCheckUp | undefined>>;
let aheadMs: number;

const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

function answer(request: ApiRequest): ApiResponse | undefined {
  if (request.kind !== 'ask-host') return undefined;
  const { node } = request;
  const checkUp = hosts[node];
  if (checkUp === undefined) return apiError('unavailable', `no connection to ${node}`);
  const clock = node === agent.status.self ? undefined : { aheadMs, uncertainMs: 1 };
  return { kind: 'host', node, answer: { kind: 'check-up', checkUp }, clock };
}

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.refuse = answer;
  aheadMs = 0;
  hosts = Object.fromEntries(
    ['alpha', 'bravo', 'charlie'].map((name) => [name, healthyHost(name)]),
  );
});
afterEach(() => agent.stop());

async function findings(): Promise<readonly string[]> {
  const { out } = await run('doctor', '--json');
  const found = (JSON.parse(out) as { readonly findings: readonly Finding[] }).findings;
  return found.map(
    ({ severity, topic, node, text }) => `${severity} ${topic} ${node ?? '-'}: ${text}`,
  );
}

function spoil(name: string, over: Partial<HostCheckUp>): void {
  hosts = { ...hosts, [name]: healthyHost(name, over) };
}

describe('holdfast doctor', () => {
  test('finds nothing where nothing is wrong', async () => {
    const end = await run('doctor');
    expect(end.out).toMatch(/^checked 3 of 3 nodes: no problems\n/);
    expect(end.exitCode).toBe(0);
  });

  test('warns if the addresses of the nodes could fill the ARP table of a host', async () => {
    spoil('alpha', { neighbours: { family: 'ipv4', limit: 1024, needed: 512 } });
    spoil('bravo', { neighbours: { family: 'ipv4', limit: 1024, needed: 2000 } });
    expect(await findings()).toEqual([expect.stringMatching(/^warning ports bravo: .*ARP/)]);
    expect((await run('doctor')).out).toContain('net.ipv4.neigh.default.gc_thresh3=8000');
  });

  test('gives each problem its fix, also under the name of the first release', async () => {
    hosts = { ...hosts, charlie: undefined };
    const { out } = await run('doctor', '--json');
    const { findings: found } = JSON.parse(out) as {
      readonly findings: readonly (Finding & { readonly mend: string })[];
    };
    expect(found.map(({ fix }) => fix)).toEqual([expect.stringMatching(/./)]);
    expect(found.map(({ mend }) => mend)).toEqual(found.map(({ fix }) => fix));
  });

  test('names every node that is missing, also one that was shut down in order', async () => {
    const { facts } = agent.status;
    const left = member('charlie', {
      presence: 'left',
      sinceMs: agent.status.wallMs - 259_200_000,
    });
    const members = facts.members.map((item) => (item.node === 'charlie' ? left : item));
    agent.status = { ...agent.status, facts: { ...facts, members } };
    hosts = { ...hosts, charlie: undefined };
    expect(await findings()).toEqual([
      'warning cluster -: charlie was shut down 3 d ago; if one more of alpha and bravo fails, there is no quorum and all resources stop',
      'note node charlie: could not be checked: no connection to charlie',
    ]);
  });

  test('names a port that only one way is closed, and the one of streams alone', async () => {
    const ways = healthyHost('bravo').ways.slice(2);
    spoil('bravo', {
      ways: [way('alpha', 0, { hears: false }), way('alpha', 1, { stream: 'silent' }), ...ways],
    });
    expect(await findings()).toEqual([
      'fault ports bravo: receives no heartbeats from alpha on net0 (10.0.0.1): UDP port 7400 is closed',
      'fault ports bravo: alpha on net1 (10.0.1.1) does not answer on TCP port 7400: one path less for data between the nodes. If the port is open there, check the outgoing rules of bravo',
    ]);
    const end = await run('doctor');
    expect(end.exitCode).toBe(2);
    expect(end.out.replace(/\s+/g, ' ')).toContain(
      'firewall of bravo; with ufw: ufw allow 7400/udp; with nftables, until the next boot: nft insert rule inet filter input udp dport 7400 accept',
    );
  });

  test('says what hosts differ in: clocks, versions, MTU, images', async () => {
    aheadMs = -7000;
    const [net0, net1] = healthyHost('charlie').links;
    spoil('charlie', {
      machineId: 'machine-alpha',
      packages: { 'resource-agents': '1:4.0-1' },
      links: [net0, net1].flatMap((link) =>
        link === undefined ? [] : [{ ...link, mtu: link === net1 ? 9000 : 1500 }],
      ),
    });
    expect(await findings()).toEqual([
      expect.stringMatching(/^warning time \w+: its clock is 7 s behind that of/),
      expect.stringMatching(/^warning time \w+: its clock is 7 s behind that of/),
      expect.stringMatching(/^warning names -: alpha and charlie have the same machine-id/),
      expect.stringMatching(/^warning versions -: resource-agents differs: .*charlie 1:4.0-1/),
      expect.stringMatching(/^warning mtu -: the MTU on net1 differs: .*charlie 9000/),
    ]);
    expect((await run('doctor')).exitCode).toBe(1);
  });

  test('accepts a host without resource agents, and one of another distribution', async () => {
    spoil('bravo', { packages: {} });
    spoil('charlie', { packageManager: 'dnf', packages: { 'resource-agents': '4.10.0-71.el9' } });
    expect(await findings()).toEqual([]);
  });

  test('does not advise to disable the manager that the cluster watches, or its units', async () => {
    spoil('alpha', { enabledUnits: ['nginx'], otherManagers: ['keepalived'] });
    const since = { index: 1, by: 'root', sinceMs: 0, holding: [], unarmed: [] };
    const disarmed = { phase: 'on', manager: 'keepalived', ...since } as const;
    agent.status = { ...agent.status, facts: { ...agent.status.facts, disarmed } };
    expect((await findings()).filter((text) => text.includes(' units '))).toEqual([]);
  });

  test('measures what the cluster waits for', async () => {
    const { disk, processor, memory } = healthyHost('alpha');
    spoil('alpha', {
      disk: { ...disk, fsyncMedianMs: 45, freeMb: 20, freePercent: 0 },
      processor: { ...processor, lateMaxMs: 400, isHeartRealTime: false },
      memory: { ...memory, availableMb: 100 },
      clock: { isKept: false, source: 'hpet' },
      enabledUnits: ['nginx'],
      otherManagers: ['pacemaker'],
      startsAtBoot: false,
    });
    const found = await findings();
    expect(found.map((text) => text.split(' ').slice(0, 2).join(' '))).toEqual([
      ...['fault disk', 'fault units'],
      ...['warning disk', 'warning processor', 'warning processor', 'warning memory'],
      ...['warning time', 'warning time', 'warning units', 'warning units'],
    ]);
  });

  test('names a node whose lease has no guard', async () => {
    spoil('alpha', { hasGuard: false });
    expect((await findings()).join()).toContain('the lease has no guard');
  });

  test('finds settings that contradict each other, and such that do nothing', async () => {
    agent.config = configOf(`${siteText}
nodes: { mars: { standby: true } }
rules:
  - never: { resource: backup, node: alpha }
  - never: { resource: backup, node: bravo }
  - never: { resource: backup, node: charlie }
  - only: { resource: site, nodes: [bravo] }
  - prefer: { resource: site, node: venus }
  - avoid: { resource: site, node: alpha, until: 2020-01-01T00:00:00Z }
`);
    expect(await findings()).toEqual([
      'fault settings -: the rules exclude every node for backup',
      expect.stringMatching(/names venus, which is not a node of this cluster$/),
      'warning settings -: the rules allow only bravo for site: there is no failover',
      expect.stringMatching(/^note settings -: rule .* expired .* ago and has no effect$/),
      'note settings -: there are settings for mars, which is not a node of this cluster',
    ]);
  });

  test('knows networks in which an address does not follow its announcement', async () => {
    spoil('alpha', { vendor: 'Amazon EC2' });
    expect(await findings()).toEqual([
      expect.stringMatching(
        /^warning settings -: .* in Amazon EC2: its network may ignore gratuitous ARP/,
      ),
    ]);
  });

  test('names a host that speaks as a floating address', async () => {
    const found = { device: 'eth0', address: '10.0.0.100', resource: 'ip', own: '10.0.0.2' };
    spoil('bravo', { floatingSources: [found] });
    expect(await findings()).toEqual([
      expect.stringMatching(/^fault ports bravo: uses the floating address 10.0.0.100 on eth0/),
    ]);
  });

  test('goes on without a node that is away', async () => {
    hosts = { ...hosts, bravo: undefined };
    expect(await findings()).toEqual([
      'warning node bravo: could not be checked: no connection to bravo',
    ]);
  });

  test('looks at its own host where no agent answers', async () => {
    await agent.server.close();
    vi.stubEnv('HOLDFAST_STATE', agent.directory);
    const end = await run('doctor').finally(() => vi.unstubAllEnvs());
    expect(end.out).toContain('fault    cluster: the agent is not running on this node');
    expect(end.exitCode).toBe(2);
  });
});
