import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { ownSecret } from '../../../daemon/own-secret.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { type LinkId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { knownData } from '../../../model/local-data/known-data.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import type { Order } from '../../../model/status.ts';
import { journal } from '../../../runtime/journal.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { DirectoryOwners } from '../host/directory-owners.ts';
import type { Peers } from '../host/drbd-config.ts';
import { deviceIn, readDevices } from '../host/drbd-state.ts';
import { Flusher } from '../host/flusher.ts';
import { mountFault } from '../host/mounts.ts';
import { StaleDirectories } from '../host/stale-directories.ts';
import { kernelSignsOf, StuckRequests } from '../host/stuck-requests.ts';
import { pathsIn } from '../host/volume-files.ts';
import { VolumeHost } from '../host/volume-host.ts';
import type { Owner } from '../model/owners.ts';
import { type Look, type StepCall, volumeProtocol } from '../model/protocol.ts';
import { volumeDirectory } from '../model/storage.ts';
import { layoutOf, minorOf, otherOf, type Volume } from '../model/volume.ts';

/** Writes stay frozen until the keeper knows of it. */
const WATCH_MS = 200;
const POLL_MS = 25;
const PROMOTION_MS = 60_000;
const SECRET = 'volume-replication';

/** The volumes on this node. */
export class Volumes {
  readonly #around: PortAround;
  readonly #hosts = new Map<
    string,
    {
      readonly host: VolumeHost;
      readonly requests: StuckRequests;
      readonly owners: DirectoryOwners;
      seen?: string;
      isMounted?: boolean | undefined;
    }
  >();
  readonly #flushers = new Map<string, Flusher>();
  readonly #stale = new StaleDirectories();
  readonly #timer = setInterval(() => this.#watch(), WATCH_MS).unref();
  readonly #closing = new AbortController();

  constructor(around: PortAround) {
    this.#around = around;
  }

  async perform({ layout, step }: StepCall): Promise<void> {
    // The secret needs a moment to reach both nodes. After a failure, the first connect makes it.
    if (step.kind === 'create') await this.#secret(layout.id).catch(() => {});
    const look = await this.#hostOf(layout.id).take(layout, step);
    const owners = this.#owners(layout.id, look);
    this.#around.feed(volumeProtocol.answer({ volume: layout.id, look: { ...look, owners } }));
    const entry = this.#hosts.get(layout.id);
    if (entry !== undefined) entry.isMounted = look.isMounted;
    this.#guardStale();
  }

  #guardStale(): void {
    const { level = 1, volumes = [] } = this.#around.state().facts();
    const stale = volumes.filter(
      ({ id, nodes }) => nodes.includes(this.#around.self) && !this.#hosts.get(id)?.isMounted,
    );
    if (level < SAFE_DEFAULTS_LEVEL || this.#closing.signal.aborted) return;
    void this.#stale.guard(stale.flatMap(({ paths }) => paths));
  }

  /** Only the holder has seen the directories last, so the other node takes their ids from it. */
  #owners(id: string, { started }: Look): readonly Owner[] | undefined {
    const { self } = this.#around;
    const volume = this.#volume(id);
    if (volume === undefined || !volume.nodes.includes(self)) return undefined;
    const reported = (node: NodeId | undefined): readonly Owner[] =>
      (node && volume.copies[node]?.owners) ?? [];
    const mounted = started?.isDone && volume.holder === self ? started.paths : undefined;
    const known = reported(volume.holder ?? self);
    return this.#hosts.get(id)?.owners.named(mounted, known, reported(otherOf(volume, self)));
  }

  /** As `Port.carryOut`, for an operation of the volume itself. */
  async carryOut(
    operation: Operation,
    volume: Volume,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> {
    const fromMs = performance.now();
    const end = (await this.#prepare(operation, volume)) ?? (await perform());
    // A new agent finds a mounted volume by its first monitor.
    if (operation.action !== 'stop' && end.exitCode === ocf.ok) this.#beginFlushes(volume);
    return { ...end, durationMs: Math.round(performance.now() - fromMs) };
  }

  /** Undefined: the runner does the rest. */
  async #prepare(operation: Operation, volume: Volume): Promise<OperationResult | undefined> {
    const { action } = operation;
    if (action === 'stop') {
      await this.#hosts.get(volume.id)?.host.interrupt();
      await this.#endFlushes(volume.id);
      await this.#awaitStarts(volume);
    }
    // The keeper removes what a former holder has left.
    if (action === 'monitor' && volume.holder !== this.#around.self)
      return result('done', ocf.notRunning, 'another node has it');
    if (action !== 'start') return undefined;
    // The keeper may have unmounted it without a stop, and a watch ends with its mount.
    await this.#endFlushes(volume.id);
    return await this.#start(operation, volume.id).then(
      () => undefined,
      (error: Error) => result('done', ocf.error, error.message),
    );
  }

  /** A database syncs what it confirms, and further flushes would only slow it down. */
  #beginFlushes({ id, name, users }: Volume): void {
    const { config } = this.#around.state();
    const isSynced = users.every((user) => {
      const primitive = primitiveById(config, user);
      if (primitive === undefined) return true;
      const { writesOnHost, data } = kindOf(primitive.agent);
      return !(writesOnHost || data) || knownData(primitive)?.isDatabase;
    });
    if (isSynced || this.#flushers.has(id)) return;
    try {
      this.#flushers.set(id, new Flusher(`${volumeDirectory}/${id}`));
    } catch (error) {
      journal('warning', `agent: ${name}: closed files are not flushed: ${error}`);
    }
  }

  async #endFlushes(id: string): Promise<void> {
    const flusher = this.#flushers.get(id);
    this.#flushers.delete(id);
    await flusher?.close();
  }

