import { mkdirSync, readdirSync } from 'node:fs';
import type { ReadyCheck } from '../../../model/health/ready-check.ts';
import { Streak } from '../../../model/health/streak.ts';
import { type InstanceId, instanceId, isExclusive } from '../../../model/ids.ts';
import { gateOf } from '../../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { Redactor } from '../../../model/security/redactor.ts';
import type { CheckAround, CheckLimits } from '../../../runtime/checks/instance-check.ts';
import {
  controllersIn,
  holdContainerScope,
  makeContainerCell,
} from '../../../runtime/gate/container-scope.ts';
import { killGroup } from '../../../runtime/gate/control-group.ts';
import type { Cell } from '../../../runtime/gate/gate.ts';
import { isAlive } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { pause, runCommand } from '../../../runtime/resources/command.ts';
import { programTrouble } from '../../../runtime/resources/program-trouble.ts';
import { commandResult, gateShut, ocf, result } from '../../../runtime/resources/result.ts';
import { servicePath } from '../../../runtime/resources/service-command.ts';
import { storedSecrets } from '../../../runtime/stored-secrets.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { isNamedNetwork, readContainer } from '../model/container.ts';
import { noControllerText } from '../model/limits.ts';
import type { ContainerRecord } from './container-files.ts';
import {
  type Definition,
  definitionOf,
  firstTryMs,
  healthProblem,
  withSecrets,
} from './definition.ts';
import {
  causeInOutput,
  type ExitPlace,
  exitText,
  KILLED_CODE,
  wasOutOfMemory,
} from './end-cause.ts';
import { isRunning, watchEnd } from './end-watch.ts';
import { Finishes } from './finishes.ts';
import { Forwarding } from './forwarding.ts';
import { ImageChecks, noImageCheckText } from './image-checks.ts';
import { KnownContainers } from './known-containers.ts';
import { explained, forwardNames, likeDocker, withWorkdir } from './like-docker.ts';
import { containerLogPath } from './log-file.ts';
import { Networks, releaseNameServer } from './networks.ts';
import {
  containerName,
  hasUnifiedGroups,
  ownGroupsText,
  podmanError,
  unifiedGroupsText,
} from './podman.ts';
import { withoutProcessLimit } from './process-limit.ts';
import { prepareRun, type RunSpec } from './run-arguments.ts';
import { imagePathsIn, keepVolumes } from './running-volumes.ts';
import { untouched, Volumes, volumeOwner } from './volumes.ts';

export interface ContainersOptions extends CheckAround {
  readonly runDirectory: string;
  /** Contains a directory for each container that podman may still know. */
  readonly recordDirectory: string;
  readonly node: string;
  readonly onExited: (instance: InstanceId, detail: string) => void;
  readonly onFinished: (instance: InstanceId) => void;
}

const pollMs = 5;
/** A container without a health check counts as started after this time. */
const settleMs = 50;
/** Share of the stop timeout that the container has to end by itself. */
const politeShare = 0.8;
/** Share of the stop timeout after which the stop answers. */
const answerShare = 0.95;

/**
 * The agent `container` (ADR 94). `podman run` starts conmon and the container inside a cell, so both end with the gate.
 * Monitors and stops need no podman. It is called again only to remove what a killed conmon has left: the mounts, the
 * network namespace and the forwarding of ports.
 */
export class Containers {
  readonly #options: ContainersOptions;
  readonly #networks = new Networks();
  readonly #forwarding = new Forwarding();
  readonly #volumes = new Volumes();
  /** The volumes of containers that an earlier release has started are being renamed. */
  readonly #kept = new Map<InstanceId, Promise<void>>();
  readonly #finishes: Finishes;
  readonly #known: KnownContainers;
  readonly #imageChecks = new ImageChecks();
  readonly #watches = new Map<InstanceId, () => void>();
  /** The instances whose end is a failure. */
  readonly #reported = new Set<InstanceId>();
  readonly #streaks = new Map<InstanceId, Streak>();

