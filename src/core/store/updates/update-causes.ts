/** What begins an update or gives it another aim: a new configuration, a requested restart, a new secret, a cleanup. */

import { canonicalJson } from '../../../base/canonical-json.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  CARRIED_UPDATES_LEVEL,
  PREPARATION_LEVEL,
  RENAMED_MEMBER_LEVEL,
  STARTING_SECRET_LEVEL,
  UPDATE_LEVEL,
  WARM_ADDRESS_LEVEL,
} from '../../../model/levels.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitiveById, resourceContains } from '../../../model/resources/resources.ts';
import { addressesOf, isWarm } from '../../../model/resources/warm-standby.ts';
import type { RunRecord } from '../../../model/runs/run-record.ts';
import { isIntact } from '../../../model/status.ts';
import { type UpdateRule, updateRules } from '../../../model/updates/update-rules.ts';
import type { UpdateRestart } from '../../../model/updates/update-status.ts';
import { awaitingAdoption } from '../adoption-verdicts.ts';
import { changeOf, definitionOn } from '../definition-on.ts';
import { instanceKey, keyOf } from '../instance-key.ts';
import { outlastsChanges } from '../outdated-failures.ts';
import { keepsRuns } from '../runs/run-notes.ts';
import type { State } from '../state.ts';
import { unprepared } from './preparations.ts';
import {
  type Definition,
  putUpdate,
  removeUpdate,
  type StoredUpdate,
  updateFor,
} from './stored-update.ts';

/** Each update costs entries of the log and time in each decision, so a change of more single resources restarts them directly. */
const SINGLES_MAX = 100;

/** The configuration has changed; `before` is the state with the former one. */
export function followConfiguration(state: State, before: State): void {
  const rules = rulesOf(state);
  if (state.level >= CARRIED_UPDATES_LEVEL) followNames(state, before);
  for (const { resource } of state.updates ?? []) {
    const rule = rules.get(resource);
    const losesTurns = rule?.hasTurns === false && rulesOf(before).get(resource)?.hasTurns;
    if (rule === undefined || losesTurns) removeUpdate(state, resource);
  }
  if (rules.size === 0) return;
  const working = workingInstances(state);
  const changed: UpdateRule[] = [];
  for (const rule of rules.values()) {
    // If the change makes a clone of a single resource, or the reverse, the former instances stop anyway.
    const own = rule.primitives
      .flatMap(({ id }) => working.get(id) ?? [])
      .filter(({ instance }) => (String(instance) === primitiveOf(instance)) === rule.isSingle);
    const update = updateFor(state, rule.resource);
    if (update === undefined) {
      if (own.some((status) => hasChanged(state, status))) changed.push(rule);
    } else if (own.length > 0 && isOnlyRenamed(state, before, rule, update)) {
      putUpdate(state, withNewNames(rule, update));
    } else if (!isSame(update.definitions[update.revision], definitionsOf(rule.primitives))) {
      // No copy works, so there is nothing to protect, and the change may be the repair.
      if (own.length === 0) removeUpdate(state, rule.resource);
      else putUpdate(state, aimedAt(state, rule, update));
    } else if (update.halt !== undefined && hasOtherLimits(rule, state.config, before.config)) {
      putUpdate(state, triedAgain(state, update));
    } else if (update.isReleased && rule.hasTurns) {
      putUpdate(state, { ...update, isReleased: undefined });
    } else if (isLacking(update)) {
      // The change may have corrected the test of its files.
      if (!isSame(filesOf(rule), filesOf(rulesOf(before).get(rule.resource))))
        putUpdate(state, unprepared(state, update));
    }
  }
  const inTurns = changed.filter(({ hasTurns }) => hasTurns);
  for (const rule of changed.length - inTurns.length > SINGLES_MAX ? inTurns : changed) {
    putUpdate(state, aimedAt(state, rule, firstUpdate(before, rule)));
  }
}

/** The copies of a clone or a group that gets another name keep running, so their update continues under that name. */
function followNames(state: State, before: State): void {
  const rules = rulesOf(state);
  const formerRules = rulesOf(before);
  for (const update of state.updates ?? []) {
    const former = formerRules.get(update.resource);
    if (former === undefined || rules.has(update.resource)) continue;
    const heir = update.primitives
      .flatMap((id) => ruleFor(state, id) ?? [])
      .find(({ resource }) => !formerRules.has(resource) && !updateFor(state, resource));
    if (heir?.isSingle !== former.isSingle || heir.hasTurns !== former.hasTurns) continue;
    removeUpdate(state, update.resource);
    putUpdate(state, { ...update, resource: heir.resource });
  }
}

