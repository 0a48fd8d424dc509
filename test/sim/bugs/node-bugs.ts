import { CurrentReads } from '../../../src/core/node/log/current-reads.ts';
import type { NodeEffect, NodeInput } from '../../../src/core/node/node-io.ts';
import { Requests } from '../../../src/core/node/requests/requests.ts';
import { Reports } from '../../../src/core/node/work/reports.ts';
import type { RaftMessage } from '../../../src/core/raft/messages.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type InstanceId, nodeId } from '../../../src/model/ids.ts';
import type { OperationResult } from '../../../src/model/operation.ts';
import { unchanged } from '../../../src/model/outcome.ts';
import { LogFiles } from '../log-files.ts';
import { acting, type Bug, replaceMethod } from './bug.ts';

const done: OperationResult = {
  status: 'done',
  exitCode: 0,
  reason: '',
  stdout: '',
  stderr: '',
  durationMs: 1,
};
const victim = nodeId('bravo');

/** Mistakes of the agent: Raft and its disk, the replicated state, R11 to R13, restarts. */
export const nodeBugs: readonly Bug[] = [
  {
    name: 'vote-twice',
    rule: 'Raft',
    what: 'a voter grants every vote and pre-vote that it is asked for',
    seedsMax: 20,
    nodes: 3,
    kinds: ['pair cut', 'one way cut'],
    node: () => (input, step) => [...extraVotes(input), ...step(input)],
  },
  {
    name: 'forget-to-sync',
    rule: 'P2',
    what: 'writes count as durable before they are',
    seedsMax: 40,
    nodes: 3,
    kinds: ['two power-offs', 'power-off at an append'],
    node: () => (input, step) => {
      if (input.kind === 'persisted') return [];
      const effects: NodeEffect[] = [];
      for (let next = step(input); next.length > 0; ) {
        effects.push(...next);
        const last = next.filter((effect) => effect.kind === 'persist').at(-1);
        next = last === undefined ? [] : step({ kind: 'persisted', ticket: last.ticket });
      }
      return effects;
    },
  },
  {
    name: 'commit-without-quorum',
    rule: 'P2',
    what: 'for a leader, entries that it has sent are on the disks of its followers',
    seedsMax: 8,
    node: () => (input, step) => {
      const effects = step(input);
      return [...effects, ...effects.flatMap((effect) => acceptImmediately(effect, step))];
    },
  },
  {
    name: 'log-forgotten',
    rule: 'P2',
    what: 'a restart forgets the last entry of the log',
    seedsMax: 8,
    machines: (machines) => ({
      ...machines,
      node: (start) => {
        const entries = start.disk.entries.slice(0, -1);
        const commit = Math.min(start.disk.commit, entries.at(-1)?.index ?? 0);
        return machines.node({ ...start, disk: { ...start.disk, entries, commit } });
      },
    }),
  },
  {
    name: 'short-log-for-whole',
    rule: 'P2',
    what: 'a node takes the readable part of a damaged log for the whole log',
    seedsMax: 8,
    firstSeed: 3,
    nodes: 3,
    kinds: ['flipped bit after a power cut'],
    methods: () => [replaceMethod(LogFiles, 'replacement', (_replacement, [readable]) => readable)],
  },
  {
    name: 'restart-without-report',
    rule: 'ADR 146',
    what: 'a node that restarts a dead service by itself keeps the failure from the log',
    seedsMax: 60,
    firstSeed: 17,
    nodes: 3,
    kinds: ['resource dies'],
    methods: () => [
      replaceMethod(Reports, 'failure', (failure, args) => {
        if (args[3]?.isRestarted !== true) failure(...args);
      }),
    ],
  },
  {
    name: 'apply-twice',
    rule: 'P2',
    what: 'one node applies each command twice',
    seedsMax: 8,
    methods: () => [
      replaceMethod(ClusterState, 'apply', (apply, args) => {
        if (acting.self === victim) apply(...args);
        return apply(...args);
      }),
    ],
  },
  {
    name: 'skip-lost',
    rule: 'P2',
    what: 'one node does not apply that a member is lost',
    seedsMax: 8,
    methods: () => [
      replaceMethod(ClusterState, 'apply', (apply, args) =>
        acting.self === victim && args[0].kind === 'lost' ? unchanged : apply(...args),
      ),
    ],
  },
  {
    name: 'operation-outside-gate',
    rule: 'R11',
    what: 'exclusive resources start outside the gate that the heart can shut',
    seedsMax: 8,
    kinds: ['isolated'],
    node: () => (input, step) =>
      step(input).map((effect) =>
        effect.kind === 'operate'
          ? { ...effect, operation: { ...effect.operation, exclusive: false } }
          : effect,
      ),
  },
  {
    name: 'join-before-down',
    rule: 'R12',
    what: 'a node joins again while resources of its former incarnation still stop',
    seedsMax: 80,
    firstSeed: 3,
    kinds: ['healed as the lease ends'],
    node: () => {
      let incarnation = 0;
      return (input, step) => {
        const report = input.kind === 'heart' ? input.message : undefined;
        if (report?.kind === 'gate' || report?.kind === 'hello') incarnation = report.incarnation;
        const effects = step(input);
        const asks = effects.some(
          (effect) => effect.kind === 'heart' && effect.message.kind === 'put-down',
        );
        const message = { kind: 'all-down', incarnation, retired: incarnation } as const;
        return asks ? [...effects, ...step({ kind: 'heart', message })] : effects;
      };
    },
  },
  {
    name: 'stop-not-awaited',
    rule: 'R13',
    what: 'a resource starts elsewhere when its stop has begun, not when it has ended',
    seedsMax: 8,
    kinds: ['clock step', 'clock rate'],
    node: () => (input, step) => {
      const effects = step(input);
      const reported = effects.flatMap((effect) =>
        effect.kind === 'operate' && effect.operation.action === 'stop'
          ? step({ kind: 'operation-done', operation: effect.operation.id, result: done })
          : [],
      );
      return [...effects, ...reported];
    },
  },
  {
    name: 'copy-runs-on',
    rule: 'P5',
    what: 'a copy of a clone counts as stopped and still runs',
    seedsMax: 60,
    firstSeed: 10,
    node: () => (input, step) =>
      step(input).flatMap((effect) => {
        if (effect.kind !== 'operate') return [effect];
        const { id, action, exclusive } = effect.operation;
        if (action !== 'stop' || exclusive) return [effect];
        return step({ kind: 'operation-done', operation: id, result: done });
      }),
  },
  {
    name: 'rejoin-at-restart',
    rule: 'P3',
    what: 'a restarted agent begins a new incarnation although its heart kept the old one',
    seedsMax: 20,
    firstSeed: 2,
    profile: 'calm',
    node: () => (input, step) => {
      if (input.kind !== 'heart' || input.message.kind !== 'hello') return step(input);
      return step({ kind: 'heart', message: { ...input.message, incarnation: 0 } });
    },
  },
  {
    name: 'deaf-to-answers',
    rule: 'P4',
    what: 'once a stop of an instance was requested, no answer about it arrives any more',
    seedsMax: 30,
    firstSeed: 3,
    node: () => {
      const deafTo = new Set<InstanceId>();
      const unheard = new Set<number>();
      return (input, step) => {
        if (input.kind === 'operation-done' && unheard.has(input.operation)) return [];
        const effects = step(input);
        for (const effect of effects) {
          if (effect.kind !== 'operate') continue;
          const { id, action, instance } = effect.operation;
          if (action === 'stop' && id % 3 === 0) deafTo.add(instance);
          if (deafTo.has(instance)) unheard.add(id);
        }
        return effects;
      };
    },
  },
  {
    name: 'read-at-once',
    rule: 'linearizable reads',
    what: 'a node answers from its own state as if it were current, without asking the leader',
    seedsMax: 60,
    firstSeed: 4,
    methods: () => [replaceMethod(CurrentReads, 'ask', (_ask, [respond]) => respond(true))],
  },
  {
    name: 'mark-not-known',
    rule: 'P2',
    what: 'a node does not recognize its own request in the log, and sends it again to the next leader',
    seedsMax: 300,
    firstSeed: 198,
    methods: () => [
      replaceMethod(Requests, 'applied', (applied, [item, context]) => {
        const command = item.done && { ...item.done.command, passedOn: undefined };
        applied({ ...item, done: command && { ...item.done, command } }, context);
      }),
    ],
  },
];

function extraVotes(input: NodeInput): readonly NodeEffect[] {
  if (input.kind !== 'message' || input.message.kind !== 'raft') return [];
  const { message } = input.message;
  if (message.kind !== 'vote' && message.kind !== 'pre-vote') return [];
  const kind = message.kind === 'vote' ? 'vote-reply' : 'pre-vote-reply';
  const reply: RaftMessage = { kind, term: message.term, granted: true };
  return [{ kind: 'send', to: input.from, message: { kind: 'raft', message: reply } }];
}

function acceptImmediately(
  effect: NodeEffect,
  step: (input: NodeInput) => readonly NodeEffect[],
): readonly NodeEffect[] {
  if (effect.kind !== 'send' || effect.message.kind !== 'raft') return [];
  const { message } = effect.message;
  if (message.kind !== 'append' || message.entries.length === 0) return [];
  const match = message.entries.at(-1)?.index ?? 0;
  const reply: RaftMessage = { kind: 'append-accepted', term: message.term, match };
  return step({ kind: 'message', from: effect.to, message: { kind: 'raft', message: reply } });
}
