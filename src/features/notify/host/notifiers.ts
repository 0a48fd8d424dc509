import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { gateOf } from '../../../model/lease/gate-number.ts';
import { NOTIFY_RELOAD_LEVEL } from '../../../model/levels.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { runCommand } from '../../../runtime/resources/command.ts';
import { commandResult, leaseEnded, ocf, result } from '../../../runtime/resources/result.ts';
import type { Runner, RunnerAround } from '../../../runtime/resources/runner.ts';
import {
  lookUpUser,
  servicePath,
  userVariables,
} from '../../../runtime/resources/service-command.ts';
import { readNotifyParameters, scriptNames, scriptsOf } from '../model/parameters.ts';
import { type State, states } from '../model/states.ts';
import { NodeWatch } from './node-watch.ts';
import { Notifier } from './notifier.ts';
import { type Owners, ownersOf } from './owners.ts';

/** The longest time of a timer. keepalived never ends a script either. */
const FOREVER_MS = 2 ** 31 - 1;
/** Share of the stop timeout that the scripts for STOP have together. */
const STOP_SHARE = 0.6;

/** After a look at the network devices has failed. */
const RETRY_MS = 1000;

interface Followed {
  /** The start or the last reload, which has the scripts. */
  operation: Operation;
  readonly notifier: Notifier;
  readonly unfollow: () => void;
}

/**
 * The kind `notify`. A started instance has a file with its state, from which the next run of the agent continues at its first
 * monitor. Scripts run in cells of the instance, so the programs that they leave running end with its stop.
 */
export class Notifiers implements Runner {
  readonly #around: RunnerAround;
  readonly #directory: string;
  /** While this file exists no script runs, because another manager runs them. The next start removes it. */
  readonly #quietFile: string;
  readonly #watch: NodeWatch;
  readonly #owners: Owners;
  readonly #followed = new Map<InstanceId, Followed>();
  /** Instances whose address another manager had on this node at the last probe. */
  readonly #inherited = new Set<InstanceId>();
  /** Why a script of the present state has failed. */
  readonly #troubles = new Map<InstanceId, string>();

  constructor(around: RunnerAround) {
    this.#around = around;
    this.#directory = join(around.runDirectory, 'notify');
    this.#quietFile = join(around.runDirectory, 'notify-quiet');
    this.#watch = new NodeWatch(around);
    this.#owners = ownersOf(around.gate);
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
  }

