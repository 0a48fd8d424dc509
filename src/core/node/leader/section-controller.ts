import { apiError } from '../../../api/api-error.ts';
import { belowLevel } from '../../../api/below-level.ts';
import type { ApiResponse, SectionChange, SectionQuestion } from '../../../api/requests.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Values } from '../../../model/arguments/argument.ts';
import type { Command } from '../../../model/command.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { registry } from '../../../sections/registry.ts';
import type { LeaderAround, Section, SectionLeader } from '../../../sections/section.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext, Unstamped } from '../context.ts';
import { append, type Next, refuse, unchanged } from '../next-command.ts';
import type { NodePart } from '../node-part.ts';
import { placeBeside } from './place-beside.ts';
import { snapshotNow } from './planning.ts';

/** A leader that is transferring leadership accepts no commands; they are tried again after this time. */
const RETRY_MS = 100;

interface Leading {
  readonly leader: SectionLeader;
  /** Index of its last command, while that is not applied. */
  awaited: number | undefined;
  retryAt: Instant | undefined;
}

/** Requests for sections of the replicated state, and their memory and deadlines on the leader. */
export class SectionController implements NodePart {
  /** The leader's memory by section; empty on a node that does not lead. */
  readonly #leading = new Map<string, Leading>();
  #nextId: number;

  /** `firstId`: above the ids of earlier processes on this boot, whose effects may still be answered. */
  constructor(firstId: number) {
    this.#nextId = firstId;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const { leader, awaited, retryAt } of this.#leading.values()) {
      if (awaited === undefined) first = earliest(first, retryAt ?? leader.deadline());
    }
    return first;
  }

  answered(input: PortAnswer, { now }: NodeContext): void {
    for (const { leader } of this.#leading.values()) leader.answered?.(input, now);
  }

  advance(context: NodeContext): void {
    const { state, now, wallMs, isLeading } = context;
    const { actingConfig: config, lastEvent } = state;
    if (!isLeading || config === undefined) {
      this.#leading.clear();
      return;
    }
    const eventsAfter = (after: number): readonly ClusterEvent[] =>
      state.eventsAfter(after, Number.MAX_SAFE_INTEGER);
    const around: LeaderAround = {
      now,
      wallMs,
      config,
      lastEvent,
      level: state.level,
      changed: state.changed,
      ...(state.disarmed?.manager !== undefined && { isWatching: true }),
      place: (resources, rules) => {
        const snapshot = snapshotNow(context);
        return snapshot === undefined ? [] : placeBeside(snapshot, resources, rules);
      },
      members: () => state.members(),
      facts: () => state.facts(),
      voters: () => context.raft.configurationStatus().configuration.voters,
      eventsAfter,
    };
    for (const held of state.sections.all) {
      const leading = this.#leading.get(held.section.name) ?? this.#begin(held.section, now);
      if (leading === undefined || (leading.awaited ?? 0) > state.index) continue;
      leading.awaited = undefined;
      if (leading.retryAt !== undefined && leading.retryAt > now) continue;
      leading.retryAt = undefined;
      for (const effect of leading.leader.advance(held.state, around)) {
        if (effect.kind !== 'append') context.emit(effect);
        else this.#append(leading, entryFor(held.section, effect.command, context.self), context);
      }
    }
  }

  #begin(section: Section, now: Instant): Leading | undefined {
    const nextId = (): number => {
      this.#nextId += 1;
      return this.#nextId;
    };
    const leader = section.lead?.({ now, nextId });
    if (leader === undefined) return undefined;
    const leading: Leading = { leader, awaited: undefined, retryAt: undefined };
    this.#leading.set(section.name, leading);
    return leading;
  }

  #append(leading: Leading, command: Unstamped<Command>, context: NodeContext): void {
    const index = context.append(command);
    if (index === undefined) leading.retryAt = addMs(context.now, RETRY_MS);
    else leading.awaited = index;
  }

  /** How this node, as the leader, handles a client's request for a change. */
  plan(request: SectionChange, { state, wallMs }: NodeContext): Next {
    const { actingConfig: config } = state;
    if (config === undefined) return refuse('unavailable', 'the cluster is not set up yet');
    if (request.kind === 'restore-section') return restored(request);
    const { by } = request;
    const { section, name, body } = callOf(request);
    const spec = section?.requests[name];
    if (section === undefined || spec?.kind !== 'write') {
      return refuse('not-found', 'no section has such a request');
    }
    const leader = this.#leading.get(section.name)?.leader;
    const around = { leader, config, level: state.level, wallMs, by };
    const write = spec.write(state.sections.of(section), body, around);
    switch (write.kind) {
      case 'append':
        return append(entryFor(section, write.command, by));
      case 'unchanged':
        return unchanged(state.index);
      case 'refuse':
        return refuse(write.code, write.message, write.hint);
    }
  }
}

