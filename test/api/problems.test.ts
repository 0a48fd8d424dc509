import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import type { ProblemCode } from '../../src/api/status-problem.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import { defaultNode } from '../../src/model/config.ts';
import { instanceId, linkId, nodeId, resourceId } from '../../src/model/ids.ts';
import type { FailureBan } from '../../src/model/plan.ts';
import { checkedCluster } from '../../src/screen/plugin-result.ts';
import {
  calm,
  configOf,
  failedResource,
  link,
  maintenance,
  member,
  noQuorum,
  oneNodeLost,
  peer,
  running,
  siteText,
  wallMs,
} from '../cli/support/status-fixture.ts';
import { freshState, untilRest } from '../forecast/sample.ts';

const codes = (status: StatusReport): readonly ProblemCode[] =>
  problemsOf(status).map(({ code }) => code);

const withMembers = (...members: readonly ReturnType<typeof member>[]): StatusReport => {
  const base = calm();
  return { ...base, facts: { ...base.facts, members } };
};

describe('problems', () => {
  test('a calm cluster has none, but is told what is not protected', () => {
    expect(codes(calm())).toEqual(['unprotected']);
  });

  test('the worst comes first', () => {
    expect(codes(noQuorum()).slice(0, 2)).toEqual(['no-quorum', 'lease-lost']);
    expect(codes(oneNodeLost())[0]).toBe('node-lost');
    expect(codes(failedResource()).slice(0, 2)).toEqual(['resource-failed', 'resource-blocked']);
    const severities = problemsOf(maintenance()).map(({ severity }) => severity);
    expect(severities).toEqual(['warning', 'note', 'note', 'note']);
  });

  test('each that a command can end names the command', () => {
    for (const report of [noQuorum(), oneNodeLost(), failedResource(), maintenance()]) {
      for (const { next, code } of problemsOf(report)) {
        expect(next, code).toMatch(/^(holdfast|journalctl|on \w+:|switch it on) /);
      }
    }
  });

  test('a witness that is away stops nothing, and its unit may be that of a shared one', () => {
    const down = withMembers(member('alpha'), member('bravo'), member('w', { presence: 'down' }));
    const nodes = { ...down.nodes, w: { ...defaultNode, role: 'witness' as const } };
    const found = problemsOf({ ...down, nodes }).find(({ about }) => about === 'w');
    expect(found).toMatchObject({ severity: 'warning', code: 'node-lost' });
    expect(found?.text).toContain('nothing stops');
    expect(found?.next).toBe(
      "switch it on if it is off; otherwise on w: systemctl status 'holdfast*'",
    );
  });

  test('an election is not a lost quorum', () => {
    const base = calm();
    const raft = { ...base.raft, leader: undefined, quorate: false };
    expect(codes({ ...base, raft })[0]).toBe('no-leader');
  });

  test('what somebody else has started is named with both nodes, and only the wrong one is to be stopped', () => {
    const base = calm();
    const [right] = base.facts.instances.filter(({ instance }) => instance === 'web');
    if (right === undefined) throw new Error('web does not run');
    const { instance } = right;
    const node = nodeId('charlie');
    const found = { action: 'monitor', exitCode: 0, reason: 'found running', atMs: 0 } as const;
    const failed = { ...found, instance, node };
    const stray = { ...right, node, assignment: undefined, failed };
    const facts = { ...base.facts, instances: [...base.facts.instances, stray] };
    const { resources } = configOf(
      'cluster: demo\nresources: { web: { agent: "systemd:nginx" } }\n',
    );
    expect(problemsOf({ ...base, facts, resources })[0]).toEqual({
      severity: 'critical',
      code: 'resource-started-outside',
      about: 'web',
      text: `web runs on charlie, where the cluster has not started it, and a second time on ${right.node}`,
      next: 'on charlie: systemctl stop nginx && holdfast resource refresh web',
    });
  });

  test('in maintenance, a resource whose copies of a former clone run is not said to be stopped', () => {
    const base = calm();
    const withWeb = (name: string) => {
      const instances = base.facts.instances.map((it) =>
        it.instance === 'web' ? { ...it, instance: instanceId(name) } : it,
      );
      const assignments = base.assignments.map((it) =>
        it.instance === 'web' ? { ...it, node: undefined } : it,
      );
      const options = { ...base.options, maintenance: true };
      const report = { ...base, options, assignments, facts: { ...base.facts, instances } };
      return problemsOf(report).map(({ code }) => code);
    };
    expect(withWeb('other')).toContain('resource-not-running');
    expect(withWeb('web:0')).not.toContain('resource-not-running');
  });

  test('what waits for its next start after a failure does not run, and that is told', () => {
    const base = calm();
    const { instances } = base.facts;
    const place = { resource: resourceId('web'), node: nodeId('bravo') };
    const last = { action: 'start', text: 'no such file' };
    const start = {
      id: 'start web on bravo',
      action: 'start',
      instance: instanceId('web'),
      node: nodeId('bravo'),
      inFlight: false,
      after: [],
      blockedBy: { rule: 'backs-off', ...place, failures: 3, untilMs: wallMs + 4000, last },
      takeover: false,
      reason: { rule: 'stickiness', node: nodeId('bravo'), score: 1 },
    } as const;
    const stopped = instances.map((item) =>
      item.instance === 'web' ? { ...item, role: 'stopped' as const } : item,
    );
    const facts = { ...base.facts, instances: stopped };
    const inCycle = { ...start, blockedBy: { rule: 'order-cycle', resource: 'web' } };
    expect(problemsOf({ ...base, facts, actions: [inCycle] })[0]).toMatchObject({
      code: 'resource-not-running',
      text: expect.stringMatching(/cycle|circle/),
    });
    const [first] = problemsOf({ ...base, facts, actions: [start], settled: false });
    expect(first).toMatchObject({
      severity: 'critical',
      code: 'resource-not-running',
      about: 'web',
      text: expect.stringMatching(
        /^web failed 3 times on bravo recently \(start: no such file\) .* next try at 20/,
      ),
    });
  });

  test('each independent member that fails is a problem of its own', () => {
    const base = calm();
    const names = ['a', 'b', 'c'];
    const { resources } = configOf(`cluster: shop
resources: { a: { agent: "systemd:a" }, b: { agent: "systemd:b" }, c: { agent: "systemd:c" } }
groups: { g: { members: [${names}], independent: true } }`);
    const node = nodeId('bravo');
    const last = { action: 'start', text: 'no such file' } as const;
    const assignments = names.map((name) => {
      const resource = resourceId(name);
      const reason = {
        rule: 'unusable',
        resource,
        node,
        exitCode: 5,
        text: last.text,
        untilMs: undefined,
      } as const;
      return { instance: instanceId(name), resource, node: undefined, reason };
    });
    const failures = ['a', 'b'].map((name) => {
      const failure = { action: last.action, exitCode: 5, reason: last.text, atMs: wallMs };
      return { instance: instanceId(name), node, ...failure };
    });
    const facts = { ...base.facts, instances: [], failures };
    const missing = problemsOf({ ...base, resources, assignments, facts }).filter(
      ({ code }) => code === 'resource-not-running',
    );
    expect(missing.map(({ about }) => about)).toEqual(['a', 'b']);
  });

  test('where something does not start any more, and that is a place less, is told', () => {
    const place = { resource: resourceId('web'), node: nodeId('alpha') };
    const last = { action: 'start', text: 'no such file' };
    const tooMany = { rule: 'too-many-failures', ...place, failures: 4, last } as const;
    const ban = { ...tooMany, windowMs: 600_000, untilMs: wallMs + 500_000 };
    const told = (bans: readonly FailureBan[]): readonly unknown[] =>
      problemsOf({ ...calm(), bans }).filter(({ code }) => code === 'node-barred');
    expect(told([ban])).toEqual([
      {
        severity: 'warning',
        code: 'node-barred',
        about: 'web',
        text: 'web failed 4 times on alpha within 10 min (start: no such file): it will not be started there for another 8 min',
        next: 'holdfast resource cleanup web',
      },
    ]);
    expect(told([{ ...ban, windowMs: undefined, untilMs: undefined }])).toMatchObject([
      {
        text: 'web failed 4 times on alpha (start: no such file): it will not be started there until its failures are cleared',
      },
    ]);
  });

  test('who has just joined has no lease yet, and has lost none', () => {
    const base = calm();
    const [own, ...others] = base.facts.members;
    if (own === undefined) throw new Error('no member');
    const lease = { ...base.lease, standing: false, leftMs: undefined };
    const joinedMsAgo = (ms: number): StatusReport => {
      const members = [{ ...own, sinceMs: wallMs - ms }, ...others];
      return { ...base, lease, facts: { ...base.facts, members } };
    };
    expect(codes(joinedMsAgo(300))).toContain('lease-awaited');
    expect(codes(joinedMsAgo(300))).not.toContain('lease-lost');
    expect(codes(joinedMsAgo(60_000))[0]).toBe('lease-lost');
    // Another node set the time, by a clock that may be ahead.
    expect(codes(joinedMsAgo(-60_000))[0]).toBe('lease-lost');
  });

  test('in a cold start of all hosts the slowest one may still be booting; later it is lost', () => {
    const startedMs = wallMs - 20_000;
    const others = ['alpha', 'bravo'].map((name, at) => ({
      ...member(name),
      incarnation: 100 + at,
      sinceMs: startedMs,
    }));
    const late = { ...member('charlie'), incarnation: 7, sinceMs: startedMs + 6000 };
    const status = withMembers(...others, { ...late, presence: 'down' });
    const found = problemsOf(status).find(({ about }) => about === 'charlie');
    expect(found).toMatchObject({ severity: 'warning', code: 'node-lost' });
    expect(found?.text).toContain('may still be booting');
    const after = problemsOf({ ...status, wallMs: wallMs + 600_000 });
    expect(after.find(({ about }) => about === 'charlie')?.severity).toBe('critical');
    // The loss counts, and not the later proof that it is down.
    const proven = { ...late, sinceMs: startedMs + 15_000, lossesMs: [late.sinceMs] };
    const down = withMembers(...others, { ...proven, presence: 'down' });
    expect(problemsOf(down).find(({ about }) => about === 'charlie')?.severity).toBe('warning');
    // All others were restarted, and it failed later than the first of them could have noticed its absence.
    const { detectMaxMs } = status.options;
    const later = { ...late, sinceMs: startedMs + detectMaxMs + 5001, presence: 'lost' } as const;
    const lost = problemsOf(withMembers(...others, later)).find(({ about }) => about === 'charlie');
    expect(lost).toMatchObject({ severity: 'critical', code: 'node-lost' });
    // It had joined after the others, and then it was lost.
    const failed = withMembers(...others, { ...late, incarnation: 200, presence: 'down' });
    expect(problemsOf(failed).find(({ about }) => about === 'charlie')?.severity).toBe('critical');
  });

  test('a node that only others hear is partly connected, not lost', () => {
    const base = calm();
    const peers = [peer('bravo', { heard: false, forMs: 900 }), peer('charlie')];
    const [first] = problemsOf({ ...base, peers });
    expect(first?.code).toBe('node-silent');
    expect(first?.text).toContain('charlie do');
  });

  test('a dead path to a living node is a warning about the path', () => {
    const base = calm();
    const links = [link('net0', 'bravo', { up: false, forMs: 4000 }), ...base.links.slice(1)];
    expect(problemsOf({ ...base, links })[0]).toMatchObject({
      severity: 'warning',
      code: 'link-down',
      about: 'net0/bravo',
    });
  });

  test('a connection that a node lacks is a warning with its name, once it is down', () => {
    const base = calm();
    const attributes = {
      'carrier-eth1': 'down',
      'addresses-eth1': 'ip,ftp-ip',
      'carrier-eth2': 'unsteady',
      reach: 'down',
    };
    const [first, ...others] = base.facts.members;
    if (first === undefined) throw new Error('no members');
    const facts = { ...base.facts, members: [{ ...first, attributes }, ...others] };
    const options = { ...base.options, reach: '10.77.0.1' };
    const found = problemsOf({ ...base, facts, options }).filter(
      (it) => it.code === 'not-connected',
    );
    expect(found.map(({ text, next }) => [text, next])).toEqual([
      [
        'eth1 of alpha has no carrier: ip and ftp-ip run there only if no other node has one',
        'on alpha: ip link show eth1',
      ],
      [
        'alpha does not reach 10.77.0.1: floating addresses run there only if no other node reaches it',
        'on alpha: ip route',
      ],
    ]);
  });

  test('addresses that are not those of the configuration are a note with the command that ends it', () => {
    const base = calm();
    const [first] = base.facts.members;
    const links = [{ link: linkId('net0'), host: '10.9.0.1', port: 7400 }];
    const nodes = { [first?.node ?? '']: { ...defaultNode, links } };
    const found = problemsOf({ ...base, nodes }).find(({ code }) => code === 'links-differ');
    expect(found?.next).toMatch(/^holdfast link set alpha net0=10\.\d+\.\d+\.\d+ net1=/);
  });

  test('an agent that is away while its heart beats is a warning', () => {
    const base = calm();
    expect(codes({ ...base, peers: [peer('bravo', { agent: false }), peer('charlie')] })[0]).toBe(
      'agent-down',
    );
  });

  test('the disk of this node and other troubles of its own are critical', () => {
    const [first] = problemsOf(calm({ trouble: ['its disk is full: it votes no more'] }));
    expect(first).toMatchObject({ severity: 'critical', code: 'own-trouble' });
  });

  test('a resource that may run nowhere is critical, one that is stopped by wish is a note', () => {
    const base = calm();
    const web = base.assignments.map((item) =>
      item.instance === 'web' ? { ...item, node: undefined } : item,
    );
    const instances = base.facts.instances.filter(({ instance }) => instance !== 'web');
    const nowhere = { ...base, assignments: web, facts: { ...base.facts, instances } };
    expect(codes(nowhere)[0]).toBe('resource-not-running');
    const text = siteText.replace('site: { members', 'site: { stopped: true, members');
    const { resources } = configOf(text);
    const found = problemsOf({ ...nowhere, resources });
    expect(found.map(({ code }) => code)).not.toContain('resource-not-running');
    expect(found).toContainEqual(
      expect.objectContaining({ code: 'resource-stopped', next: 'holdfast resource start site' }),
    );
  });

  test('what waits for a ticket is no emergency, and nobody is told to grant it unseen', () => {
    const base = calm();
    const without = (state: 'revoked' | 'unknown') => {
      const resource = resourceId('web');
      const reason = { rule: 'ticket', resource, ticket: 'west', state } as const;
      const assignments = base.assignments.map((item) =>
        item.instance === 'web' ? { ...item, node: undefined, reason } : item,
      );
      const instances = base.facts.instances.filter(({ instance }) => instance !== 'web');
      const report = { ...base, assignments, facts: { ...base.facts, instances } };
      return problemsOf(report).find(({ code }) => code === 'resource-not-running');
    };
    const next = 'holdfast ticket list';
    expect(without('revoked')).toMatchObject({ severity: 'note', next });
    expect(without('unknown')).toMatchObject({ severity: 'warning', next });
  });

  test('what does not run is told with the sentence of why, once for a group and for a clone', () => {
    const base = calm();
    const away = (name: string, resource: string, node: string) => ({
      instance: instanceId(name),
      resource: resourceId(resource),
      node: undefined,
      reason: { rule: 'node-standby', node: nodeId(node) } as const,
      candidates: [],
    });
    const refusals = ['alpha', 'bravo'].map((node) => away('x', 'x', node).reason);
    const nowhere = {
      rule: 'no-node',
      resource: resourceId('site'),
      refusals: refusals.map((because) => ({ node: because.node, because })),
    } as const;
    const assignments = [
      { ...away('ip', 'ip', 'alpha'), reason: nowhere },
      { ...away('web', 'web', 'alpha'), reason: nowhere },
      away('haproxy:0', 'haproxy', 'alpha'),
      away('haproxy:1', 'haproxy', 'bravo'),
    ];
    const facts = { ...base.facts, instances: [] };
    const found = problemsOf({ ...base, assignments, facts });
    expect(found.filter(({ code }) => code === 'resource-not-running')).toEqual([
      {
        severity: 'critical',
        code: 'resource-not-running',
        about: 'ip',
        text: 'no node can run site: alpha and bravo are on standby, so ip does not run',
        next: 'holdfast node online alpha',
      },
      {
        severity: 'critical',
        code: 'resource-not-running',
        about: 'proxy',
        text: 'no node can run proxy: alpha and bravo are on standby, so proxy does not run',
        next: 'holdfast node online alpha',
      },
    ]);
    const one = { ...away('haproxy:0', 'haproxy', 'alpha'), node: nodeId('alpha') };
    const some = problemsOf({ ...base, facts, assignments: [...assignments.slice(3), one] });
    expect(some.map(({ code }) => code)).not.toContain('resource-not-running');
    const rule = {
      rule: 'location',
      id: 'edge',
      node: nodeId('charlie'),
      score: -1_000_000,
    } as const;
    const forbidden = { ...away('haproxy:1', 'haproxy', 'charlie'), reason: rule };
    const codes = (others: StatusReport['assignments']): readonly string[] =>
      problemsOf({ ...base, facts, assignments: [forbidden, ...others] }).map(({ code }) => code);
    expect(codes([one])).not.toContain('resource-not-running');
    expect(codes([])).toContain('resource-not-running');
  });

  test('what does not run in maintenance is critical: nothing will start it', () => {
    const base = maintenance();
    const [down] = base.assignments;
    if (down === undefined) throw new Error('nothing is assigned');
    const instances = base.facts.instances.filter(({ instance }) => instance !== down.instance);
    const assignments = [{ ...down, node: undefined }];
    const found = problemsOf({ ...base, facts: { ...base.facts, instances }, assignments });
    expect(found[0]).toMatchObject({
      severity: 'critical',
      code: 'resource-not-running',
      next: 'holdfast maintenance off',
    });
  });

  test.each([
    ['', []],
    ['in maintenance ', [['web', 'critical', 'holdfast maintenance off']]],
  ])('%sa resource whose ticket another site holds is only a note', (mode, others) => {
    const state = freshState(
      `cluster: demo
options: { maintenance: ${mode !== ''} }
resources: { shop: { agent: "systemd:shop" }, web: { agent: "systemd:web" } }
rules: [{ ticket: { name: west, resource: shop } }]
`,
      ['alpha', 'bravo'],
    );
    const revoked = { kind: 'ticket', ticket: 'west', granted: false, standby: false } as const;
    new DryRun(state, wallMs - 60_000).apply({ ...revoked, by: 'ann' });
    const found = problemsOf(reportFrom(untilRest(state)));
    const missing = found.filter(({ code }) => code === 'resource-not-running');
    expect(missing.map(({ about, severity, next }) => [about, severity, next])).toEqual([
      ...others,
      ['shop', 'note', 'holdfast ticket list'],
    ]);
  });

  test('a resource that nobody manages is a warning', () => {
    const { resources } = configOf(
      siteText.replace('systemd:backup', 'systemd:backup, managed: false'),
    );
    expect(codes(calm({ resources }))[0]).toBe('resource-unmanaged');
  });

  test('few nodes, even voters, single paths and mixed versions are noted', () => {
    const base = calm();
    expect(codes(withMembers(member('alpha')))).toContain('single-node');
    const raft = { ...base.raft, voters: ['alpha', 'bravo'].map(nodeId) };
    expect(codes({ ...withMembers(member('alpha'), member('bravo')), raft })).toContain(
      'even-voters',
    );
    const { addresses } = member('bravo');
    const bare = member('bravo', { addresses: addresses.slice(0, 1) });
    expect(codes(withMembers(member('alpha'), bare))).toContain('single-path');
    const both = problemsOf(withMembers(member('alpha', { addresses: bare.addresses }), bare));
    expect(both.map(({ text }) => text).join()).toContain('alpha and bravo have a single network');
    const old = member('bravo', { version: '0.0.9' });
    expect(codes(withMembers(member('alpha'), old))).toContain('version-skew');
    const absent = member('delta', { presence: 'absent', incarnation: 0, sinceMs: wallMs });
    expect(codes(withMembers(member('alpha'), member('bravo'), absent))).toContain('node-absent');
  });

  test('an unfinished upgrade is a note once all nodes know a higher level, and no alarm', () => {
    const at = (level: number, ...known: readonly number[]): StatusReport => {
      const { facts, ...rest } = calm();
      const members = facts.members.map((it, i) => ({ ...it, level: known[i] }));
      return { ...rest, facts: { ...facts, level, members } };
    };
    expect(codes(at(19, 21, 20, 21))).toContain('upgrade-unfinished');
    expect(codes(at(19, 21, 19, 21))).not.toContain('upgrade-unfinished');
    expect(codes(at(21, 21, 21, 21))).not.toContain('upgrade-unfinished');
    expect(checkedCluster(at(20, 21, 21, 21))).toEqual(checkedCluster(at(21, 21, 21, 21)));
  });

  test('addresses alone need no fencing, and with fencing nothing is unprotected', () => {
    const only = configOf(
      'cluster: x\nresources: { ip: { agent: address, with: { ip: 10.0.0.1 } } }',
    );
    expect(codes(calm({ resources: only.resources }))).not.toContain('unprotected');
    const { options } = configOf(
      'cluster: x\noptions: { takeover: fencing }\n' +
        'fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1 } } } }',
    );
    expect(codes(calm({ options }))).not.toContain('unprotected');
  });

  test('what the end of the lease cannot stop is noted, and not called stopped', () => {
    const noted = (more: string): readonly string[] => {
      const { resources, options } = configOf(
        `cluster: x\nresources: { vm: { agent: "ocf:heartbeat:VirtualDomain"${more} } }`,
      );
      const found = problemsOf(calm({ resources, options }));
      return found.filter(({ code }) => code === 'unstoppable').map(({ text }) => text);
    };
    expect(noted('')).toEqual([
      'split brain is possible: after a network partition two nodes may run vm, because libvirt runs the virtual machine, and a node that is cut off does not stop it',
    ]);
    expect(noted(', accept-split-brain: true')).toEqual([]);
    expect(noted(', needs: fencing')).toEqual([]);
  });

  test('a node that is down may still run what the end of its lease does not stop', () => {
    const outlasting = [resourceId('vm')];
    const down = member('bravo', { presence: 'down', proof: 'lease', outlasting });
    const found = problemsOf(withMembers(member('alpha'), down)).find(
      ({ about }) => about === 'bravo',
    );
    expect(found).toMatchObject({
      text: 'bravo has been down for 2 h 3 min; its resources count as stopped except vm, which may still run there: switch bravo off',
      next: 'once it is off: holdfast fence confirm bravo',
    });
  });

  test('a node without a lease names what it still runs, also where that is accepted', () => {
    const vm = 'agent: "ocf:heartbeat:VirtualDomain", accept-split-brain: true';
    const { resources } = configOf(`cluster: x\nresources: { vm: { ${vm} } }`);
    const base = noQuorum();
    const facts = { ...base.facts, instances: [running('vm', 'alpha', 60_000)] };
    const found = problemsOf({ ...base, resources, facts }).find(
      ({ code }) => code === 'lease-lost',
    );
    expect(found?.text).toContain('has stopped the resources that run on only one node except vm');
    const { instance, node } = running('vm', 'alpha', 0);
    const reason = { rule: 'node-lost', node } as const;
    const order = { id: 1, decision: 1, incarnation: 1, takeover: false, atMs: 0, reason };
    const own = { instances: [], orders: [{ ...order, instance, node, action: 'start' as const }] };
    const starting = problemsOf({ ...base, resources, own }).map(({ text }) => text);
    expect(starting).toContainEqual(expect.stringContaining('one node except vm'));
  });
});

function reportFrom(state: ClusterState): StatusReport {
  const snapshot = new DryRun(state, wallMs).input();
  const { assignments, actions, bans } = schedule(snapshot);
  const { options, nodes, resources } = snapshot.config;
  return calm({ options, nodes, resources, facts: state.facts(), assignments, actions, bans });
}
