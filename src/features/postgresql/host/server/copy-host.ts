import type { Operation, OperationResult } from '../../../../model/operation.ts';
import { listText } from '../../../../model/reason-text.ts';
import { ocf, result } from '../../../../runtime/resources/result.ts';
import { WorkQueue } from '../../../../runtime/work-queue.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Look, Source, Step } from '../../model/replicas/protocol.ts';
import { ArchiveHost } from '../archive/archive-host.ts';
import type { Role } from './config-texts.ts';
import { CopySteps } from './copy-steps.ts';
import { createInstallation, findInstallation, otherServers } from './installation.ts';
import { NoteFiles } from './note-file.ts';
import { restoreCertificate } from './own-certificate.ts';
import { forgetStarts, setRestarts } from './restarts.ts';
import { Server } from './server.ts';
import { whileReleasing } from './shutdown.ts';
import { blamesData, startFailure } from './start-failure.ts';
import type { Surroundings } from './surroundings.ts';
import { comesTrue } from './waiting.ts';

/** While no server answers, pg_lsclusters is asked again after this time. */
const LIST_MS = 15_000;
const UNIT_MS = 60_000;
const QUIT_MS = 10_000;

type Perform = () => Promise<OperationResult>;

const done = (reason: string): OperationResult => result('done', ocf.ok, reason);

/**
 * The copy of one database on this host: the operations of the cluster around those of its unit, and the steps of its keeper.
 * A copy also counts as started while it has no data to run on.
 */
export class CopyHost {
  readonly #around: Surroundings;
  readonly #server: string | undefined;
  /** Steps, and the operations that change something. */
  readonly #turns = new WorkQueue();
  #found: { readonly steps: Promise<CopySteps | undefined>; readonly atMs: number } | undefined;
  #steps: CopySteps | undefined;
  /** Undefined while this host has no server. */
  archive: ArchiveHost | undefined;
  #look: Look | undefined;
  #others: { readonly names: readonly string[]; readonly atMs: number } = { names: [], atMs: 0 };
  /** The last operation on the owned copy, which names its gate. */
  #owning: Operation | undefined;

  /** `server`: as `cluster` of the resource. */
  constructor(around: Surroundings, server: string | undefined) {
    this.#around = around;
    this.#server = server;
  }

  take(step: Step): Promise<Look> {
    return this.#turns.run(async () => {
      const isUp = this.#look?.server === 'primary' || this.#look?.server === 'replica';
      const look = await this.#find(isUp ? Infinity : LIST_MS)
        .then((steps) => steps ?? (step.kind === 'copy' ? this.#createFor(step.source) : undefined))
        .then((steps) => steps?.take(step))
        .catch(
          (error: Error): Look => ({ data: 'unknown', server: 'stopped', trouble: error.message }),
        );
      this.#look = look ?? { data: 'none', server: 'stopped' };
      return {
        ...this.#look,
        trouble: this.#look.trouble ?? (isUp ? await this.#sharedUnit() : undefined),
      };
    });
  }