/** Whether the members of an update that has halted have other names, and nothing else has changed that could repair it. */
function isOnlyRenamed(
  state: State,
  before: State,
  rule: UpdateRule,
  update: StoredUpdate,
): boolean {
  if (update.halt === undefined || state.level < RENAMED_MEMBER_LEVEL) return false;
  const failed = update.definitions[update.revision] ?? [];
  const wanted = definitionsOf(rule.primitives);
  const unnamed = (all: readonly Definition[]): unknown => all.map(({ id: _, ...rest }) => rest);
  const names = wanted.map(({ id }) => id);
  const formerNames = failed.map(({ id }) => id);
  return (
    !isSame(names, formerNames) &&
    isSame(unnamed(failed), unnamed(wanted)) &&
    isSame(limitsOf(names, state.config), limitsOf(formerNames, before.config))
  );
}

function withNewNames({ primitives }: UpdateRule, update: StoredUpdate): StoredUpdate {
  return {
    ...update,
    primitives: primitives.map(({ id }) => id),
    definitions: { ...update.definitions, [update.revision]: definitionsOf(primitives) },
  };
}

/** A restart is owed by primitives. It outlasts a change that ends their update, or moves them to another resource. */
export function carryRestarts(state: State, before: State): void {
  if (state.level < CARRIED_UPDATES_LEVEL) return;
  for (const restart of (before.updates ?? []).flatMap(({ restarts }) => restarts)) {
    for (const [rule, owed] of Map.groupBy(restart.primitives, (id) => ruleFor(state, id))) {
      if (rule === undefined || (restart.kind === 'secret' && !rule.followsSecrets)) continue;
      const { restarts = [] } = updateFor(state, rule.resource) ?? {};
      const known = restarts.find((it) => nameOf(it) === nameOf(restart))?.primitives ?? [];
      const lost = owed.filter((id) => !known.includes(id));
      if (lost.length > 0) addRestart(state, rule, { ...restart, primitives: [...known, ...lost] });
    }
  }
}

/** Returns false if the resource restarts immediately, as a whole. */
export function restartInTurns(state: State, resource: ResourceId): boolean {
  const rule = ruleFor(state, resource);
  const { config } = state;
  if (rule === undefined || config === undefined) return false;
  if (rule.isSingle && !preparesRestart(state, rule)) return false;
  const primitives = rule.primitives
    .map(({ id }) => id)
    .filter((id) => resourceContains(config, resource, id));
  const afterOrder = state.nextOrder - 1;
  return addRestart(state, rule, { kind: 'asked', resource, primitives, afterOrder });
}

/** Whether a start with the same definition depends on something that can be done or tested beforehand. */
function preparesRestart({ level }: State, { primitives }: UpdateRule): boolean {
  return (
    level >= PREPARATION_LEVEL &&
    primitives.some(
      ({ agent, parameters, meta }) =>
        meta.files?.test !== undefined || kindOf(agent).downloads?.(parameters),
    )
  );
}

/** All copies restart now. They get the new definition, unless it has failed. */
export function restartTogether(state: State, resource: ResourceId): void {
  const rule = ruleFor(state, resource);
  const update = rule && updateFor(state, rule.resource);
  if (update === undefined) return;
  if (update.halt === undefined || !update.isNew) removeUpdate(state, update.resource);
}

/** A secret that these primitives use has a new value, which no node has yet. */
export function followSecret(state: State, secret: string, users: readonly ResourceId[]): void {
  for (const rule of rulesOf(state).values()) {
    const primitives = rule.primitives.map(({ id }) => id).filter((id) => users.includes(id));
    if (rule.followsSecrets)
      addRestart(state, rule, { kind: 'secret', secret, primitives, afterOrders: {} });
  }
}

