import { schedule } from '../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import type { Question } from '../../src/forecast/question.ts';
import { StepLog } from '../../src/forecast/steps.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { type KeptDecision, SAVED_FORMAT, type SavedState } from '../../src/model/saved-state.ts';

/** 2026-11-20T14:00:00Z. */
export const wallMs: number = Date.UTC(2026, 10, 20, 14);

export const nothing: Question = {
  config: undefined,
  fail: [],
  failResources: [],
  standby: [],
  tickets: [],
  atMs: undefined,
};

export const siteText = `cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.77.0.100/24 } }
  web: { agent: ocf:heartbeat:nginx, with: { admin_password: hunter2 } }
  backup: { agent: systemd:backup }
  haproxy: { agent: systemd:haproxy }
groups:
  site: { members: [ip, web] }
clones:
  proxy: { of: haproxy }
rules:
  - prefer: { resource: site, node: alpha, score: 200 }
`;

export function configOf(text: string): ClusterConfig {
  const read = readConfig(text);
  if (read.kind === 'valid') return read.config;
  throw new Error(JSON.stringify(read.problems));
}

/** A cluster that has just been set up: nobody has looked what runs where. */
export function freshState(text: string, names: readonly string[], level?: number): ClusterState {
  const state = new ClusterState();
  const dryRun = new DryRun(state, wallMs - 3_600_000);
  const nodes = names.map(nodeId);
  const [first = nodeId('none')] = nodes;
  dryRun.apply({
    kind: 'bootstrap',
    clusterId: 'sample',
    config: configOf(text),
    source: text,
    secrets: { datagramKeys: [{ generation: 1, secretBase64: 'only for members' }] },
    node: first,
  });
  for (const node of nodes) {
    dryRun.apply({ kind: 'add-node', node, addresses: [], tokenId: undefined });
    dryRun.apply({
      kind: 'join',
      node,
      previous: 0,
      addresses: [],
      selfStopMs: 500,
      version: '0.1.0',
      ...(level === undefined ? {} : { level }),
    });
  }
  return state;
}

/** The same after everything has started that shall. */
export function runningState(text: string, names: readonly string[]): ClusterState {
  return untilRest(freshState(text, names));
}

/** Carries out what is planned until nothing is left. */
export function untilRest(state: ClusterState): ClusterState {
  const dryRun = new DryRun(state, wallMs - 3_500_000);
  for (let round = 1; round < 100; round += 1) {
    const plan = schedule(dryRun.input());
    if (!dryRun.hasNews(plan)) return state;
    dryRun.doRound(plan, round, new StepLog());
  }
  throw new Error('the sample does not come to rest');
}

/** As it comes out of a file. */
export function savedFrom(state: ClusterState, voters?: readonly string[]): SavedState {
  const saved: SavedState = {
    kind: 'state',
    format: SAVED_FORMAT,
    version: '0.1.0',
    cluster: state.config?.name ?? '',
    node: nodeId('alpha'),
    wallMs,
    quorate: true,
    voters: (voters ?? state.members().map(({ node }) => node)) as readonly NodeId[],
    image: state.image(),
  };
  return JSON.parse(JSON.stringify(saved)) as SavedState;
}

export function savedSite(): SavedState {
  return savedFrom(runningState(siteText, ['alpha', 'bravo', 'charlie']));
}

/** What a leader would decide now; shares the state's objects, as live. */
export function decide(state: ClusterState, decision: number): KeptDecision {
  const dryRun = new DryRun(state, wallMs);
  return {
    kind: 'decision',
    format: SAVED_FORMAT,
    decision,
    plan: schedule(dryRun.input()),
    state: {
      kind: 'state',
      format: SAVED_FORMAT,
      version: '0.1.0',
      cluster: 'demo',
      node: nodeId('alpha'),
      wallMs: wallMs + decision,
      quorate: true,
      voters: [],
      image: state.image(),
    },
  };
}
