/** What a new configuration means for the runs that began under an earlier one. */

import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  CARRIED_UPDATES_LEVEL,
  LINK_LOCAL_LEVEL,
  TAKEN_BACK_LEVEL,
  UNCLONED_RUNS_LEVEL,
} from '../../../model/levels.ts';
import type { PlacedAddress } from '../../../model/network/address-identity.ts';
import { repeatedLinkLocals } from '../../../model/network/link-local-uses.ts';
import { cloneShapeOf } from '../../../model/resources/clone-shape.ts';
import { allPrimitives, primitiveById } from '../../../model/resources/resources.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import { type Neighbours, stopOrderOf } from '../../../model/runs/neighbours.ts';
import type { FormerPlace, RunRecord } from '../../../model/runs/run-record.ts';
import { identityOf } from '../../../model/runs/service-identity.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import { changeOf } from '../definition-on.ts';
import { keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import {
  type Definition,
  definitionsIn,
  putUpdate,
  removeUpdate,
  type StoredUpdate,
  withoutDefinitions,
} from '../updates/stored-update.ts';
import { hasFormerDefinition } from './run-notes.ts';

/** A change that adds more resources with one agent is not taken for a rename with new parameters. */
const ALIKE_MAX = 16;

export function followChange(state: State, before: ClusterConfig, config: ClusterConfig): void {
  const { runs } = state;
  const change = new Change(state, before, config);
  for (const id of runs.newcomers) if (!primitiveById(config, id)) runs.newcomers.delete(id);
  for (const { id, agent } of change.added) if (!kindOf(agent).seesOnlyOwn) runs.newcomers.add(id);
  for (const update of state.updates ?? []) dropPassedOn(state, update, change);
  for (const run of runs.ended) runs.end(change.applied(run));
  for (const known of runs.list) {
    const run = change.applied(known);
    const isSeen = run.custody === 'foreign' && state.members.get(run.node)?.presence === 'joined';
    if (!isSeen) {
      runs.set(run);
      for (const id of run.successors ?? []) runs.newcomers.delete(id);
    } else if (run.former !== undefined) {
      // The cluster stops nothing that it has only watched. Under a new name, the probes find it again.
      runs.end(run);
      state.instances.delete(keyOf(run));
    }
  }
  if (state.level >= UNCLONED_RUNS_LEVEL) noteUncloned(state, before, config);
}

/**
 * Until their turn, the copies of an update would start with a definition that belongs to another resource now. A renamed
 * member starts no more, so the others keep their turns and their way back.
 */
function dropPassedOn(state: State, update: StoredUpdate, change: Change): void {
  const passedOn = definitionsIn(update).filter((it) => change.isPassedOn(it));
  if (passedOn.length === 0) return;
  const isRename = passedOn.every(({ id }) => !primitiveById(state.config, id));
  if (isRename && state.level >= CARRIED_UPDATES_LEVEL)
    putUpdate(state, withoutDefinitions(update, passedOn));
  else removeUpdate(state, update.resource);
}

/** A resource that stops being cloned is new on a member that is behind and has never probed it. */
function noteUncloned(state: State, before: ClusterConfig, config: ClusterConfig): void {
  for (const { node } of state.members.list.filter(({ behind }) => behind !== undefined)) {
    const probed = new Set(state.instances.on(node).map(({ instance }) => primitiveOf(instance)));
    for (const { id, agent } of allPrimitives(config)) {
      if (probed.has(id) || kindOf(agent).seesOnlyOwn) continue;
      if (cloneShapeOf(before, id) && !cloneShapeOf(config, id)) state.runs.newcomers.add(id);
    }
  }
}

class Change {
  readonly added: readonly PrimitiveConfig[];
  readonly #state: State;
  readonly #before: ClusterConfig;
  readonly #config: ClusterConfig;
  /** The primitives that this change gives a key of an identity, by that key; and the added ones by their agent. */
  readonly #byKey: ReadonlyMap<string, readonly { readonly id: ResourceId }[]>;
  readonly #byAgent: ReadonlyMap<string | undefined, readonly PrimitiveConfig[]>;
  readonly #repeated: readonly PlacedAddress[];
  #stopOrder: Neighbours | undefined;

  constructor(state: State, before: ClusterConfig, config: ClusterConfig) {
    this.#state = state;
    this.#before = before;
    this.#config = config;
    this.#repeated =
      state.level < LINK_LOCAL_LEVEL ? [] : [before, config].flatMap(repeatedLinkLocals);
    const all = allPrimitives(config);
    this.added = all.filter(({ id }) => primitiveById(before, id) === undefined);
    this.#byKey = Map.groupBy(
      all.flatMap((primitive) => newKeys(before, primitive, this.#repeated)),
      ({ key }) => key,
    );
    this.#byAgent = Map.groupBy(this.added, (primitive) => identityOf(primitive).alike);
  }

  applied(run: RunRecord): RunRecord {
    const id = primitiveOf(run.instance);
    const remains = isConfigured(this.#config, run.instance);
    const former = remains ? undefined : (run.former ?? this.#placeOf(id));
    const isOutdated =
      !remains || (hasFormerDefinition(this.#state, run) && !this.#isTakenBack(run));
    const all = isOutdated ? [...(run.successors ?? []), ...this.#successorsOf(run), id] : [];
    const successors = [...new Set(all)].filter(
      (other) => this.#has(other) && (other !== id || !remains),
    );
    return { ...run, former, successors: successors.length > 0 ? successors : undefined };
  }

  /** Whether the change gives the service of a former definition to another primitive. */
  isPassedOn(definition: Definition): boolean {
    const present = primitiveById(this.#config, definition.id);
    const kept = new Set(present && identityOf(present, this.#repeated).keys);
    return identityOf(definition, this.#repeated).keys.some(
      (key) => !kept.has(key) && this.#byKey.has(key),
    );
  }

  /** Whether a run has the configured definition again, while an update still counts it among the copies with another one. */
  #isTakenBack(run: RunRecord): boolean {
    const state = this.#state;
    return (
      state.level >= TAKEN_BACK_LEVEL && !hasFormerDefinition({ ...state, updates: undefined }, run)
    );
  }

  #has(id: ResourceId): boolean {
    return primitiveById(this.#config, id) !== undefined;
  }

  #successorsOf(run: RunRecord): readonly ResourceId[] {
    const id = primitiveOf(run.instance);
    const last = primitiveById(this.#before, id);
    const started = this.#state.runs.definitions.get(keyOf(run));
    // Its successors may have been renamed in their turn.
    const renamed = [id, ...(run.successors ?? [])]
      .filter((name) => !this.#has(name))
      .flatMap((name) => primitiveById(this.#before, name) ?? []);
    const own = started ?? last;
    const same = [...(own ? [own] : []), ...renamed]
      .flatMap((definition) => identityOf(definition, this.#repeated).keys)
      .flatMap((key) => this.#byKey.get(key) ?? []);
    const alike = renamed
      .flatMap((definition) => identityOf(definition).alike ?? [])
      .flatMap((agent) => this.#byAgent.get(agent) ?? []);
    return (same.length > 0 || alike.length > ALIKE_MAX ? same : alike).map((it) => it.id);
  }

  #placeOf(id: ResourceId): FormerPlace {
    const before = this.#before;
    this.#stopOrder ??= stopOrderOf(before);
    const nodes = this.#state.members.list.map(({ node }) => node);
    const names = before.rules.flatMap((rule) => (rule.kind === 'ticket' ? [rule.ticket] : []));
    return {
      shape: cloneShapeOf(before, id, nodes),
      dependents: this.#stopOrder.dependents.get(id) ?? [],
      prerequisites: this.#stopOrder.prerequisites.get(id) ?? [],
      tickets: [...new Set(names)].flatMap((ticket) => {
        const user = usersOf(before, ticket).get(id);
        return user === undefined ? [] : [{ ticket, isPromotedOnly: user.isPromotedOnly }];
      }),
    };
  }
}

/** The keys of its identity that a primitive has not had before. Resources that ran side by side are different services. */
function newKeys(
  before: ClusterConfig,
  primitive: PrimitiveConfig,
  repeated: readonly PlacedAddress[],
): readonly { readonly id: ResourceId; readonly key: string }[] {
  const { id } = primitive;
  const former = primitiveById(before, id);
  if (former !== undefined && changeOf(former, primitive) === 'none') return [];
  // Without a device it has had only one of the repeated addresses, and the log does not say which.
  const own = former?.parameters.device === undefined ? [] : repeated;
  const known = new Set(former && identityOf(former, own).keys);
  return identityOf(primitive, repeated).keys.flatMap((key) =>
    known.has(key) ? [] : [{ id, key }],
  );
}