  async perform(operation: Operation): Promise<OperationResult> {
    switch (operation.action) {
      case 'start':
        return withReloadable(operation, await this.#start(operation));
      case 'reload':
        return withReloadable(operation, this.#reload(operation));
      case 'monitor':
        return withReloadable(operation, await this.#monitor(operation));
      case 'stop':
        return await this.#stop(operation);
      case 'validate-all':
        return result('done', ocf.ok, 'valid');
      default:
        return result('done', ocf.unimplemented, `notify has no operation ${operation.action}`);
    }
  }

  close(): void {
    for (const instance of this.#followed.keys()) void this.#unfollow(instance);
  }

  async #start(operation: Operation): Promise<OperationResult> {
    const { instance, parameters } = operation;
    const runAs = parameters.user === undefined ? undefined : await lookUpUser(parameters.user);
    if (typeof runAs === 'string') return result('done', ocf.notConfigured, runAs);
    rmSync(this.#quietFile, { force: true });
    if (!this.#isStarted(instance)) {
      // The other manager has run the script for MASTER, which may restart a service.
      writeFileSync(this.#file(instance), (await this.#isInherited(operation)) ? 'MASTER' : '');
      this.#inherited.delete(instance);
    }
    this.#follow(operation);
    return result('done', ocf.ok, `follows ${parameters.follows}`);
  }

  /** The state stays, so no script runs. */
  #reload(operation: Operation): OperationResult {
    if (!this.#isStarted(operation.instance)) return result('done', ocf.notRunning, 'not running');
    this.#follow(operation).operation = operation;
    return result('done', ocf.ok, 'has the new scripts');
  }

  async #isInherited({ instance, parameters }: Operation): Promise<boolean> {
    const { isHolder, isForeign } = await this.#watch.facts(readNotifyParameters(parameters));
    if (isForeign) this.#inherited.add(instance);
    if (!isHolder) this.#inherited.delete(instance);
    return this.#inherited.has(instance);
  }

  async #monitor(operation: Operation): Promise<OperationResult> {
    const { instance } = operation;
    if (!this.#isStarted(instance)) {
      await this.#isInherited(operation);
      return result('done', ocf.notRunning, 'not running');
    }
    if (operation.seeks?.isReadOnly) {
      await this.#unfollow(instance);
      return result('done', ocf.ok, 'runs no script while the cluster is disarmed');
    }
    const { state = 'no state yet' } = this.#follow(operation).notifier;
    const trouble = this.#troubles.get(instance);
    return result('done', trouble === undefined ? ocf.ok : ocf.degraded, trouble ?? state);
  }

  async #stop(operation: Operation): Promise<OperationResult> {
    const { instance, timeoutMs, parameters } = operation;
    if (!this.#isStarted(instance)) return result('done', ocf.ok, 'was not running');
    await this.#unfollow(instance);
    rmSync(this.#file(instance), { force: true });
    const share = STOP_SHARE / Math.max(1, scriptsOf(parameters, 'STOP').length);
    await this.#owners.leave(primitiveOf(instance), () =>
      this.#runScripts(operation, 'STOP', timeoutMs * share),
    );
    this.#troubles.delete(instance);
    return result('done', ocf.ok, 'stopped');
  }

  #follow(operation: Operation): Followed {
    const { instance } = operation;
    const known = this.#followed.get(instance);
    if (known !== undefined) return known;
    const parameters = readNotifyParameters(operation.parameters);
    const kept = readText(this.#file(instance));
    const resource = primitiveOf(instance);
    const beginTerm = (): void =>
      this.#owners.begin(resource, parameters, () => {
        if (notifier.state === 'MASTER') notifier.repeat();
      });
    if (kept === 'MASTER') beginTerm();
    const notifier: Notifier = new Notifier(
      {
        facts: () => this.#watch.facts(parameters),
        enter: (state) => {
          writeFileSync(this.#file(instance), state);
          const scripts = (): Promise<void> =>
            this.#runScripts(followed.operation, state, FOREVER_MS);
          if (state !== 'MASTER') return this.#owners.leave(resource, scripts);
          beginTerm();
          return scripts();
        },
        former: () => this.#owners.former(resource),
        failed: (error) => {
          this.#report(instance, `the state of this node is not known: ${error}`);
          setTimeout(() => notifier.look(), RETRY_MS).unref();
        },
      },
      states.find((state) => state === kept),
    );
    const unfollow = this.#watch.follow(parameters, () => notifier.look());
    const followed: Followed = { operation, notifier, unfollow };
    this.#followed.set(instance, followed);
    notifier.look();
    return followed;
  }

  async #unfollow(instance: InstanceId): Promise<void> {
    const followed = this.#followed.get(instance);
    this.#followed.delete(instance);
    followed?.unfollow();
    await followed?.notifier.end();
  }

  async #runScripts(operation: Operation, state: State, timeoutMs: number): Promise<void> {
    const { instance, parameters } = operation;
    this.#troubles.delete(instance);
    if (existsSync(this.#quietFile)) return;
    journal('info', `${instance}: this node is ${state}`);
    for (const line of scriptsOf(parameters, state)) {
      // The state may have changed while a slow script ran.
      if (state !== 'STOP' && this.#followed.get(instance)?.notifier.state !== state) return;
      const trouble = await this.#run(operation, line, state, timeoutMs).catch(String);
      if (trouble !== undefined)
        this.#report(instance, `its script for ${state} failed: ${trouble}`);
    }
  }

  /** Why the script has failed; undefined: it has not. */
  async #run(
    operation: Operation,
    line: string,
    state: State,
    timeoutMs: number,
  ): Promise<string | undefined> {
    const { gate, launcher, outputDirectory } = this.#around;
    const { instance, parameters } = operation;
    const runAs = parameters.user === undefined ? undefined : await lookUpUser(parameters.user);
    if (typeof runAs === 'string') return runAs;
    const cell = gate.makeCell(gateOf(operation), instance, `notify-${process.hrtime.bigint()}`);
    if (cell === undefined) return leaseEnded;
    const outcome = await runCommand({
      launcher,
      cell,
      argv: ['/bin/sh', '-c', line],
      runAs,
      // The units that a script starts stay outside the cluster.
      isMarked: false,
      environment: { PATH: servicePath, STATE: state, ...userVariables(runAs) },
      timeoutMs,
      outputDirectory,
    });
    const { exitCode, reason } = commandResult(outcome, (code) => Math.min(code, 1), timeoutMs);
    return exitCode === ocf.ok ? undefined : reason;
  }

  #report(instance: InstanceId, trouble: string): void {
    if (this.#troubles.get(instance) !== trouble) journal('warning', `${instance}: ${trouble}`);
    this.#troubles.set(instance, trouble);
  }

  #isStarted(instance: InstanceId): boolean {
    return existsSync(this.#file(instance));
  }

  #file(instance: InstanceId): string {
    return join(this.#directory, encodeURIComponent(instance));
  }
}

function withReloadable(
  { level = 1, action, meta }: Operation,
  answer: OperationResult,
): OperationResult {
  const isRecurring = action === 'monitor' && meta.interval !== '0';
  return level < NOTIFY_RELOAD_LEVEL || isRecurring
    ? answer
    : { ...answer, reloadable: scriptNames };
}