  /** Takes over the containers of an earlier run of the agent, and removes those that have ended meanwhile. */
  constructor(options: ContainersOptions) {
    this.#options = options;
    this.#finishes = new Finishes(options.runDirectory);
    this.#known = new KnownContainers(options.recordDirectory, options.gate, this.#finishes);
    mkdirSync(options.recordDirectory, { recursive: true, mode: 0o700 });
    for (const instance of readdirSync(options.recordDirectory).map(instanceId)) {
      const record = this.#known.files(instance).record();
      if (record === undefined) void this.#known.remove(instance);
      else this.#watch(instance, record);
      // The name for the volumes of a copy is only in its operations.
      if (isExclusive(instance)) void this.#keepVolumes(instance, instance);
    }
  }

  async perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const begun = performance.now();
    await this.#keepVolumes(operation.instance, volumeOwner(operation));
    const answer = this.#withImagePaths(operation, await this.#answer(operation, signal));
    const durationMs = Math.round(performance.now() - begun);
    if (answer.exitCode === ocf.ok) return { ...answer, durationMs };
    const redactor = new Redactor(storedSecrets());
    const [reason = '', stderr = ''] = [answer.reason, answer.stderr].map((text) =>
      redactor.withoutValues(text),
    );
    return { ...answer, reason, stderr, durationMs };
  }

  /** The end of this container is no longer reported. */
  unwatch(instance: InstanceId): void {
    this.#reported.delete(instance);
  }

  close(): void {
    for (const close of this.#watches.values()) close();
    this.#reported.clear();
    this.#forwarding.close();
  }

  async #answer(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const { action } = operation;
    // From the first probe on, so that no takeover waits for systemd.
    if (operation.meta.interval === '0') void holdContainerScope(this.#options.gate, operation);
    if (action === 'stop') return await this.#stop(operation, signal);
    if (action === 'monitor') {
      return this.#forwarding.judged(operation, await this.#monitor(operation, signal));
    }
    if (action !== 'start' && action !== 'validate-all') {
      return result('done', ocf.unimplemented, `the agent container has no operation ${action}`);
    }
    const definition = definitionOf(operation);
    if (typeof definition === 'string') return result('done', ocf.notConfigured, definition);
    if (action === 'validate-all') return result('done', ocf.ok, 'valid');
    return await this.#start(operation, definition, signal);
  }

  /** Once for each container that this agent has not started. */
  async #keepVolumes(instance: InstanceId, owner: string): Promise<void> {
    if (!this.#kept.has(instance)) {
      const record = this.#known.files(instance).record();
      this.#kept.set(instance, record ? keepVolumes(record, owner) : Promise.resolve());
    }
    await this.#kept.get(instance);
  }

  /** A start or a probe reports which volumes the container has from its image. */
  #withImagePaths(operation: Operation, answer: OperationResult): OperationResult {
    const { action, instance, meta, parameters } = operation;
    const isAsked = action === 'start' || (action === 'monitor' && meta.interval === '0');
    const record =
      isAsked && answer.exitCode === ocf.ok ? this.#known.files(instance).record() : undefined;
    if (record === undefined || answer.status !== 'done') return answer;
    this.#volumes.started(record);
    this.#kept.set(instance, keepVolumes(record, volumeOwner(operation)));
    const paths = imagePathsIn(record, volumeOwner(operation), readContainer(parameters).spec);
    // The mounts of a container that has ended are no longer known.
    return isRunning(record) ? { ...answer, data: { paths } } : answer;
  }

  async #start(
    operation: Operation,
    { spec: written, check }: Definition,
    signal: AbortSignal,
  ): Promise<OperationResult> {
    const { instance } = operation;
    const until = performance.now() + operation.timeoutMs;
    const sinceMs = Date.now();
    let record = this.#known.files(instance).record();
    if (record === undefined || !isRunning(record)) {
      // An earlier agent has begun this start.
      if (await this.#hasFinished(operation, record)) return this.#finishedStart(instance);
      const spec = (await this.#hostTrouble()) ?? withSecrets(written);
      if (typeof spec === 'string') return result('not-installed', ocf.notInstalled, spec);
      // podman would wait for a mount that hangs, and not name it.
      const paths = new UserPaths(operation.timeoutMs, signal);
      for (const [source = ''] of spec.volumes.map((volume) => volume.split(':'))) {
        if (source.startsWith('/')) await paths.reach(source);
      }
      const ready = await this.#volumes.prepare(operation, spec, { until, signal });
      if ('status' in ready) return ready;
      const run = await this.#runLikeDocker(operation, ready, until, signal);
      if ('status' in run) {
        if (run.exitCode !== ocf.ok) this.#networks.forget(spec.network ?? '');
        void this.#known.remove(instance);
        return run;
      }
      record = run;
    }
    this.#watch(instance, record);
    await this.#forwarding.follow(instance, record, written, this.#known.files(instance).directory);
    this.#streaks.delete(instance);
    for (let tryMs = firstTryMs(check); ; tryMs = Math.max(tryMs, 2 * (Date.now() - sinceMs))) {
      const limits = {
        timeoutMs: Math.max(1, Math.min(tryMs, until - performance.now())),
        signal,
      };
      if (check === undefined) await pause(settleMs);
      const problem = check && (await this.#healthProblem(operation, record, check, limits));
      if (!isRunning(record)) return await this.#endedEarly(operation, record, sinceMs);
      if (problem === noImageCheckText) return result('done', ocf.error, problem);
      if (problem === undefined && written.finish !== 'required') break;
      if (signal.aborted) return result('cancelled', ocf.error, 'cancelled');
      await pause(check?.kind === 'command' ? 200 : 10);
      if (performance.now() >= until) {
        const within = `within ${operation.timeoutMs / 1000} s`;
        const why = problem ? `not healthy ${within}: ${problem}` : `not finished ${within}`;
        return result('timed-out', ocf.error, why + (await this.#wrote(instance, sinceMs)));
      }
    }
    this.#reported.add(instance);
    return result('done', ocf.ok, `container ${containerName(instance)} runs`);
  }

  async #hostTrouble(): Promise<string | undefined> {
    const missing = await programTrouble('podman', { path: servicePath });
    if (!hasUnifiedGroups()) return missing ?? unifiedGroupsText;
    return missing ?? (this.#options.gate.kind === 'control-groups' ? undefined : ownGroupsText);
  }

  async #runLikeDocker(
    operation: Operation,
    written: RunSpec,
    until: number,
    signal: AbortSignal,
  ): Promise<ContainerRecord | OperationResult> {
    const adapted = await likeDocker(written);
    let run = await this.#run(operation, adapted.spec, until, signal);
    const repaired = 'status' in run ? withWorkdir(adapted.spec, run.reason) : undefined;
    if (repaired !== undefined) run = await this.#run(operation, repaired, until, signal);
    if ('status' in run) return { ...run, reason: explained(run.reason, written) };
    forwardNames(operation.instance, run.id, adapted);
    return run;
  }

  /** `podman run`, in a new cell. */
  async #run(
    operation: Operation,
    spec: RunSpec,
    until: number,
    signal: AbortSignal,
  ): Promise<ContainerRecord | OperationResult> {
    const { instance, timeoutMs } = operation;
    const { gate, launcher, node, outputDirectory, runDirectory } = this.#options;
    this.#endWatch(instance);
    await this.#known.remove(instance);
    this.#finishes.forget(instance);
    if (spec.finish !== 'never') this.#finishes.allow(operation);
    const trouble = isNamedNetwork(spec.network) && (await this.#networks.ensure(spec.network));
    if (trouble) return untouched(result('done', ocf.error, trouble));
    const cell = await makeContainerCell(gate, gateOf(operation), operation);
    if (cell === undefined) return gateShut();
    const controllers = controllersIn(cell);
    const lacking = spec.limits.find(({ controller }) => !controllers.includes(controller));
    if (lacking !== undefined) {
      cell.remove();
      return result('not-installed', ocf.notInstalled, noControllerText(lacking.controller));
    }
    const files = this.#known.files(instance);
    files.create();
    const unlimited = await withoutProcessLimit(controllers, files.directory);
    const logPath = containerLogPath(runDirectory, instance);
    const sinceMs = Date.now();
    const outcome = await runCommand({
      ...prepareRun({ instance, node, spec, files, logPath, unlimited }),
      launcher,
      cell,
      outputDirectory,
      signal,
      // A container that inherits a login id cannot run sshd or cron (ADR 40).
      isMarked: false,
      timeoutMs: Math.max(1, until - performance.now()),
    });
    releaseNameServer(gate, cell);
    const { end, stdout, stderr } = outcome;
    if (end.kind !== 'exited' || end.code !== 0) {
      const failed = commandResult(outcome, () => ocf.error, timeoutMs);
      return end.kind === 'exited'
        ? untouched({ ...failed, reason: podmanError(stderr) ?? failed.reason })
        : failed;
    }
    const id = stdout.trim().split('\n').at(-1) ?? '';
    const record = files.writeRecord(id);
    if (record === undefined) {
      return await this.#endedEarly(operation, { id, exitDirectory: '/run/libpod/exits' }, sinceMs);
    }
    return isOutside(cell, record) ? result('done', ocf.error, outsideText) : record;
  }

  async #endedEarly(
    operation: Operation,
    place: ExitPlace,
    sinceMs: number,
  ): Promise<OperationResult> {
    const { instance, parameters } = operation;
    const code = await this.#finishes.exitCode(instance, place);
    if (this.#finishes.isFinished(operation)) return this.#finishedStart(instance);
    const what = parameters.finish === 'required' ? 'has failed' : 'ended immediately';
    const wrote = await this.#wrote(instance, sinceMs);
    return result('done', ocf.error, `the container ${what}${exitText(code)}${wrote}`);
  }

  #finishedStart(instance: InstanceId): OperationResult {
    this.#options.onFinished(instance);
    return finishedResult(instance);
  }

  /** `ended`: the record of its container, which does not run. */
  async #hasFinished(operation: Operation, ended: ContainerRecord | undefined): Promise<boolean> {
    if (ended !== undefined) await this.#finishes.judge(operation.instance, ended);
    return this.#finishes.isFinished(operation);
  }

  #healthProblem(
    operation: Operation,
    record: ContainerRecord,
    check: ReadyCheck,
    limits: CheckLimits,
  ): Promise<string | undefined> {
    return this.#imageChecks.problem(operation.instance, record, check, (chosen) =>
      healthProblem(this.#options, operation, chosen, limits),
    );
  }

  async #stop({ instance, timeoutMs }: Operation, signal: AbortSignal): Promise<OperationResult> {
    const begun = performance.now();
    const hasTime = (share: number): boolean => performance.now() < begun + timeoutMs * share;
    this.#reported.delete(instance);
    this.#finishes.forget(instance);
    const record = this.#known.files(instance).record();
    let reason = 'was not running';
    if (record !== undefined && isRunning(record)) {
      reason = 'stopped';
      try {
        process.kill(record.main.pid, record.stopSignal);
      } catch {
        // It has just ended.
      }
      while (isRunning(record) && hasTime(politeShare) && !signal.aborted) await pause(pollMs);
      if (signal.aborted) return result('cancelled', ocf.error, 'cancelled');
      if (isRunning(record)) {
        reason = `stopped by SIGKILL after ${Math.round(timeoutMs * politeShare)} ms`;
        journal(
          'warning',
          `${instance}: the container has ignored signal ${record.stopSignal} and is killed; try stop-signal, or options: --init`,
        );
        killGroup(record.group);
        while (isRunning(record) && hasTime(answerShare)) await pause(pollMs);
      }
    }
    // The caller kills what is left in the cells, and the stop fails if that is impossible. A slow podman is no reason for that.
    let isRemoved = false;
    void this.#known.remove(instance).then(() => {
      isRemoved = true;
    });
    while (!isRemoved && hasTime(answerShare) && !signal.aborted) await pause(pollMs);
    return result('done', ocf.ok, reason);
  }

  async #monitor(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const { instance, meta, timeoutMs } = operation;
    const record = this.#known.files(instance).record();
    if (record === undefined || !isRunning(record)) {
      if (await this.#hasFinished(operation, record)) return finishedResult(instance);
      // A start that an earlier agent has begun may have left processes, and only a stop ends them.
      const isBegun = record === undefined && this.#known.startCells(instance).some(hasProcesses);
      if (isBegun) return result('done', ocf.error, 'its start was interrupted');
      return result('done', ocf.notRunning, 'not running');
    }
    if (!isAlive(record.conmon.pid, record.conmon.startTime)) {
      return result('done', ocf.error, 'conmon has ended, so the output of the container is lost');
    }
    this.#reported.add(instance);
    if (this.#finishes.isAllowed(instance)) this.#finishes.allow(operation);
    const runs = `container ${containerName(instance)} runs`;
    const definition = definitionOf(operation);
    if (typeof definition !== 'string') {
      void this.#forwarding.follow(
        instance,
        record,
        definition.spec,
        this.#known.files(instance).directory,
      );
    }
    const isProbe = meta.interval === '0';
    if (isProbe || typeof definition === 'string' || definition.check === undefined) {
      return result('done', ocf.ok, runs);
    }
    // A check that hangs counts for `fall` like any other, so it must end before the operation does.
    const limits = { timeoutMs: timeoutMs * politeShare, signal };
    const problem = await this.#healthProblem(operation, record, definition.check, limits);
    if (signal.aborted) return result('cancelled', ocf.error, 'cancelled');
    const streak = this.#streaks.get(instance) ?? new Streak();
    this.#streaks.set(instance, streak);
    const count = streak.add(problem === undefined);
    if (problem === undefined) return result('done', ocf.ok, `${runs} and is healthy`);
    const { fall } = definition.spec;
    if (count >= fall) return result('done', ocf.error, `the container is not healthy: ${problem}`);
    return result(
      'done',
      ocf.ok,
      `${runs}; its health check has failed ${count} of ${fall} times: ${problem}`,
    );
  }

  /** After its end the container is removed without an order, because a node without a lease gets none. */
  #watch(instance: InstanceId, record: ContainerRecord): void {
    this.#endWatch(instance);
    const onEnd = async (): Promise<void> => {
      void this.#known.remove(instance);
      if (!this.#reported.has(instance)) return;
      const memory = wasOutOfMemory(record) ? '; it was out of memory' : '';
      const code = await this.#finishes.exitCode(instance, record);
      if (code === 0 && this.#finishes.isAllowed(instance))
        return this.#options.onFinished(instance);
      // A process that was killed from outside has no last words, so its recovery does not wait for them.
      const isKilled = code === undefined || code === KILLED_CODE;
      const wrote = isKilled ? '' : await this.#wrote(instance, undefined);
      const redactor = new Redactor(storedSecrets());
      const detail = redactor.withoutValues(
        `the container ended${exitText(code)}${memory}${wrote}`,
      );
      const isCurrent = this.#watches.get(instance) === close;
      if (isCurrent && this.#reported.delete(instance)) this.#options.onExited(instance, detail);
    };
    const close = watchEnd(record, () => void onEnd());
    this.#watches.set(instance, close);
  }

  #endWatch(instance: InstanceId): void {
    this.#watches.get(instance)?.();
    this.#watches.delete(instance);
  }

  #wrote(instance: InstanceId, sinceMs: number | undefined): Promise<string> {
    return causeInOutput(this.#options.runDirectory, instance, sinceMs);
  }
}

function finishedResult(instance: InstanceId): OperationResult {
  const reason = `container ${containerName(instance)} has finished`;
  return { ...result('done', ocf.ok, reason), isFinished: true };
}

function hasProcesses(cell: Cell): boolean {
  return cell.processes().length > 0;
}

const outsideText =
  'podman has put the container into a control group where the end of the lease cannot stop it';

/** The proof that the gate holds, whatever the version and the settings of podman. */
function isOutside(cell: Cell, record: ContainerRecord): boolean {
  return !cell.processes().includes(record.main.pid) && isRunning(record);
}