/** Instances that the node starts from now on get the new value of the secret. */
export function noteSecretHeld(state: State, secret: string, node: NodeId): void {
  for (const update of state.updates ?? []) {
    const restarts = update.restarts.map((it) =>
      it.kind === 'secret' && it.secret === secret && it.afterOrders[node] === undefined
        ? { ...it, afterOrders: { ...it.afterOrders, [node]: state.nextOrder - 1 } }
        : it,
    );
    const held = restarts.find((it, at) => it !== update.restarts[at]);
    if (held === undefined) continue;
    putUpdate(state, { ...update, restarts });
    if (state.level >= PREPARATION_LEVEL) retryCopies(state, held.primitives, node);
  }
}

/** The new value of a secret may be the repair of a copy that has failed, and the last working one waits for that. */
function retryCopies(state: State, primitives: readonly ResourceId[], node: NodeId): void {
  const { config } = state;
  state.failures = state.failures.filter((failure) => {
    const isOwn = failure.node === node && primitives.includes(primitiveOf(failure.instance));
    return !isOwn || config === undefined || outlastsChanges(config, failure);
  });
}

/** A cleanup that names the resource. Returns whether it had an update that has halted, or that a node could not prepare. */
export function tryUpdateAgain(state: State, resource: ResourceId | undefined): boolean {
  const rule = resource && ruleFor(state, resource);
  const update = rule && updateFor(state, rule.resource);
  if (update === undefined || (update.halt === undefined && !isLacking(update))) return false;
  const asked = { ...update, sinceMs: state.lastMs };
  putUpdate(state, update.halt ? triedAgain(state, update) : unprepared(state, asked));
  return true;
}

export function isLacking({ preparation }: StoredUpdate): boolean {
  return preparation?.reports.some(({ lack }) => lack !== undefined) === true;
}

function filesOf(rule: UpdateRule | undefined): unknown {
  return rule?.primitives.map(({ meta }) => meta.files);
}

function rulesOf(state: State): ReadonlyMap<ResourceId, UpdateRule> {
  const { config, level } = state;
  if (config === undefined || level < UPDATE_LEVEL) return new Map();
  // Nodes below `RUNS_LEVEL` know no rules during a take-over, and all nodes must reach the same state.
  if (!keepsRuns(state) && awaitingAdoption(state).size > 0) return new Map();
  const rules = updateRules(config);
  if (level >= WARM_ADDRESS_LEVEL) return rules;
  const isKnown = ({ hasTurns, isOfAddresses }: UpdateRule): boolean =>
    hasTurns || (level >= PREPARATION_LEVEL && !isOfAddresses);
  return new Map([...rules].filter(([, rule]) => isKnown(rule)));
}

function ruleFor(state: State, resource: ResourceId): UpdateRule | undefined {
  const top = chainTo(state.config?.resources ?? [], resource).at(-1);
  if (top === undefined) return undefined;
  const rules = rulesOf(state);
  const addresses = isWarm(top) ? addressesOf(top).map(({ id }) => id) : [];
  const [first = top.id] = addresses.includes(resource) ? addresses : [];
  return rules.get(first) ?? rules.get(top.id);
}

type Place = Pick<RunRecord, 'instance' | 'node'>;

/** A released instance also works while its node is away. */
function workingInstances(state: State): Map<ResourceId, Place[]> {
  const { instances, members, runs } = state;
  const isJoined = ({ node }: Place): boolean => members.get(node)?.presence === 'joined';
  const working: Place[] = [
    ...[...instances.values()].filter((status) => isIntact(status) && isJoined(status)),
    ...startingCopies(state).filter(isJoined),
    ...runs.list.filter((run) => run.custody === 'released' && (run.isUnprobed || !isJoined(run))),
  ];
  return Map.groupBy(working, ({ instance }) => primitiveOf(instance));
}

/** Copies that are about to work, as after a power cut. A change in that moment must not restart them together. */
function startingCopies({ level, orders, failures }: State): readonly Place[] {
  if (level < PREPARATION_LEVEL) return [];
  const failed = new Set(failures.map(keyOf));
  return [...orders.values()].filter(
    (order) =>
      order.action === 'start' &&
      String(order.instance) !== primitiveOf(order.instance) &&
      !failed.has(keyOf(order)),
  );
}

function hasChanged(state: State, { instance, node }: Place): boolean {
  const running = state.runs.definitions.get(instanceKey(instance, node));
  const wanted = definitionOn(state, instance, node);
  return running !== undefined && wanted !== undefined && changeOf(running, wanted) !== 'none';
}

