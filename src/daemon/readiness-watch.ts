import { sortedTexts } from '../base/order.ts';
import type { NodeInput } from '../core/node/node-io.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { ClusterConfig } from '../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { fullUnitOf } from '../model/kinds/kinds.ts';
import { type Lack, type Listening, listeningIn } from '../model/readiness/lacks.ts';
import type { Need } from '../model/readiness/needs.ts';
import { needsOn, pauseScale } from '../model/readiness/node-needs.ts';
import { isHeld } from '../model/resources/by-hand.ts';
import { onFailOf } from '../model/resources/on-fail.ts';
import { allPrimitives, primitiveById } from '../model/resources/resources.ts';
import type { Device } from '../runtime/gate/devices.ts';
import { journal } from '../runtime/journal.ts';
import { findLacks } from '../runtime/readiness/find-lacks.ts';
import { HostListeners, type Listener, portOf } from '../runtime/readiness/listeners.ts';

export interface ReadinessWatchOptions {
  readonly self: NodeId;
  readonly state: () => ClusterState;
  readonly devices: () => Promise<readonly Device[]>;
  readonly feed: (input: NodeInput) => void;
}

/** Between two looks while something is lacking or the cluster changes. */
const SOON_MS = 5000;
/** Between two looks while all is quiet. */
const IDLE_MS = 20_000;
/** A program opens its ports some time after its start. */
const SETTLE_MS = 12_000;
/** Ports from here on are usually chosen by the kernel, another one with each start. */
const EPHEMERAL_PORT = 32_768;

/** Finds out now and then which resources could not start on this host (ADR 66). */
export class ReadinessWatch {
  readonly #options: ReadinessWatchOptions;
  /** Kept after a resource has stopped or its node was lost: that is when its ports are needed here. */
  readonly #listening = new Map<ResourceId, Listening>();
  readonly #listeners = new HostListeners();
  #changedAtMs = 0;
  #lacks: readonly Lack[] = [];
  #last = { atMs: Number.NEGATIVE_INFINITY, index: 0, configVersion: 0, scale: 1 };
  #isLooking = false;

  constructor(options: ReadinessWatchOptions) {
    this.#options = options;
  }

  /** Looks at the host if that is due. */
  look(): void {
    const { config, index, configVersion } = this.#options.state();
    if (config === undefined || this.#isLooking) return;
    const last = this.#last;
    const atMs = performance.now();
    if (index !== last.index) this.#changedAtMs = atMs;
    const isQuiet = atMs - this.#changedAtMs > SETTLE_MS && this.#lacks.length === 0;
    const isDue = atMs - last.atMs >= last.scale * (isQuiet ? IDLE_MS : SOON_MS);
    if (!isDue && (configVersion === last.configVersion || last.scale > 1)) return;
    const scale = pauseScale(config);
    this.#last = { atMs, index, configVersion, scale };
    this.#isLooking = true;
    this.#examine(config)
      .catch((error: unknown) =>
        journal('warning', `agent: the host could not be examined: ${error}`),
      )
      .finally(() => {
        this.#isLooking = false;
      });
  }

  async #examine(config: ClusterConfig): Promise<void> {
    const { self, state, feed } = this.#options;
    const { instances } = state().facts();
    const here = instances.filter(({ node, role }) => node === self && role !== 'stopped');
    const running = new Set(here.map(({ instance }) => primitiveOf(instance)));
    const all = this.#needs(config);
    // A unit that was stopped by hand may have been masked too.
    const held = new Set(here.filter(isHeld).map(({ instance }) => primitiveOf(instance)));
    const needs = all.filter(
      ({ resource, kind }) => !running.has(resource) || (kind === 'unit' && held.has(resource)),
    );
    const hasPorts = all.some(({ kind }) => kind !== 'address');
    const hasDevices = needs.some(({ kind }) => kind === 'address' || kind === 'device');
    const listeners = hasPorts ? await this.#listeners.look() : undefined;
    const devices = hasDevices ? await this.#options.devices().catch(() => undefined) : undefined;
    const before = this.#lacks;
    this.#lacks = await findLacks(needs, { devices, listeners });
    feed({
      kind: 'readiness',
      lacks: this.#lacks,
      listening: listeningOf(config, running, listeners ?? []),
    });
    this.#retryRepaired(config, before, needs);
  }

  #needs(config: ClusterConfig): readonly Need[] {
    const { self: node } = this.#options;
    const state = this.#options.state();
    for (const item of state.members().flatMap(({ attributes }) => listeningIn(attributes))) {
      this.#listening.set(item.resource, item);
    }
    for (const resource of this.#listening.keys()) {
      if (primitiveById(config, resource) === undefined) this.#listening.delete(resource);
    }
    const attributes = { ...state.kept(node), ...state.member(node)?.attributes };
    return needsOn(config, {
      node,
      attributes,
      listening: [...this.#listening.values()],
      wallMs: Date.now(),
    });
  }

  /** Starts that failed here no longer count once their cause is gone, unless `on-fail` leaves them to a person. */
  #retryRepaired(config: ClusterConfig, before: readonly Lack[], needs: readonly Need[]): void {
    const { self, state, feed } = this.#options;
    const examined = new Set(needs.map(({ resource }) => resource));
    const lacking = new Set(this.#lacks.flatMap(({ resources }) => resources));
    const repaired = before
      .flatMap(({ resources }) => resources)
      .filter((id) => examined.has(id) && !lacking.has(id));
    const here = state()
      .facts()
      .failures.filter(({ node }) => node === self);
    const byResource = Map.groupBy(here, ({ instance }) => primitiveOf(instance));
    for (const failures of repaired.map((resource) => byResource.get(resource) ?? [])) {
      const [first] = failures;
      const isPlain = failures.every(
        (failure) =>
          failure.action === 'start' && (onFailOf(config, failure) ?? 'restart') === 'restart',
      );
      if (first !== undefined && isPlain) feed({ kind: 'possible', instance: first.instance });
    }
  }
}

/** The ports of the resources that run here. */
function listeningOf(
  config: ClusterConfig,
  running: ReadonlySet<ResourceId>,
  listeners: readonly Listener[],
): readonly Listening[] {
  const lasting = listeners.filter(({ address }) => portOf(address) < EPHEMERAL_PORT);
  const byHolder = Map.groupBy(lasting, ({ holder }) => holder);
  return allPrimitives(config).flatMap(({ id: resource, agent }) => {
    const own = running.has(resource) ? byHolder.get(fullUnitOf(agent) ?? resource) : undefined;
    return own === undefined
      ? []
      : [{ resource, addresses: sortedTexts(new Set(own.map(({ address }) => address))) }];
  });
}
