import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { instant } from '../../../src/base/instant.ts';
import type { PeerView } from '../../../src/core/membership/heart-protocol.ts';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { VOTERS_MAX } from '../../../src/model/quorum/survival.ts';
import { FEATURE_LEVEL, VERSION } from '../../../src/model/version.ts';
import { emptyImage } from '../disk-image.ts';
import { addressesOf } from '../host.ts';
import { forkPrng } from '../random-streams.ts';
import { createdCluster, hostNames, linkNames } from '../sample-cluster.ts';

const AT_MS = 1_700_000_000_000;
const NOT_RUNNING = 7;

/**
 * One voter of a large cluster in which everything runs, without the other nodes: the real scheduler has made its state.
 * `down`: nodes that have failed afterwards. Returns what answers its clients.
 */
export function settledNode(
  nodes: number,
  config: ClusterConfig,
  down: readonly NodeId[] = [],
): (request: ApiRequest) => ApiResponse | undefined {
  const names = hostNames.slice(0, nodes);
  const configuration = { voters: names.slice(0, VOTERS_MAX), learners: names.slice(VOTERS_MAX) };
  const [self, leader] = names;
  if (self === undefined || leader === undefined) throw new RangeError('too few nodes');
  const state = settledState(names, config, down);
  const head = { index: state.index, term: 1, configuration, configurationIndex: 1 };
  const now = instant(0);
  const machine = new NodeMachine({
    self,
    version: VERSION,
    level: FEATURE_LEVEL,
    addresses: addressesOf(0, linkNames),
    disk: { ...emptyImage(), term: 1, snapshot: { ...head, data: state.snapshot() } },
    seeds: [],
    secrets: state.secrets,
    prng: forkPrng(1, 'settled'),
    firstOperation: 1,
    now,
    wallOffsetMs: AT_MS + 3_600_000,
  });
  const peers = names.slice(1).map((node): PeerView => {
    const heard = !down.includes(node);
    const links = linkNames.map((link) => ({
      link,
      up: heard,
      forMs: 60_000,
      rttMs: 0.3,
      lossPercent: 0,
    }));
    const hears = configuration.voters.includes(node)
      ? names.filter((name) => !down.includes(name))
      : configuration.voters;
    const incarnation = state.member(node)?.incarnation ?? 0;
    return { node, heard, forMs: 60_000, agent: heard, incarnation, hears, grantMs: 2000, links };
  });
  const heartbeat = { kind: 'heartbeat', term: 1, commit: state.index, round: 0 } as const;
  const incarnation = state.member(self)?.incarnation ?? 0;
  for (const message of [
    { kind: 'hello', run: 1, incarnation, leaseUntil: instant(2000), promises: [], addresses: [] },
    { kind: 'gate', incarnation, open: true },
    { kind: 'view', view: { leaseMs: 2000, peers } },
  ] as const) {
    machine.step({ kind: 'heart', message }, now);
  }
  machine.step(
    { kind: 'message', from: leader, message: { kind: 'raft', message: heartbeat } },
    now,
  );
  return (request) => machine.peek(request, now);
}

function settledState(
  names: readonly NodeId[],
  config: ClusterConfig,
  down: readonly NodeId[],
): ClusterState {
  const state = new ClusterState();
  const apply = (command: Command): unknown => state.apply(command, state.index + 1);
  for (const entry of createdCluster(names, names, config)().entries) {
    if (entry.kind === 'command') apply(entry.command as Command);
  }
  const program = {
    selfStopMs: 500,
    watchdogMs: undefined,
    version: VERSION,
    level: FEATURE_LEVEL,
  };
  for (const { node, addresses } of state.members()) {
    apply({ kind: 'join', node, previous: 0, addresses, ...program, atMs: AT_MS });
  }
  for (const node of down) {
    const about = { node, incarnation: state.member(node)?.incarnation ?? 0, atMs: AT_MS };
    apply({ kind: 'lost', ...about });
    apply({ kind: 'down', ...about, proof: 'lease' });
  }
  for (;;) {
    const input = state.schedulerInput(AT_MS);
    const orders = input === undefined ? [] : nextOrders(schedule(input), state.facts());
    if (orders.length === 0) return state;
    apply({ kind: 'order', decision: state.index, orders, atMs: AT_MS });
    for (const { id: order, node, incarnation, action } of [...state.orders()]) {
      const exitCode = action === 'probe' ? NOT_RUNNING : 0;
      const answer = { status: 'done', exitCode, reason: '', durationMs: 1 } as const;
      apply({ kind: 'result', order, node, incarnation, ...answer, atMs: AT_MS });
    }
  }
}
