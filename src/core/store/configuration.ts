import { canonicalJson } from '../../base/canonical-json.ts';
import { sortedEntries } from '../../base/order.ts';
import type { Command } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { FIRST_REVISION } from '../../model/config-revision.ts';
import { nodeId } from '../../model/ids.ts';
import { RELEASE_LEVEL } from '../../model/levels.ts';
import { linkAddressText, numberLinks } from '../../model/network/member-links.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { sharedWitnessesIn, withWitnessRole } from '../../model/quorum/shared-witness.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { forgetChangedCosts } from './costs.ts';
import { disarm } from './disarming.ts';
import { record } from './event-log.ts';
import { forgetChecks, noteDisks } from './fencing.ts';
import { forgetChangedHazards } from './hazards.ts';
import { forgetChangedChecks, trustNode } from './health.ts';
import { followHostData } from './host-data.ts';
import { forgetLeftovers, recallCopies } from './instances.ts';
import { pruneData } from './local-data.ts';
import { followMaintenance } from './maintenance/ends.ts';
import { probeAfterMaintenance } from './maintenance/former-probes.ts';
import { pruneInterrupted } from './maintenance/former-restoration.ts';
import { noteKeepers } from './members.ts';
import { forgetOutdatedFailures } from './outdated-failures.ts';
import { followResources } from './resumable.ts';
import { keepRevision, noteKept } from './revisions.ts';
import { followChange } from './runs/former-runs.ts';
import { keepsRuns } from './runs/run-notes.ts';
import { entryOf } from './section-entry.ts';
import type { State } from './state.ts';
import { noteTimedEnds } from './timed-ends.ts';
import {
  carryRestarts,
  followConfiguration,
  restartInTurns,
  restartTogether,
} from './updates/update-causes.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

/** The first command of a cluster. */
export function bootstrap(state: State, command: Of<'bootstrap'>): Outcome {
  if (state.config !== undefined) return refused('exists', 'this cluster exists already');
  state.clusterId = command.clusterId;
  state.config = command.config;
  noteDisks(state, undefined);
  state.configSource = command.source;
  state.configVersion = state.index;
  state.secrets = command.secrets;
  state.level = command.level ?? 1;
  keepRevision(state, command.atMs, command.node, FIRST_REVISION);
  record(state, command.atMs, {
    kind: 'cluster-created',
    name: command.config.name,
    node: command.node,
  });
  const { watching: manager, node: by, atMs } = command;
  return manager === undefined ? applied : disarm(state, { manager, by, atMs });
}

/** Replaces the configuration if it has not changed since the version that the writer saw. */
export function configure(state: State, command: Of<'configure'>): Outcome {
  if (command.ifVersion !== state.configVersion) {
    return refused(
      'conflict',
      `the configuration is at version ${state.configVersion}, not ${command.ifVersion}`,
    );
  }
  const config = withWitnessRole(command.config, sharedWitnessesIn(state.members.values()));
  const same =
    canonicalJson(config) === canonicalJson(state.config) && command.source === state.configSource;
  if (same) {
    noteKept(state, command.kept);
    return unchanged;
  }
  const former = { ...state };
  const before = state.config;
  state.config = config;
  state.configSource = command.source;
  state.configVersion = state.index;
  keepRevision(state, command.atMs, command.by, command.what);
  noteKept(state, command.kept);
  noteTimedEnds(state, before, command.isTimed === true);
  recallCopies(state, command.atMs);
  forgetLeftovers(state);
  followConfiguration(state, former);
  if (before !== undefined && keepsRuns(state)) followChange(state, before, config);
  carryRestarts(state, former);
  forgetOutdatedFailures(state, former);
  forgetChangedChecks(state, before);
  followResources(state, before);
  forgetChangedCosts(state, before);
  forgetChangedHazards(state, before);
  if (state.level < RELEASE_LEVEL) probeAfterMaintenance(state, before);
  else followMaintenance(state, before);
  pruneInterrupted(state);
  followHostData(state, before);
  pruneData(state);
  forgetChecks(state, before);
  noteDisks(state, before);
  noteKeepers(state);
  state.wishes = state.wishes.filter(
    (wish) => resourceById(command.config, wish.resource) !== undefined,
  );
  record(state, command.atMs, {
    kind: 'configured',
    version: state.configVersion,
    by: command.by,
    text: command.what,
  });
  followLinks(state, before, command.atMs);
  state.sections.configured(entryOf(state));
  return applied;
}

/** A newer wish for a resource replaces an older one of the same kind. */
export function wish(state: State, command: Of<'wish'>): Outcome {
  const asked = command.wish;
  if (state.config === undefined || resourceById(state.config, asked.resource) === undefined) {
    return refused('not-found', `there is no resource ${asked.resource}`);
  }
  if (asked.kind === 'move') trustNode(state, asked.resource, asked.to);
  if (command.isTogether) restartTogether(state, asked.resource);
  const mayTakeTurns = asked.kind === 'restart' && !command.isTogether;
  if (!mayTakeTurns || !restartInTurns(state, asked.resource)) addWish(state, asked);
  record(state, command.atMs, {
    kind: 'asked',
    by: command.by,
    what: asked.kind,
    resource: asked.resource,
    node: asked.kind === 'move' ? asked.to : undefined,
  });
  return applied;
}

function addWish(state: State, asked: Of<'wish'>['wish']): void {
  const id = state.nextWish;
  state.nextWish += 1;
  const others = state.wishes.filter(
    (other) => other.kind !== asked.kind || other.resource !== asked.resource,
  );
  state.wishes = [
    ...others,
    asked.kind === 'move'
      ? { kind: 'move', id, resource: asked.resource, to: asked.to }
      : { kind: 'restart', id, resource: asked.resource, afterOrder: state.nextOrder - 1 },
  ];
}

export function wishDone(state: State, command: Of<'wish-done'>): Outcome {
  const done = state.wishes.find((item) => item.id === command.id);
  if (done === undefined) return unchanged;
  state.wishes = state.wishes.filter((item) => item !== done);
  record(state, command.atMs, {
    kind: 'wish-ended',
    resource: done.resource,
    fulfilled: command.fulfilled,
  });
  return applied;
}

/**
 * Addresses of a node that changed in the configuration apply from this entry on. Those that did not change do not: a
 * node that came back with other addresses has reported these itself.
 */
function followLinks(state: State, before: ClusterConfig | undefined, atMs: number): void {
  const nodes = new Map(Object.entries(state.config?.nodes ?? {}));
  for (const [name, { links }] of sortedEntries(nodes)) {
    const member = state.members.get(nodeId(name));
    if (member === undefined || links === undefined) continue;
    if (canonicalJson(links) === canonicalJson(before?.nodes[name]?.links ?? [])) continue;
    const others = [...state.members.values()].map(({ addresses }) => addresses);
    const addresses = numberLinks(links, others);
    if (canonicalJson(addresses) === canonicalJson(member.addresses)) continue;
    state.members.set(member.node, { ...member, addresses, linksAt: state.index });
    record(state, atMs, {
      kind: 'links-changed',
      node: member.node,
      links: addresses.map((address) => `${address.link}=${linkAddressText(address)}`),
    });
  }
}
