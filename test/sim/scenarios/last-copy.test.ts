import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { guarded, withoutNode } from '../../../src/cli/changes/guarded.ts';
import { switchNode } from '../../../src/cli/nodes/switch-node.ts';
import { ControlClient } from '../../../src/client/control-client.ts';
import { Heirs } from '../../../src/core/node/leader/heirs.ts';
import { instanceId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { DISRUPTION_MS } from '../../../src/model/standing/disruption.ts';
import { refusalText } from '../../../src/model/standing/harm.ts';
import { runCommand } from '../../cli/support/run-command.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { HealthHost } from '../features/health.ts';
import { grayFaults } from '../gray-faults.ts';
import { goodAgents } from '../operation-script.ts';
import type { Cluster } from '../support/cluster.ts';
import { Changes } from '../support/disarmed.ts';

const UNSAFE = 107;
const ALPHA = 0;
const BRAVO = 1;
const CHARLIE = 2;

/** README's pair with the address on alpha, and three more voters, so that no quorum is at stake. */
const pair = (score = '100', group = 'warm-standby: true, overlap: allowed') => `
cluster: simulated
options: { loss-limit: 0 }
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "ocf:heartbeat:nginx" }
groups:
  front: { members: [vip, web], health: /, ${group} }
rules:
  - only: { resource: front, nodes: [alpha, bravo] }
  - prefer: { resource: front, node: alpha, score: ${score} }
`;

let served: ServedCluster;
let cluster: Cluster;
let changes: Changes;
let warnings: string;

afterEach(async () => {
  vi.restoreAllMocks();
  await served.stop();
});

async function begin(text = pair()) {
  vi.spyOn(process.stderr, 'write').mockImplementation((line) => {
    warnings += line;
    return true;
  });
  changes = new Changes();
  served = await ServedCluster.start({
    nodes: 5,
    resources: [],
    hasNtp: true,
    observers: [changes],
  });
  cluster = served.cluster;
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, text);
  await type(`apply -f ${file} --yes --wait`);
  cluster.askAndWait(CHARLIE, { kind: 'transfer-leadership', to: nodeId('charlie'), by: '' }, 2000);
  cluster.run(3000);
  expect(cluster.ownersOf('vip')).toEqual([ALPHA]);
  warnings = '';
}

/** Runs a command on charlie, and returns all that it has printed. */
async function type(line: string, exitCode = 0) {
  const end = await runCommand(served.socket(CHARLIE), ...line.split(' '));
  expect(end, `${line}: ${JSON.stringify(end)}`).toMatchObject({ exitCode });
  return `${end.out}${end.error}`.replace(/\s+/g, ' ');
}

const clientOf = (host: number) =>
  new ControlClient({ socket: served.socket(host), by: 'root', timeoutMs: 10_000 });
const status = () => cluster.status(CHARLIE) ?? expect.fail();

function breakServer(host: number) {
  const broken = ({ instance, action }: { instance: string; action: string }) =>
    instance === `web:${host}` && action === 'start'
      ? { exitCode: 1, reason: 'bad file' }
      : undefined;
  cluster.host(host).quality = { ...goodAgents, broken };
  cluster.simulation.world.kill(host, instanceId(`web:${host}`), true);
}

function answerWithErrors(host: number) {
  cluster.host(host).ports.of(HealthHost).faults = { hasErrors: true };
}

const unplug = (host: number) => cluster.faults.cutCable(host, 0);

describe('an address that prefers its node infinitely', () => {
  it.each([
    ['a dead server', breakServer, 'has a fault|cannot run it'],
    ['a server with errors', answerWithErrors, 'did not answer on alpha'],
    ['a missing carrier', unplug, 'has a fault \\(no-connection\\)'],
  ])('leaves %s', async (_, cause, words) => {
    await begin(pair('infinity'));
    cause(ALPHA);
    cluster.run(5000);
    expect(cluster.ownersOf('vip')).toEqual([BRAVO]);
    expect(await type('why vip --all-nodes')).toMatch(new RegExp(`alpha .*(${words})`));
  });

  it('returns on request to a node that it avoids for a past fault', async () => {
    await begin(pair('infinity', 'patience: 0s'));
    cluster.host(ALPHA).ports.of(HealthHost).faults = { drops: 'all' };
    cluster.run(8000);
    cluster.host(ALPHA).ports.of(HealthHost).faults = {};
    expect(await type('why vip --all-nodes')).toContain('alpha has a fault (closed-port)');
    await type('resource move front --wait');
    cluster.run(3000);
    expect(cluster.ownersOf('vip')).toEqual([ALPHA]);
  });
});

