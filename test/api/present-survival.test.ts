import { describe, expect, test } from 'vitest';
import { presentSurvival } from '../../src/api/present-survival.ts';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import type { TwoNodeWhy } from '../../src/api/two-node-report.ts';
import { nodeId } from '../../src/model/ids.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { checkedCluster } from '../../src/screen/plugin-result.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import { calm, configOf, member, peer } from '../cli/support/status-fixture.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const site = `cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.77.0.100/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:postgresql", data: shared }
groups:
  site: { members: [ip, web] }
`;

/** Two nodes, of which alpha votes. */
function two(text = site, over: Partial<StatusReport> = {}): StatusReport {
  const { options, nodes, resources } = configOf(text);
  const base = calm();
  return calm({
    options,
    nodes,
    resources,
    assignments: [],
    raft: { ...base.raft, leader: alpha, voters: [alpha], learners: [bravo] },
    peers: [peer('bravo')],
    links: base.links.filter((link) => link.peer === bravo),
    facts: {
      ...base.facts,
      level: FEATURE_LEVEL,
      members: [member('alpha'), member('bravo')],
      instances: [],
    },
    ...over,
  });
}

const screenOf = (status: StatusReport): string =>
  statusScreen(status, { width: 80, paint: plainPaint });
const pair = (why: TwoNodeWhy, mayGoAlone: boolean): StatusReport =>
  two(site, {
    raft: { ...two().raft, voters: [alpha, bravo], learners: [] },
    twoNode: { peer: bravo, mayGoAlone, why },
  });

describe('two nodes of which one votes', () => {
  test('status says that its failure stops everything, once, with the ways out', () => {
    const lines = screenOf(two()).split('\n');
    expect(lines[0]).toBe(
      'demo: alpha is a single point of failure (2 of 2 nodes, leader alpha, configur…)',
    );
    const text = 'if alpha fails, all services stop until it is back';
    expect(lines.filter((line) => line.includes(text))).toEqual([`note: ${text}`]);
    const at = lines.indexOf(`note: ${text}`);
    expect(lines.slice(at + 1, at + 6)).toEqual([
      '  - add a witness: holdfast node add root@HOST,',
      '    then holdfast node role HOST witness',
      '  - add a fence device for each node: holdfast fence create --help',
      '  - if site writes no shared data: holdfast resource set site overlap=allowed',
      '  - accept this risk: holdfast set accept-outage=true',
    ]);
  });

  test('is no reason for an alarm', () => {
    expect(checkedCluster(two())).toMatchObject({ state: 'OK', exitCode: 0 });
  });

  test('names what continues without a quorum', () => {
    const stateless = site.replace('members: [ip, web]', 'members: [ip, web], overlap: allowed');
    expect(presentSurvival(two(stateless))?.text).toBe(
      'if alpha fails, all services except site stop until it is back',
    );
    // Nodes of the former version would not start it.
    const { facts } = two();
    const older = two(stateless, { facts: { ...facts, level: 4 } });
    expect(presentSurvival(older)?.text).toBe('if alpha fails, all services stop until it is back');
  });

  test('names the copies that run on both nodes: they do not need a lease', () => {
    const copied = `${site}  \nclones: { proxy: { of: haproxy } }\n`.replace(
      'resources:\n',
      'resources:\n  haproxy: { agent: "systemd:haproxy" }\n',
    );
    expect(presentSurvival(two(copied))?.text).toBe(
      'if alpha fails, all services except proxy stop until it is back',
    );
  });

  test('does not say that a farm continues without its address', () => {
    const farm =
      'cluster: shop\nfarms: { shop: { on: [alpha, bravo], listen: ["192.0.2.10/24:80"], to: ["192.0.2.21:80"] } }';
    expect(presentSurvival(two(farm))?.text).toBe(
      'if alpha fails, the floating addresses that may not overlap stop until it is back',
    );
    const beside = `${farm}\nresources: { cache: { agent: "systemd:redis" } }`;
    expect(presentSurvival(two(beside))?.text).toBe(
      'if alpha fails, all services stop until it is back',
    );
  });

  test('has nothing to say where all services continue on either node', () => {
    const stateless = site
      .replace('members: [ip, web]', 'members: [ip, web], overlap: allowed')
      .replace(/ {2}db: .*\n/, '');
    expect(presentSurvival(two(stateless))).toMatchObject({
      pointsOfFailure: [],
      text: 'either node may fail: the other one continues with all services',
    });
    expect(screenOf(two(stateless))).toMatch(/^demo: no problems/);
    // Nor can they damage data after their host was frozen.
    expect(screenOf(two(stateless))).not.toContain('no fencing or watchdog');
  });

  test('is quiet once the risk is accepted', () => {
    const status = two(`${site}options: { accept-outage: true }\n`);
    expect(screenOf(status)).toMatch(/^demo: no problems/);
    expect(screenOf(status)).not.toMatch(/alpha fails/);
    expect(presentSurvival(status)).toMatchObject({
      text: 'if alpha fails, all services stop until it is back',
      isAccepted: true,
      remedies: [],
    });
  });

  test('leaves it to the other problems while a node is away', () => {
    const { facts } = two();
    const members = [member('alpha'), member('bravo', { presence: 'left' })];
    const found = problemsOf(two(site, { facts: { ...facts, members } }));
    expect(found.filter(({ text }) => /alpha/.test(text))).toMatchObject([
      { code: 'quorum-at-risk' },
    ]);
  });
});

describe('two nodes that fence each other', () => {
  test('survive the failure of either', () => {
    const status = pair({ kind: 'pledged' }, true);
    expect(presentSurvival(status)).toMatchObject({
      pointsOfFailure: [],
      text: 'either node may fail: the other one runs all services once a fence device has confirmed that it is off',
    });
    expect(screenOf(status)).toMatch(/^demo: no problems/);
  });

  test('a device that is missing is a warning, and the sentence stands once', () => {
    const lack = { kind: 'lack', lack: { kind: 'no-device', node: bravo } } as const;
    const status = two(site, { twoNode: { peer: bravo, mayGoAlone: false, why: lack } });
    const texts = problemsOf(status).map(({ code, text }) => `${code}: ${text}`);
    expect(texts).toContain(
      'two-node: the two-node mode is not in effect: the other node has no fence device that can power off bravo',
    );
    expect(texts.filter((text) => /fails/.test(text))).toEqual([
      'single-point-of-failure: if alpha fails, all services stop until it is back',
    ]);
  });

  test('a third node ends the mode, and that is no problem', () => {
    const why = { kind: 'lack', lack: { kind: 'not-two', count: 3 } } as const;
    const status = calm({ twoNode: { peer: undefined, mayGoAlone: false, why } });
    expect(problemsOf(status).map(({ code }) => code)).not.toContain('two-node');
    expect(presentSurvival(status)?.text).toBe('any one node may fail: the others continue');
  });
});

test('three nodes have nothing to add to their status', () => {
  expect(screenOf(calm())).toMatch(/^demo: no problems/);
  expect(screenOf(calm())).not.toMatch(/may fail/);
});

test('promises nothing while the reports of a voter do not reach the log', () => {
  const status = calm();
  const peers = status.peers.map((item, at) =>
    at === 0 ? { ...item, reportsLate: true as const } : item,
  );
  expect(presentSurvival(status)).toBeDefined();
  expect(presentSurvival({ ...status, peers })).toBeUndefined();
});

test('a single node is a single point of failure', () => {
  const { facts, raft } = two();
  const status = two(site, {
    raft: { ...raft, learners: [] },
    peers: [],
    facts: { ...facts, members: [member('alpha')] },
  });
  expect(screenOf(status)).toMatch(/^demo: alpha is a single point of failure \(1 of 1 nodes/);
  expect(problemsOf(status)).toContainEqual(
    expect.objectContaining({
      code: 'single-node',
      text: 'if alpha fails, all services stop until it is back: no other node can run them',
    }),
  );
});