  /** A service must never begin on the plain directories that lie below its mounts. */
  whyUnusable(volumes: readonly Volume[]): string | undefined {
    return volumes.flatMap((volume) => {
      const paths = volume.paths.filter((path) => volume.ordered.includes(path));
      const fault = paths.length === 0 ? undefined : mountFault(volume.id, minorOf(volume), paths);
      return fault === undefined ? [] : `its volume ${volume.name} is not ready: ${fault}`;
    })[0];
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#closing.abort();
    this.#stale.close();
    for (const id of this.#flushers.keys()) void this.#endFlushes(id);
    await Promise.all(this.#hosts.values().map(({ host }) => host.interrupt()));
  }

  async #start(operation: Operation, id: string): Promise<void> {
    const { self, state } = this.#around;
    const endsAtMs = performance.now() + PROMOTION_MS;
    for (;;) {
      const volume = this.#volume(id);
      const isOrdered = state()
        .facts()
        .orders.some((it) => it.node === self && primitiveOf(it.instance) === volume?.name);
      if (!volume?.current.includes(self) || !isOrdered)
        throw new Error('this node does not have its current data');
      const device = deviceIn(readDevices(), minorOf(volume));
      const isReady = device?.isPrimary && !device.isFrozen && !this.#hostOf(id).isBusy;
      if (volume.holder === self && isReady) {
        const signal = AbortSignal.any([
          this.#closing.signal,
          AbortSignal.timeout(operation.timeoutMs),
        ]);
        return await this.#hostOf(id).start(
          layoutOf(volume),
          pathsIn(operation.parameters.paths),
          volume.pin === self,
          signal,
        );
      }
      const { trouble, state: copy } = volume.copies[self] ?? {};
      if (performance.now() > endsAtMs)
        throw new Error(trouble ?? `its copy is ${copy ?? 'not ready'}, and was not promoted`);
      await pause(POLL_MS);
    }
  }

  /** The scheduler stops a failed volume without waiting for a service that is starting, which would find the plain directories. */
  async #awaitStarts({ users }: Volume): Promise<void> {
    const { self, state } = this.#around;
    const isStart = ({ node, action, instance }: Order): boolean =>
      node === self && action === 'start' && users.includes(primitiveOf(instance));
    const endsAtMs = performance.now() + PROMOTION_MS;
    while (state().facts().orders.some(isStart) && performance.now() < endsAtMs)
      await pause(POLL_MS);
  }

  #watch(): void {
    const text = this.#hosts.size === 0 ? '' : readDevices();
    for (const [id, entry] of this.#hosts) {
      const volume = this.#volume(id);
      if (volume === undefined) this.#forget(id);
      const seen = JSON.stringify({ ...(volume && deviceIn(text, minorOf(volume))), percent: 0 });
      if (seen !== entry.seen) this.#around.feed(volumeProtocol.answer({ volume: id }));
      entry.seen = seen;
      const isStuck =
        volume !== undefined &&
        entry.requests.isStuck(text, minorOf(volume), performance.now(), kernelSignsOf(id));
      if (isStuck && !entry.host.isStuck)
        this.#around.feed(volumeProtocol.answer({ volume: id, isStuck }));
      entry.host.isStuck = isStuck;
    }
  }

  #forget(id: string): void {
    this.#hosts.delete(id);
    void this.#endFlushes(id);
    this.#guardStale();
  }

  #volume(id: string): Volume | undefined {
    return this.#around
      .state()
      .facts()
      .volumes?.find((it) => it.id === id);
  }

  #hostOf(id: string): VolumeHost {
    const entry = this.#hosts.get(id) ?? {
      requests: new StuckRequests(),
      owners: new DirectoryOwners(),
      host: new VolumeHost({
        peers: (route) => this.#peers(id, route),
        changed: () => this.#around.feed(volumeProtocol.answer({ volume: id })),
      }),
    };
    this.#hosts.set(id, entry);
    return entry.host;
  }

  #secret(id: string): Promise<string | undefined> {
    return ownSecret(this.#around, SECRET, this.#volume(id)?.holder === this.#around.self);
  }

  async #peers(id: string, route: LinkId | undefined): Promise<Peers> {
    const { self, state } = this.#around;
    const volume = this.#volume(id);
    const [ours = [], theirs = []] = [self, volume && otherOf(volume, self)].map(
      (node) => node && state().member(node)?.addresses,
    );
    const common = ours.filter(({ link }) => theirs.some((it) => it.link === link));
    const own = common.find(({ link }) => link === route) ?? common[0];
    const other = theirs.find(({ link }) => link === own?.link);
    if (own === undefined || other === undefined)
      throw new Error('the two nodes have no path in common');
    const secret = await this.#secret(id);
    if (secret === undefined) throw new Error(`this node does not have the secret ${SECRET} yet`);
    // DRBD takes at most 63 characters, and no quote.
    return {
      own: own.host,
      other: other.host,
      secret: createHash('sha256').update(`${id} ${secret}`).digest('base64url'),
    };
  }
}