interface Call {
  readonly section: Section | undefined;
  readonly name: string;
  readonly body: Values;
}

/** The requests of the first release do not name their section, and have their arguments beside their kind. */
function callOf(request: Exclude<SectionChange, { kind: 'restore-section' }>): Call {
  if (request.kind === 'change-section') {
    const section = registry.find(({ name }) => name === request.section);
    return { section, name: request.request, body: request.body };
  }
  const section = registry.find(({ released, requests }) => released && request.kind in requests);
  return { section, name: request.kind, body: request };
}

function entryFor({ name, released }: Section, command: unknown, by: string): Unstamped<Command> {
  if (released !== undefined) return command as Unstamped<Command>;
  return { kind: 'section', section: name, command, by };
}

function restored({
  section: name,
  items,
  isFirst,
  by,
}: Extract<SectionChange, { kind: 'restore-section' }>): Next {
  const backup = registry.find((section) => section.name === name)?.backup;
  if (backup === undefined) return refuse('not-found', `no backup has a section ${name}`);
  if (!items.every((item) => backup.isItem(item))) {
    return refuse('bad-request', `not all items are of section ${name}`);
  }
  return append({ kind: 'restore-section', section: name, items, isFirst, by });
}

/**
 * Why this cluster accepts no change of the section; undefined if it does. The node that was asked checks this
 * itself, because a leader of an older version would not understand the question.
 */
export function sectionRefusal(name: string, { state }: NodeContext): ApiResponse | undefined {
  const section = state.sections.find(name)?.section;
  if (section === undefined || section.released !== undefined) {
    return apiError('not-found', `there is no section ${name}`);
  }
  return belowLevel(`section ${name}`, section.level, state.level);
}

/** The answer to a read, once the applied state is current. */
export function sectionAnswer(request: SectionQuestion, state: ClusterState): ApiResponse {
  if (request.kind === 'save-sections') {
    const saved = [...state.sections.all]
      .filter(({ section, changed }) => section.backup !== undefined && changed > 0)
      .map(({ section, state: own }) => [section.name, section.save(own)]);
    return { kind: 'sections', sections: Object.fromEntries(saved) };
  }
  const held = state.sections.find(request.section);
  const spec = held?.section.requests[request.request];
  if (held === undefined || spec?.kind !== 'read') {
    return apiError('not-found', `section ${request.section} has no request ${request.request}`);
  }
  const { changed: version } = held;
  return { kind: 'section', version, value: spec.read(held.state, request.body) };
}

/** The answer to a client that already has this version, or accepts an old one; it needs no question to the leader. */
export function sameAnswer(
  request: SectionQuestion,
  { state }: NodeContext,
): ApiResponse | undefined {
  if (request.kind !== 'read-section') return undefined;
  const held = state.sections.find(request.section);
  const spec = held?.section.requests[request.request];
  if (spec?.kind === 'read' && spec.isLocal) return sectionAnswer(request, state);
  if (request.after === undefined) return undefined;
  return held === undefined || held.changed > request.after
    ? undefined
    : { kind: 'section', version: held.changed };
}