  async carryOut(operation: Operation, perform: Perform): Promise<OperationResult> {
    const begunMs = performance.now();
    const answer = await this.#carryOut(operation, perform).catch((error: Error) =>
      result('done', ocf.error, error.message),
    );
    return { ...answer, durationMs: Math.round(performance.now() - begunMs) };
  }

  close(): void {
    this.archive?.close();
    void this.#steps?.interrupt();
    this.#steps?.server.session.close();
  }

  async #carryOut(operation: Operation, perform: Perform): Promise<OperationResult> {
    const { action, timeoutMs } = operation;
    if (operation.exclusive) this.#owning = operation;
    if (action === 'start') return await this.#start(perform);
    const steps = await this.#find(Infinity).catch(() => undefined);
    if (
      steps === undefined &&
      action === 'monitor' &&
      this.#look?.data === 'none' &&
      this.#around.isOwned()
    )
      return done('it waits for a copy of the primary');
    if (steps === undefined) return await perform();
    if (action === 'monitor') return await this.#monitor(steps, operation, perform);
    if (action === 'promote') return await this.#awaitPromotion(steps, timeoutMs);
    if (action === 'adopt' || action === 'release')
      await setRestarts(steps.server.installation, action === 'adopt');
    if (action === 'stop' || action === 'demote') await steps.interrupt();
    if (action === 'stop') return await stopped(steps, perform);
    if (action !== 'demote') return await perform();
    await this.#turns.run(() => steps.leading.demote(timeoutMs));
    return done('it takes no more commits');
  }

  async #start(perform: Perform): Promise<OperationResult> {
    const steps = await this.#turns.run(async () => {
      // A name may have a typo, and clients must not get an empty database for that. A named server is only created as a copy.
      if ((await this.#find(LIST_MS)) === undefined && this.#server === undefined)
        await createInstallation(undefined);
      const found = await this.#find(this.#steps ? LIST_MS : 0);
      if (found === undefined || (await hasNoData(found))) return undefined;
      await this.#prepare(found);
      return found;
    });
    return steps === undefined
      ? done('it waits for a copy of the primary')
      : await started(steps, perform);
  }

  /** Data of holdfast starts as a replica, and only the keeper promotes it. Any other data starts as it is. */
  async #prepare({ server, examiner }: CopySteps): Promise<void> {
    const { installation } = server;
    await Promise.all([setRestarts(installation, true), forgetStarts(installation)]);
    const { label, isProven } = await examiner.lookAtDisk(await server.disk());
    if (label === undefined) return;
    await installation.sh(': >"$PGDATA/standby.signal"');
    await server.files.silence();
    await server.writeBase();
    await restoreCertificate(installation);
    await server.allowAccess(undefined, true);
    await server.writeRole(
      isProven ? { kind: 'sealed' } : await this.#firstRole(server, lastTerm(label.lineage)),
    );
  }

  /** A rewound server answers only after it has got more WAL of its term. */
  async #firstRole(server: Server, key: number): Promise<Role> {
    const { primary, lineage = [] } = this.#around.set() ?? {};
    if (primary === undefined || lastTerm(lineage) !== key) return { kind: 'sealed' };
    const source = { node: primary.node, key };
    return {
      kind: 'replica',
      source,
      place: await server.placeOf(source),
      slot: server.slotOf(key),
      isSlow: false,
    };
  }

  async #monitor(
    steps: CopySteps,
    { timeoutMs }: Operation,
    perform: Perform,
  ): Promise<OperationResult> {
    const { server, examiner } = steps;
    const waiting = done('its data is being replaced');
    if (this.#around.isOwned() && steps.isSwitching) return waiting;
    const answer = await perform();
    if (
      answer.status !== 'done' ||
      (answer.exitCode !== ocf.ok && answer.exitCode !== ocf.degraded)
    )
      return this.#around.isOwned() && (await hasNoData(steps)) ? waiting : answer;
    if (await server.session.hangs(timeoutMs * 0.8))
      return {
        ...answer,
        exitCode: ocf.error,
        reason: 'PostgreSQL does not answer new connections',
      };
    const live = await server.live();
    const { label, strayedAt } = await examiner.look(live).catch(() => examiner.look(undefined));
    const set = this.#around.set();
    const isPrimary = live ? live.timeline !== null : !(await server.disk()).isStandby;
    if (!isPrimary || label === undefined || (set && label.set !== set.origin?.id)) return answer;
    const newest = set?.election ? set.version : lastTerm(set?.lineage ?? []);
    if (strayedAt === undefined && lastTerm(label.lineage) < newest)
      return {
        ...answer,
        exitCode: ocf.promotedFailed,
        reason: 'it runs as a primary, but its data may be old',
      };
    return {
      ...answer,
      exitCode: answer.exitCode === ocf.ok ? ocf.promoted : ocf.degradedPromoted,
    };
  }

  /** The order has won a term, for which the keeper is promoting the server. */
  async #awaitPromotion(steps: CopySteps, timeoutMs: number): Promise<OperationResult> {
    const term = lastTerm(this.#around.set()?.lineage ?? []);
    const serves = (): boolean => steps.leading.servedTerm === term;
    const isDown = (): boolean => this.#look?.server === 'stopped' || !this.#around.isOwned();
    await comesTrue(() => serves() || isDown() || steps.trouble !== undefined, timeoutMs);
    if (serves()) return done('it is the primary');
    throw new Error(
      steps.trouble ?? `PostgreSQL was not promoted; see ${steps.server.installation.logFile}`,
    );
  }

  /** Without `cluster`, the unit of the resource is that of all servers. */
  async #sharedUnit(): Promise<string | undefined> {
    const installation = this.#steps?.server.installation;
    const atMs = performance.now();
    if (this.#server !== undefined || installation === undefined) return undefined;
    if (atMs - this.#others.atMs > LIST_MS)
      this.#others = { names: await otherServers(installation).catch(() => []), atMs };
    if (this.#others.names.length === 0) return undefined;
    return `${listText(this.#others.names)} would be stopped and paused with it, until the resource has \`cluster: ${installation.name}\``;
  }

  async #createFor({ node }: Source): Promise<CopySteps | undefined> {
    await createInstallation(this.#server, this.#around.set()?.copies[node]?.server?.port);
    const steps = await this.#find(0);
    await steps?.server.amend({ isBroken: true });
    return steps;
  }

  #find(maxAgeMs: number): Promise<CopySteps | undefined> {
    const atMs = performance.now();
    if (
      this.#found === undefined ||
      (atMs - this.#found.atMs >= maxAgeMs && !this.#steps?.isWorking)
    )
      this.#found = { steps: this.#list(), atMs };
    return this.#found.steps;
  }

  async #list(): Promise<CopySteps | undefined> {
    const { stateDirectory, resource } = this.#around;
    const files = new NoteFiles(stateDirectory);
    const notes = await files.all();
    // A second server that is created later must not make the choice ambiguous.
    const usual = this.#server ?? notes.find((it) => it.resource === resource)?.server;
    const found =
      (await findInstallation(usual)) ??
      (usual === this.#server ? undefined : await findInstallation(undefined));
    if (found !== undefined && this.#steps?.server.installation.equals(found)) return this.#steps;
    this.close();
    const unit = {
      stop: () => this.#switchUnit('stop'),
      start: () => this.#switchUnit('start'),
      resume: () => this.#switchUnit('start', true),
    };
    this.#steps =
      found &&
      new CopySteps(
        new Server(
          found,
          this.#around,
          files,
          notes.find((it) => it.server === found.name),
        ),
        unit,
      );
    this.archive = this.#steps && new ArchiveHost(this.#steps.server);
    return this.#steps;
  }

  async #switchUnit(action: 'start' | 'stop', isPrepared = false): Promise<void> {
    const steps = this.#steps;
    const owning = this.#owning;
    if (steps === undefined || !this.#around.isOwned()) return;
    if (owning === undefined) throw new Error('it waits for its first monitor');
    const perform: Perform = () =>
      this.#around.onUnit({ ...owning, action, timeoutMs: UNIT_MS, isUnitLimited: true });
    if (action === 'start' && !isPrepared) await this.#prepare(steps);
    const { exitCode, reason } = await (action === 'start' ? started : stopped)(steps, perform);
    if (exitCode !== ocf.ok) throw new Error(reason);
  }
}

async function hasNoData({ isSwitching, server }: CopySteps): Promise<boolean> {
  return isSwitching || server.note.isBroken === true || !(await server.disk()).hasFiles;
}

/** Data that does not start after its repair is copied again, if PostgreSQL says that the data is the cause. */
async function started({ server }: CopySteps, perform: Perform): Promise<OperationResult> {
  const answer = await perform();
  if (answer.status !== 'done' || answer.exitCode === ocf.ok) return answer;
  const { label, isProven } = server.noteFor((await server.disk()).identity);
  const failure = await startFailure(server.installation);
  if (label !== undefined && !isProven && blamesData(failure))
    await server.amend({ isBroken: true });
  return { ...answer, reason: failure ?? answer.reason };
}

/** A postmaster can hang if its shutdown meets the failure of its start, and the unit would wait for an hour. A replica loses nothing by a quit. */
async function stopped({ server }: CopySteps, perform: Perform): Promise<OperationResult> {
  if ((await server.live()) !== undefined)
    return await whileReleasing(server.installation, (await server.disk()).pid, perform);
  const quit = async (): Promise<void> => {
    if ((await server.disk()).isStandby) await server.signal('QUIT');
  };
  const timer = setInterval(() => void quit().catch(() => {}), QUIT_MS);
  return await perform().finally(() => clearInterval(timer));
}