describe('the guard', () => {
  const badStates: Record<string, [() => unknown, string]> = {
    'is on standby': [() => type('node standby bravo'), 'bravo is on standby'],
    'is off': [() => cluster.host(BRAVO).powerOff(), 'bravo is lost'],
    'cannot start its server': [() => breakServer(BRAVO), 'web .* on bravo'],
    'answers with errors': [() => answerWithErrors(BRAVO), 'front did not answer on bravo'],
    'has a closed port': [
      () => {
        cluster.host(BRAVO).ports.of(HealthHost).faults = { drops: 'others' };
        cluster.run(7000);
      },
      'front did not answer on bravo',
    ],
    'has no carrier': [() => unplug(BRAVO), 'no carrier on \\w+ of bravo'],
    'is behind': [
      () => grayFaults['port blocked'](cluster.simulation, cluster.host(BRAVO)),
      'bravo is behind',
    ],
  };
  const refused = (line: string) => ({
    [line]: () => type(line, UNSAFE),
    [`${line} --dry-run`]: () => type(`${line} --dry-run`, UNSAFE),
  });
  const mechanisms: Record<string, () => Promise<string> | string> = {
    ...refused('node reboot alpha --yes'),
    ...refused('node poweroff alpha --yes'),
    ...refused('node standby alpha --safe'),
    ...refused('drill alpha --yes'),
    'cluster patch': () => type('cluster patch --yes -- true', UNSAFE),
    'cluster patch --dry-run': () => type('cluster patch --dry-run -- true'),
    eviction: () => {
      const state = cluster.host(CHARLIE).agent?.state ?? expect.fail();
      const harm = new Heirs().harmOf(nodeId('alpha'), { state, wallMs: status().wallMs });
      return harm === undefined ? 'it passes' : refusalText(harm);
    },
    ...refused('files push web --from alpha'),
    // This one comes last, because it leaves alpha with a slow server that could not start again.
    health: () => {
      const lacks = [{ resources: [resourceId('web')], text: 'its file is bad', fix: '' }];
      cluster.host(ALPHA).agent?.deliver({ kind: 'readiness', lacks, listening: [] });
      cluster.host(ALPHA).ports.of(HealthHost).faults = { answerMs: () => 60_000 };
      cluster.run(9000);
      return type('status');
    },
  };

  it.each(Object.entries(badStates))(
    'lets no mechanism take the last copy while the other node %s',
    async (_, [cause, reason]) => {
      const files = 'files: { paths: [/etc/nginx], reload: service nginx restart }';
      await begin(pair().replace('nginx" }', `nginx", ${files} }`));
      await cause();
      cluster.run(9000);
      changes.clear();
      for (const [name, attempt] of Object.entries(mechanisms)) {
        expect
          .soft(await attempt(), name)
          .toMatch(new RegExp(`would not work on any node, because ${reason}`));
      }
      cluster.run(3000);
      expect(changes.inWorld.filter((line) => line.includes(`on ${ALPHA}`))).toEqual([]);
    },
  );

  it.each(Object.entries(badStates))(
    'lets no update or rebalance take the last copy while the other node %s',
    async (state, [cause, reason]) => {
      const text = pair('100', 'warm-standby: true, update: { timeout: 1s, settle: 1s }');
      await begin(text.replace('options: {', 'options: { stickiness: 1000,'));
      await type('rule prefer front bravo --score 200');
      expect(await type('rebalance --dry-run')).toContain('would move front from alpha to bravo');
      await cause();
      cluster.run(9000);
      changes.clear();
      // A node that takes no resources is no target of a rebalance, which needs no explanation.
      const fault = /standby|off/.test(state) ? '' : `take front over from alpha: ${reason}`;
      for (const line of ['rebalance --dry-run', 'rebalance'])
        expect.soft(await type(line), line).toMatch(new RegExp(`^unchanged: .*${fault}`));
      const words = new RegExp(`would not work on any node, because ${reason}`);
      expect(await type('resource restart front --dry-run')).toMatch(words);
      expect(await type('resource restart front --wait', 113)).toMatch(words);
      expect(changes.inWorld.filter((line) => line.includes(`on ${ALPHA}`))).toEqual([]);
    },
  );

  it('is read by status and simulate, which say what the fault of the standby means', async () => {
    await begin();
    unplug(BRAVO);
    cluster.run(4000);
    expect(await type('status')).toMatch(
      /no node could take front over from alpha: no carrier on \w+ of bravo/,
    );
    expect(await type('simulate --fail alpha')).toContain(
      'faulty node: front on bravo: no carrier',
    );
    const { next = '' } = problemsOf(status()).find(({ code }) => code === 'last-node') ?? {};
    expect(next).toBe('holdfast why front --all-nodes');
    expect(await type(next.replace('holdfast ', ''))).toContain(
      'bravo has a fault (no-connection)',
    );
  });

  it('is read by status and why, which say why a node that is behind keeps its lease', async () => {
    await begin();
    unplug(BRAVO);
    grayFaults['port blocked'](cluster.simulation, cluster.host(ALPHA));
    cluster.run(9000);
    for (const line of ['status', 'why front'])
      expect(await type(line)).toMatch(
        /alpha is behind, but keeps its resources .* because no carrier/,
      );
  });

  it('lets a faulty node go, and one whose fault all nodes have', async () => {
    await begin();
    unplug(BRAVO);
    cluster.run(4000);
    await type('node standby bravo --safe --dry-run');
    unplug(ALPHA);
    cluster.run(4000);
    await type('node standby alpha --safe --wait');
    expect(cluster.ownersOf('vip')).toEqual([BRAVO]);
  });

  it('refuses a reboot in maintenance, in which nothing would move', async () => {
    await begin();
    await type('node reboot alpha --dry-run');
    await type('maintenance on');
    expect(await type('node reboot alpha --dry-run', UNSAFE)).toContain(
      'because the cluster is in maintenance',
    );
    await type('node reboot alpha --dry-run --allow-stop');
  });

  it('only warns of what a person orders plainly', async () => {
    await begin();
    await type('node standby bravo --wait');
    expect(warnings).toBe('');
    await type('node standby alpha');
    expect(warnings).toContain(
      'vip and web would not work on any node, because bravo is on standby',
    );
    cluster.run(2000);
    expect(cluster.ownersOf('vip')).toEqual([]);
  });

  it('lets one of two simultaneous commands pass', async () => {
    await begin();
    const ends = await Promise.allSettled(
      ['alpha', 'bravo'].map((node, host) => {
        const client = clientOf(host);
        const empty = () =>
          switchNode(
            client,
            node,
            'standby',
            { standby: true },
            { waitMs: undefined, dryRun: false },
          );
        return guarded(client, { what: node, stop: withoutNode(node, 'standby') }, empty);
      }),
    );
    expect(ends.map((end) => end.status).sort()).toEqual(['fulfilled', 'rejected']);
    cluster.run(2000);
    expect(cluster.ownersOf('vip')).toHaveLength(1);
    expect(status().facts.disruption).toBeUndefined();
  });

  it('holds updates back for a command that has died, until its time is over', async () => {
    await begin();
    await clientOf(ALPHA).ask('disruption', {
      id: '1',
      what: 'drill alpha',
    });
    changes.clear();
    await type('resource restart front');
    cluster.run(DISRUPTION_MS - 5000);
    expect(changes.inWorld).toEqual([]);
    expect(await type('status')).toContain('has just begun "drill alpha"');
    cluster.run(15_000);
    expect(changes.inWorld).toContain('web:1 on 1: stop');
  });
});
