import { setTimeout as pause } from 'node:timers/promises';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { HOST_NEEDS_LEVEL } from '../../model/levels.ts';
import type { Operation } from '../../model/operation.ts';
import type { UnmetNeed } from '../../model/readiness/host-needs.ts';
import { type NodeFacts, pauseScale } from '../../model/readiness/node-needs.ts';
import { journal } from '../../runtime/journal.ts';
import { WorkQueue } from '../../runtime/work-queue.ts';
import { HostKeeper } from './host/host-keeper.ts';
import { type Declared, declaredOn } from './model/declared-needs.ts';
import { needsProtocol } from './model.ts';
import { lostSinceStart } from './port/lost-since-start.ts';
import { unmetProtections } from './port/protections.ts';
import { strayAddresses } from './port/stray-addresses.ts';

export const featurePort: FeaturePort = { open: (around) => new NeedsWatch(around) };

/** Between two looks at the needs of features. */
const NEEDS_MS = 5000;
/** Between two looks at the files of the resources that run. */
const FILES_MS = 15_000;
/** An operation waits at most this long for the first look. */
const FIRST_LOOK_MS = 1000;

/** Decides when this node compares its host with the declared needs, and reports the result. */
class NeedsWatch implements Port {
  readonly #around: PortAround;
  readonly #keeper: HostKeeper;
  #declared: ReadonlyMap<ResourceId, Declared> = new Map();
  #configVersion: number | undefined;
  #scale = 1;
  /** The parameters of each resource at the last look that has ended. */
  #examined: ReadonlyMap<ResourceId, string> = new Map();
  #lost: readonly UnmetNeed[] = [];
  #reported: string | undefined;
  readonly #dueMs = { needs: 0, files: 0 };
  /** Resolves after a look that begins later than this call. */
  readonly #lookAgain = new WorkQueue().shared(() =>
    this.#examine().catch((error: unknown) =>
      journal('warning', `agent: the needs of the host could not be examined: ${error}`),
    ),
  );

  constructor(around: PortAround) {
    this.#around = around;
    this.#keeper = new HostKeeper({
      stateDirectory: around.directories.state,
      devices: () => around.resources.devices(),
      onChange: () => void this.#lookAgain(),
    });
  }

  look(): void {
    const isChanged = this.#around.state().configVersion !== this.#configVersion;
    if (performance.now() >= this.#dueMs.needs || (isChanged && this.#scale === 1))
      void this.#lookAgain();
  }

  /**
   * The first probe waits for a look, so that the leader has the finding before it places the resource. A failover waits for
   * nothing, because every node is prepared in advance.
   */
  prepare({ action, instance }: Operation): Promise<void> | undefined {
    const { config, configVersion } = this.#around.state();
    if (config === undefined || (action !== 'start' && action !== 'monitor')) return undefined;
    if (configVersion !== this.#configVersion) this.#declare(config);
    const resource = primitiveOf(instance);
    const declared = this.#declared.get(resource);
    if (declared === undefined || this.#examined.get(resource) === keyOf(declared))
      return undefined;
    return Promise.race([this.#lookAgain(), pause(FIRST_LOOK_MS, undefined, { ref: false })]);
  }

  finished({ action, instance }: Operation): void {
    if (action === 'start' && this.#declared.has(primitiveOf(instance))) this.#dueMs.needs = 0;
  }

  close(): void {
    this.#keeper.close();
  }

  async #examine(): Promise<void> {
    const state = this.#around.state();
    const { config, configVersion, disarmed, level } = state;
    if (config === undefined) return;
    const nowMs = performance.now();
    const areFilesDue = nowMs >= this.#dueMs.files || this.#lost.length > 0;
    // Attributes and dates also decide which resources may run here.
    if (areFilesDue || configVersion !== this.#configVersion) this.#declare(config);
    this.#dueMs.needs = nowMs + this.#scale * NEEDS_MS;
    const declared = [...this.#declared.values()];
    const rights = {
      isArmed: disarmed === undefined,
      isWatching: disarmed?.manager !== undefined,
      bindsZones: level >= HOST_NEEDS_LEVEL,
    };
    const kept = await this.#keeper.keep(declared, rights).finally(() => {
      this.#examined = new Map(declared.map((it) => [it.primitive.id, keyOf(it)]));
    });
    const { self, resources } = this.#around;
    const strays = await strayAddresses(state, self, () => resources.devices());
    const unmet = [...unmetProtections(this.#around, config, this.#facts()), ...kept, ...strays];
    this.#report([...unmet, ...this.#lost]);
    if (!areFilesDue) return;
    this.#dueMs.files = nowMs + this.#scale * FILES_MS;
    this.#lost = await lostSinceStart(state, this.#facts());
    this.#report([...unmet, ...this.#lost]);
  }

  #declare(config: ClusterConfig): void {
    this.#configVersion = this.#around.state().configVersion;
    this.#scale = pauseScale(config);
    this.#declared = new Map(declaredOn(config, this.#facts()).map((it) => [it.primitive.id, it]));
  }

  #facts(): NodeFacts {
    const { self: node } = this.#around;
    const state = this.#around.state();
    const attributes = { ...state.kept(node), ...state.member(node)?.attributes };
    return { node, attributes, listening: [], wallMs: Date.now() };
  }

  #report(unmet: readonly UnmetNeed[]): void {
    const text = JSON.stringify(unmet);
    if (text === this.#reported) return;
    this.#reported = text;
    this.#around.feed(needsProtocol.answer({ unmet }));
  }
}

function keyOf({ primitive }: Declared): string {
  return JSON.stringify(primitive.parameters);
}
