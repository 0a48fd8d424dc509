import { canonicalJson } from '../../base/canonical-json.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { FILES_LEVEL, PREPARATION_LEVEL, REFERENCE_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { fileResources } from '../../model/readiness/file-readiness.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import { readRequest, writeRequest } from '../../sections/section-request.ts';
import { nextReference } from './model/findings.ts';
import { isUnderWay, isWorking, mayBegin, type PushAround, resultOf } from './model/push.ts';
import { turnText } from './model/turn-text.ts';
import type { FileCheck, FileSet, Push, PushWish, TurnEnd } from './model.ts';
import { readBase, readCheck, readNodeName, readTurnEnd } from './state/arguments.ts';

type FileSets = Map<ResourceId, FileSet>;

type Command = { readonly resource: ResourceId } & (
  | {
      readonly kind: 'report';
      readonly node: NodeId;
      readonly scope: string;
      /** Undefined: the node may not run the resource. */
      readonly check?: (FileCheck & { readonly serves?: true | undefined }) | undefined;
    }
  /** `follows`: the id of the newest push that the user's command has seen. */
  | { readonly kind: 'push'; readonly wish: PushWish; readonly follows?: string | undefined }
  | { readonly kind: 'begin'; readonly id: string; readonly node: NodeId }
  | { readonly kind: 'end'; readonly id: string; readonly node: NodeId; readonly end: TurnEnd }
);

type CommandOf<Kind> = Extract<Command, { readonly kind: Kind }>;

const ofTurn = {
  resource: { type: 'resource' },
  id: { nameOf: 'push' },
  node: { type: 'node' },
} as const;

/** What each node has found, and how far the newest push of each resource is. */
export const files: Section<FileSets, Command, FileSet> = {
  name: 'files',
  level: FILES_LEVEL,
  timeKeys: ['movedAtMs'],
  requests: {
    list: readRequest({
      role: 'admin',
      args: {},
      means: 'for each resource with `files` the `reports` of the nodes, and its newest `push`',
      read: (state) => [...state.values()],
    }),
    push: writeRequest({
      role: 'admin',
      args: {
        resource: { type: 'resource' },
        id: { nameOf: 'push', means: 'random, and used once' },
        follows: { nameOf: 'push', optional: true, means: '`id` of the newest push' },
        from: { type: 'node' },
        digest: { type: 'text', means: 'of the files on `from`, which have passed their test' },
        base: { read: readBase, optional: true, means: 'that of the same answer' },
        overwrite: { type: 'flag', default: false },
        nodes: { listOf: readNodeName },
      },
      means: '`done`. The nodes fetch the files, one after the other',
      text: ({ resource, from, overwrite }) =>
        `push the files of ${resource} from ${from}${overwrite ? ', over changes of other nodes' : ''}`,
      write: (_state, { resource, follows, ...wish }, { by }) =>
        append({ kind: 'push', resource, follows, wish: { ...wish, by } }),
    }),
    report: writeRequest({
      role: 'admin',
      args: {
        resource: { type: 'resource' },
        node: { type: 'node' },
        scope: { read: String },
        check: { read: readCheck, optional: true },
      },
      means: '`done`. Agents report the results of their checks',
      text: () => undefined,
      write: (_state, args) => append({ kind: 'report', ...args }),
    }),
    begin: writeRequest({
      role: 'admin',
      args: ofTurn,
      means: '`done`, if it is the turn of this agent',
      text: () => undefined,
      write: (_state, args) => append({ kind: 'begin', ...args }),
    }),
    end: writeRequest({
      role: 'admin',
      args: { ...ofTurn, end: { read: readTurnEnd } },
      means: '`done`. Agents report the ends of their turns',
      text: () => undefined,
      write: (_state, args) => append({ kind: 'end', ...args }),
    }),
  },

  empty: () => new Map(),
  apply(state, command, entry) {
    const { resource } = command;
    const scope = fileResources(entry.config).get(resource)?.scope;
    if (scope === undefined) return refused('not-found', `${resource} has no setting files`);
    const before = state.get(resource) ?? { resource, scope, reports: [] };
    const around = { members: entry.members(), wallMs: entry.atMs };
    const after = next(before, command, { ...around, entry, all: state });
    if ('kind' in after) return after;
    state.set(resource, { ...after, reference: nextReference(after, around) });
    return applied;
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(item.resource, item);
  },
  configured(state, { config }): void {
    for (const [resource, { scope }] of state) {
      if (fileResources(config).get(resource)?.scope !== scope) state.delete(resource);
    }
  },
  removed(state, node, level = 1): void {
    for (const [resource, set] of state) {
      const reports = set.reports.filter((it) => it.node !== node);
      const push = level >= PREPARATION_LEVEL && set.push && withoutNode(set.push, node);
      // A new node with the same name has only the files of its packages.
      const reference =
        level >= REFERENCE_LEVEL && set.reference === node ? undefined : set.reference;
      state.set(resource, { ...set, reports, reference, ...(push && { push }) });
    }
  },
};

interface Around extends PushAround {
  readonly entry: SectionEntry;
  readonly all: FileSets;
}

