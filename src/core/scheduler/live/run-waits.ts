/**
 * The waits that follow from the records of runs, and that the policy cannot know: it sees neither what has left the
 * configuration, nor what a node that is away or not probed may still run.
 */

import { isExclusive, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mayRunTwice } from '../../../model/lease/outlasting.ts';
import type { Reason } from '../../../model/reason.ts';
import { influencesOf, reachedFrom } from '../../../model/runs/neighbours.ts';
import { awaitsProof, concernedBy, type RunFacts, rivalsOf } from '../../../model/runs/rivals.ts';
import { isOutside, type RunRecord } from '../../../model/runs/run-record.ts';
import { mayHaveUnprobed } from '../../../model/runs/unprobed.ts';
import { localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import type { Draft } from './draft.ts';
import { type DraftBook, isHere } from './draft-book.ts';

/** The waits that are known so far. */
export interface OpenWaits {
  readonly before: ReadonlyMap<Draft, readonly Draft[]>;
  readonly blocked: Map<Draft, Reason>;
  wait(later: Draft, earlier: Draft): void;
}

export function waitForRuns(situation: Situation, book: DraftBook, waits: OpenWaits): void {
  const { runs } = situation.facts;
  if (runs !== undefined) new RunWaits(situation, book, waits, runs).add();
}

class RunWaits {
  readonly #situation: Situation;
  readonly #book: DraftBook;
  readonly #waits: OpenWaits;
  readonly #runs: readonly RunRecord[];
  readonly #facts: RunFacts;
  readonly #orphans: ReadonlyMap<ResourceId, DraftBook['orphans']>;
  /** The actions that wait for a repair or a person. */
  readonly #held = new Map<Draft, Reason>();

  constructor(situation: Situation, book: DraftBook, waits: OpenWaits, runs: readonly RunRecord[]) {
    this.#situation = situation;
    this.#book = book;
    this.#waits = waits;
    this.#runs = runs;
    this.#facts = factsOf(situation, runs);
    this.#orphans = Map.groupBy(book.orphans, ({ primitive }) => primitive);
  }

  add(): void {
    const { instances } = this.#situation;
    for (const instance of instances) {
      for (const draft of this.#book.ofInstance[instance.index] ?? []) {
        if (draft.inFlight || draft.action === 'probe') continue;
        for (const rival of rivalsOf(draft, this.#facts)) this.#waitForRival(draft, rival);
        if (draft.action !== 'start') continue;
        this.#waitForFirstProbes(instance, draft);
        this.#waitForNewDependents(draft);
      }
    }
    for (const run of this.#runs) if (run.former ?? run.successors) this.#orderEnd(run);
    if (this.#held.size > 0) for (const instance of instances) this.#keepRunning(instance);
  }

  #waitForRival(draft: Draft, rival: RunRecord): void {
    const { instance, node } = rival;
    const resource = primitiveOf(instance);
    const wanted = primitiveOf(draft.instance);
    const { presence, behind } = this.#nodeOf(rival);
    // M6: a node that is behind gets no probe, which would show the role of its copy.
    const isRoleUnknown = draft.action === 'promote' && behind !== undefined && isOutside(rival);
    const isUnprobed = rival.isUnprobed === true || isRoleUnknown;
    if (presence !== 'joined') {
      const isEnding = presence === 'lost' && !isOutside(rival);
      const isProofNeeded = !isEnding || awaitsProof(this.#facts, wanted, rival);
      const proof = isProofNeeded && ({ needsProof: true } as const);
      return this.#hold(draft, { rule: 'waits-for-lost-node', resource, node, ...proof });
    }
    const isOrphan = this.#orphans.get(resource)?.some((it) => isAt(it.draft, rival));
    // The policy has ordered the steps of what it knows.
    if (resource === wanted && !isUnprobed && !isOrphan && rival.former === undefined) return;
    const ends = this.#draftsOf(resource).filter(
      (it) => isAt(it, rival) && ['probe', 'demote', 'stop', 'reload'].includes(it.action),
    );
    for (const end of ends) this.#waits.wait(draft, end);
    if (ends.length > 0) return;
    const role = isRoleUnknown && ({ isAboutRole: true } as const);
    this.#hold(
      draft,
      isUnprobed && behind !== undefined
        ? { rule: 'waits-for-behind-node', resource, node, cause: behind.cause, ...role }
        : { rule: 'waits-for-former-name', resource: wanted, instance, node },
    );
  }

  /** Something else may have started a new resource on a node that is behind or silent. The end of its lease does not stop that. */
  #waitForFirstProbes(instance: Instance, start: Draft): void {
    const { newcomers, config, facts } = this.#situation;
    const { primitive, instances } = partOf(this.#situation, instance);
    const { id: resource } = primitive;
    if (!newcomers.has(resource)) return;
    const isUnknown = (node: NodeView): boolean =>
      instances.every(
        (it) => localAt(it.locals, node.index).state === 'unknown' || !isHere(it, node),
      );
    for (const member of facts.members) {
      const { node } = member;
      const cause = (this.#nodeOf({ node }).behind ?? member.behind)?.cause;
      if (cause === undefined || !mayHaveUnprobed(member)) continue;
      if (config.nodes[node]?.role === 'witness' || !isUnknown(this.#nodeOf({ node }))) continue;
      if (mayRunTwice(config, resource, facts.level)) return;
      this.#hold(start, { rule: 'waits-for-behind-node', resource, node, cause });
    }
  }

  /** A new service may be running already. If its address were placed before that is known, it would draw the service away from its data. */
  #waitForNewDependents(start: Draft): void {
    const { newcomers, config } = this.#situation;
    if (newcomers.size === 0 || start.takeover || !isExclusive(start.instance)) return;
    const [, ...dependents] = reachedFrom(
      [primitiveOf(start.instance)],
      influencesOf(config).dependents,
    );
    for (const probe of dependents
      .filter((id) => newcomers.has(id))
      .flatMap((id) => this.#draftsOf(id))) {
      if (probe.action !== 'probe' || this.#nodeOf(probe).behind !== undefined) continue;
      const isFree =
        (probe.blockedBy ??
          this.#waits.blocked.get(probe) ??
          this.#waits.before.get(probe)?.[0]) === undefined;
      if (isFree) this.#waits.wait(start, probe);
    }
  }

  #hold(draft: Draft, reason: Reason): void {
    if ((draft.blockedBy ?? this.#waits.blocked.get(draft)) !== undefined) return;
    this.#waits.blocked.set(draft, reason);
    this.#held.set(draft, reason);
  }

  /** An instance that works is not stopped for a restart or a move that could not be completed. */
  #keepRunning({ index, locals }: Instance): void {
    const drafts = (this.#book.ofInstance[index] ?? []).filter(({ inFlight }) => !inFlight);
    const start = drafts.find(({ action }) => action === 'start');
    const ends = drafts.filter((draft) => {
      if (!isEnd(draft)) return false;
      const node = this.#nodeOf(draft);
      return node.refusal === undefined && localAt(locals, node.index).state === 'started';
    });
    if (start === undefined || ends.length === 0) return;
    const [reason] = [...this.#awaitedBy(start)].flatMap((it) => this.#held.get(it) ?? []);
    if (reason !== undefined) for (const end of ends) this.#waits.blocked.set(end, reason);
  }

  /** A run ends in the order of the configuration that had it. No probe may see it end under another name. */
  #orderEnd(run: RunRecord): void {
    const { instance, node, former, successors = [] } = run;
    const all = this.#draftsOf(primitiveOf(instance));
    const isNear = (other: Draft): boolean =>
      other.node === node || isExclusive(instance) || isExclusive(other.instance);
    const endsOf = (ids: readonly ResourceId[] = []): readonly Draft[] =>
      ids.flatMap((id) => this.#draftsOf(id)).filter((it) => isEnd(it) && isNear(it));
    const probes = successors
      .flatMap((id) => this.#draftsOf(id))
      .filter((it) => it.action === 'probe' && it.node === node);
    const demotions = all.filter(({ action }) => action === 'demote' && former !== undefined);
    for (const end of all.filter((it) => isAt(it, run) && isEnd(it))) {
      const earlier = [...endsOf(former?.dependents)];
      if (end.action === 'stop') earlier.push(...demotions);
      for (const draft of earlier) this.#prefer(end, draft);
      for (const draft of endsOf(former?.prerequisites)) this.#prefer(draft, end);
      for (const probe of probes) {
        // An earlier probe takes the service for one that a person has started.
        if (former !== undefined) this.#prefer(probe, end);
        this.#prefer(end, probe);
      }
    }
  }

  /** Adds a wait, unless the present configuration asks for the opposite order. */
  #prefer(later: Draft, earlier: Draft): void {
    if (!later.inFlight && !this.#awaitedBy(earlier).has(later)) this.#waits.wait(later, earlier);
  }

  /** An action with all that it waits for, in any number of steps. */
  #awaitedBy(draft: Draft): ReadonlySet<Draft> {
    const all = new Set([draft]);
    for (const item of all) for (const next of this.#waits.before.get(item) ?? []) all.add(next);
    return all;
  }

  #draftsOf(resource: ResourceId): readonly Draft[] {
    const span = this.#situation.spans.get(resource);
    const part = span?.unit.parts[span.from];
    const instances = part?.primitive.id === resource ? part.instances : [];
    return [
      ...(this.#orphans.get(resource) ?? []).map(({ draft }) => draft),
      ...instances.flatMap(({ index }) => this.#book.ofInstance[index] ?? []),
    ];
  }

  #nodeOf({ node }: Pick<Draft, 'node'>): NodeView {
    return nodeAt(this.#situation, this.#situation.nodeIndex.get(node) ?? -1);
  }
}

function factsOf({ config, facts }: Situation, runs: readonly RunRecord[]): RunFacts {
  let byResource: ReadonlyMap<ResourceId, readonly { readonly run: RunRecord }[]> | undefined;
  return {
    config,
    level: facts.level ?? 1,
    hazards: facts.hazards,
    member: (node) => facts.members.find((member) => member.node === node),
    concerning(resource: ResourceId): readonly RunRecord[] {
      // Most plans start nothing.
      byResource ??= Map.groupBy(
        runs.flatMap((run) => [...concernedBy(run)].map((id) => ({ id, run }))),
        ({ id }) => id,
      );
      return byResource.get(resource)?.map(({ run }) => run) ?? [];
    },
  };
}

function isAt(draft: Draft, run: RunRecord): boolean {
  return draft.instance === run.instance && draft.node === run.node;
}

function isEnd({ action }: Draft): boolean {
  return action === 'stop' || action === 'demote';
}