/** A longer time, or a corrected check, may be all that the new definition has lacked. */
function hasOtherLimits(
  { primitives }: UpdateRule,
  ...configs: readonly (ClusterConfig | undefined)[]
): boolean {
  const ids = primitives.map(({ id }) => id);
  const [now, before] = configs.map((config) => limitsOf(ids, config));
  return !isSame(now, before);
}

function limitsOf(ids: readonly ResourceId[], config: ClusterConfig | undefined): unknown {
  return ids.map((id) => [
    primitiveById(config, id)?.operations,
    chainTo(config?.resources ?? [], id).map(({ meta }) => [
      meta.update?.timeoutMs,
      meta.health,
      meta.fit,
    ]),
  ]);
}

function addRestart(state: State, rule: UpdateRule, restart: UpdateRestart): boolean {
  const working = workingInstances(state);
  if (!restart.primitives.some((id) => working.has(id)) && !meetsStart(state, restart))
    return false;
  const update = updateFor(state, rule.resource) ?? firstUpdate(state, rule);
  const others = update.restarts.filter((it) => nameOf(it) !== nameOf(restart));
  // A definition that has failed is not tried again: the copies restart with those that they have.
  const halt =
    update.isNew && update.halt
      ? { ...update.halt, isPaused: false, laterText: undefined }
      : undefined;
  putUpdate(state, { ...triedAgain(state, update), restarts: [...others, restart], halt });
  return true;
}

/** A start that is under way may have read the former value of a secret, whether or not the instance has worked before. */
function meetsStart({ level, orders }: State, { kind, primitives }: UpdateRestart): boolean {
  if (kind !== 'secret' || level < STARTING_SECRET_LEVEL) return false;
  return [...orders.values()].some(
    ({ action, instance }) => action === 'start' && primitives.includes(primitiveOf(instance)),
  );
}

function nameOf(restart: UpdateRestart): string {
  return restart.kind === 'asked' ? restart.resource : `secret ${restart.secret}`;
}

/** An update that changes nothing yet. */
function firstUpdate(state: State, rule: UpdateRule): StoredUpdate {
  const { resource, primitives } = rule;
  const { configVersion: revision, config } = state;
  const present = primitives.flatMap(({ id }) => primitiveById(config, id) ?? []);
  return {
    resource,
    primitives: primitives.map(({ id }) => id),
    index: state.index,
    sinceMs: state.lastMs,
    revision,
    former: revision,
    isNew: false,
    revisions: {},
    definitions: { [revision]: definitionsOf(present) },
    restarts: [],
    checked: checkedIn(state, rule),
    turns: [],
    passed: [],
    skipped: [],
    ...(state.level >= PREPARATION_LEVEL && { starts: [] }),
  };
}

/** A check that has never passed from the node of a copy may be wrong, and must not halt a change. */
function checkedIn({ health = [] }: State, rule: UpdateRule): readonly ResourceId[] {
  return health
    .filter(({ passed }) => passed.includes('own') || (rule.isSingle && passed.includes('owner')))
    .map(({ server }) => server)
    .filter((server) => rule.primitives.some(({ id }) => id === server));
}

/** The update with the present configuration as its aim. Each copy keeps its revision until its turn. */
function aimedAt(state: State, { primitives }: UpdateRule, update: StoredUpdate): StoredUpdate {
  const wanted = definitionsOf(primitives);
  return {
    ...triedAgain(state, update),
    primitives: primitives.map(({ id }) => id),
    revision: state.configVersion,
    isNew: !isSame(update.definitions[update.former], wanted),
    definitions: { ...update.definitions, [state.configVersion]: wanted },
  };
}

function triedAgain(
  state: State,
  { halt: _, isReleased: __, ...update }: StoredUpdate,
): StoredUpdate {
  const { lastMs } = state;
  const turns = update.turns.map((turn) => ({ ...turn, sinceMs: lastMs }));
  return unprepared(state, { ...update, turns, sinceMs: lastMs, passed: [], skipped: [] });
}

function definitionsOf(primitives: readonly PrimitiveConfig[]): readonly Definition[] {
  return primitives.map(({ id, agent, parameters, variants }) => ({
    id,
    agent,
    parameters,
    ...(variants && { variants }),
  }));
}

function isSame(a: unknown, b: unknown): boolean {
  return canonicalJson([a]) === canonicalJson([b]);
}