function withoutNode(push: Push, node: NodeId): Push {
  const results = push.results.filter((it) => it.node !== node);
  const turn = push.turn?.node === node ? undefined : push.turn;
  return { ...push, nodes: push.nodes.filter((it) => it !== node), results, turn };
}

function append(command: Command): { readonly kind: 'append'; readonly command: Command } {
  return { kind: 'append', command };
}

function next(set: FileSet, command: Command, around: Around): FileSet | Outcome {
  if (command.kind === 'report') return reported(set, command, around.entry);
  if (command.kind === 'push') return pushed(set, command, around);
  const { push } = set;
  if (push?.id !== command.id) return refused('conflict', 'a newer push has begun');
  if (command.kind === 'end') return ended(set, push, command, around.entry);
  const { node } = command;
  if (!mayBegin(set, node, around)) return refused('conflict', `it is not the turn of ${node}`);
  const incarnation = around.members.find((it) => it.node === node)?.incarnation ?? 0;
  return { ...set, push: { ...push, turn: { node, incarnation }, movedAtMs: around.wallMs } };
}

function reported(
  set: FileSet,
  { node, scope, check }: CommandOf<'report'>,
  entry: SectionEntry,
): FileSet | Outcome {
  if (scope !== set.scope || !entry.isMember(node)) return unchanged;
  const old = set.reports.find((it) => it.node === node);
  const since = old !== undefined && old.digest === check?.digest ? old.since : entry.index;
  const report = check && { ...check, node, since };
  if (canonicalJson([old]) === canonicalJson([report])) return unchanged;
  const others = set.reports.filter((it) => it !== old);
  return { ...set, reports: report === undefined ? others : [...others, report] };
}

function pushed(set: FileSet, command: CommandOf<'push'>, around: Around): FileSet | Outcome {
  const { wish, follows, resource } = command;
  const { entry, members, wallMs: movedAtMs } = around;
  if (set.push?.id === wish.id) return unchanged;
  // Also that of another resource: the two may have files in common.
  const busy = [...around.all.values()].find((it) => isUnderWay(it, around));
  if (busy !== undefined) {
    const text = `${busy.push?.from} is pushing the files of ${busy.resource}: wait for the end`;
    return refused('conflict', text);
  }
  if (set.push?.id !== follows) {
    return refused('conflict', `${set.push?.from} has just pushed the files of ${resource}`);
  }
  const rank = rankIn(set, entry);
  const nodes = [...new Set([wish.from, ...wish.nodes])]
    .filter((node) => entry.isMember(node))
    .toSorted((a, b) => rank(a) - rank(b));
  const results = nodes
    .filter((node) => !isWorking(node, members))
    .map((node) => ({ node, kind: 'waits', text: 'it was away' }) as const);
  const push = { ...wish, nodes, index: entry.index, movedAtMs, results };
  entry.record({ kind: 'files-pushed', resource, node: wish.from, by: wish.by });
  return { ...withDigest(set, wish.from, wish.digest, entry), push };
}

/**
 * The order of the turns: copies without clients, the node with the clients, and then the nodes that do not run the service. These
 * cannot prove the files, and must be able to take over with the former ones if the push does harm.
 */
function rankIn({ resource, reports }: FileSet, entry: SectionEntry): (node: NodeId) => number {
  const runs = entry.runs?.().filter(({ instance }) => primitiveOf(instance) === resource) ?? [];
  const running = new Set(runs.map(({ node }) => node));
  return (node) => {
    if (reports.some((it) => it.node === node && it.serves)) return 1;
    return entry.level >= PREPARATION_LEVEL && !running.has(node) ? 2 : 0;
  };
}

function ended(
  set: FileSet,
  push: Push,
  { resource, node, end }: CommandOf<'end'>,
  entry: SectionEntry,
): FileSet | Outcome {
  const old = resultOf(push, node);
  const hasTurn = push.turn?.node === node;
  const isNews = canonicalJson([old]) !== canonicalJson([{ ...end, node }]);
  if (!isNews && !hasTurn) return unchanged;
  // A node that catches up later says little about files with which all others work.
  const stops = end.kind === 'harmed' && old === undefined && push.nodes.includes(node);
  const kind = end.kind === 'done' ? 'files-taken' : 'files-not-taken';
  const text = `${turnText(end)}${stops ? '; no further node gets them' : ''}`;
  if (isNews) entry.record({ kind, resource, node, text });
  const after: Push = {
    ...push,
    turn: hasTurn ? undefined : push.turn,
    movedAtMs: entry.atMs,
    results: [...push.results.filter((it) => it !== old), { ...end, node }],
    stoppedAt: stops ? node : push.stoppedAt,
  };
  return {
    ...(end.kind === 'done' ? withDigest(set, node, push.digest, entry) : set),
    push: after,
  };
}

/** A node has these files and has tested them, although its next report is still to come. */
function withDigest(set: FileSet, node: NodeId, digest: string, entry: SectionEntry): FileSet {
  const old = set.reports.find((it) => it.node === node);
  if (old?.digest === digest) return set;
  const tested = { digest, unreadable: undefined, failure: undefined };
  const report = { ...old, ...tested, node, since: entry.index };
  return { ...set, reports: [...set.reports.filter((it) => it !== old), report] };
}
