import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Streak } from '../../model/health/streak.ts';
import type { InstanceId } from '../../model/ids.ts';
import { gateOf } from '../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { splitWords } from '../../model/text/words.ts';
import type { Cell, Gate } from '../gate/gate.ts';
import { readText } from '../gate/proc.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import { type CommandOutcome, pause, runCommand } from './command.ts';
import { type AgentPlaces, agentPlaces, firstProgram, writableByOthers } from './find-agents.ts';
import type { Launcher } from './launcher.ts';
import { commandResult, gateShut, ocf, result } from './result.ts';
import { lookUpUser, servicePath, userVariables } from './service-command.ts';

/** The result for the node, after `rise` or `fall` equal results. */
export type Verdict = 'ok' | 'failed';

export interface CheckOptions {
  readonly gate: Gate;
  readonly launcher: Launcher;
  readonly outputDirectory: string;
  /** A directory in memory, cleared at boot: the verdicts of the checks that are on. */
  readonly stateDirectory: string;
  readonly places?: AgentPlaces;
  /** Called after each run of a check with the parameter `attribute`. */
  readonly onVerdict?: (instance: InstanceId, attribute: string, verdict: Verdict) => void;
}

/** Exit codes of monitoring plugins (Monitoring Plugins Development Guidelines). */
const plugin = { ok: 0, warning: 1, critical: 2 } as const;
const degraded = 190;
const retryMs = 500;

/** The parameters of a resource of class `check`. */
interface CheckParameters {
  readonly argv: readonly string[];
  readonly user: string | undefined;
  /** Number of bad results in a row that are a failure; `rise` is the number of good ones that end it. */
  readonly fall: number;
  readonly rise: number;
  /** The node attribute that gets the result. */
  readonly attribute: string | undefined;
}

/** Why a check cannot be run. */
interface CheckTrouble {
  readonly reason: string;
  readonly status: OperationResult['status'];
  readonly exitCode: number;
}

const fallDefault = 3;
const riseDefault = 1;

/**
 * The class `check`: a command or monitoring plugin as a resource. It leaves nothing running. Without `attribute` the
 * resource is up while the check succeeds, so that what is placed with it goes where the check succeeds. With `attribute`
 * it is always up and reports to a node attribute. Rules with that attribute see the result of every node before they
 * move a resource; a colocation would stop the resource first and then find out that the other node fails as well.
 */
export class Checks {
  readonly #options: CheckOptions;
  readonly #streaks = new Map<InstanceId, Streak>();

  constructor(options: CheckOptions) {
    this.#options = options;
    mkdirSync(options.stateDirectory, { recursive: true, mode: 0o700 });
  }

  async perform(
    operation: Operation,
    program: string,
    signal?: AbortSignal,
  ): Promise<OperationResult> {
    const { instance, action } = operation;
    if (action === 'stop') {
      rmSync(this.#mark(instance), { force: true });
      this.#streaks.delete(instance);
      return result('done', ocf.ok, 'no longer checked');
    }
    const paths = new UserPaths(operation.timeoutMs, signal);
    const check = await readCheckParameters(
      program,
      operation.parameters,
      paths,
      this.#options.places,
    );
    if ('reason' in check) return result(check.status, check.exitCode, check.reason);
    const exitCodes = program === '' ? commandExitCode : pluginExitCode;
    const run = (): Promise<OperationResult> => this.#run(operation, check, exitCodes, signal);
    switch (action) {
      case 'start':
        return check.attribute === undefined
          ? await this.#waitUntilGood(operation, check, run, signal)
          : this.#begin(instance, check, await run());
      case 'monitor': {
        const verdict = this.#verdict(instance);
        if (verdict !== undefined) return this.#judge(instance, verdict, await run(), check);
        // A disarmed cluster starts nothing. Without the attribute, its rules would stop what it takes over.
        if (operation.seeks?.isDisarmed === true && check.attribute !== undefined) {
          return this.#begin(instance, check, await run());
        }
        return result('done', ocf.notRunning, 'not checked');
      }
      case 'validate-all':
        return result('done', ocf.ok, check.argv.join(' '));
      default:
        return result('done', ocf.unimplemented, `class check has no operation ${action}`);
    }
  }

  /** The first result decides alone: nothing is known of this node yet. */
  #begin(instance: InstanceId, check: CheckParameters, answer: OperationResult): OperationResult {
    if (answer.status === 'cancelled' || answer.status === 'refused') return answer;
    this.#decide(instance, check, isGood(answer) ? 'ok' : 'failed');
    return { ...answer, status: 'done', exitCode: ocf.ok };
  }

  async #waitUntilGood(
    { instance, timeoutMs }: Operation,
    check: CheckParameters,
    run: () => Promise<OperationResult>,
    signal: AbortSignal | undefined,
  ): Promise<OperationResult> {
    const until = performance.now() + timeoutMs - retryMs;
    for (const streak = new Streak(); ; await pause(retryMs)) {
      const answer = await run();
      const good = isGood(answer);
      if (streak.add(good) >= check.rise && good) {
        this.#decide(instance, check, 'ok');
        return { ...answer, exitCode: ocf.ok };
      }
      if (answer.status !== 'done' || signal?.aborted || performance.now() > until) {
        return good ? { ...answer, exitCode: ocf.error } : answer;
      }
    }
  }

  /** Only several equal results in a row change the verdict; until then they are reported as degraded. */
  #judge(
    instance: InstanceId,
    before: Verdict,
    answer: OperationResult,
    check: CheckParameters,
  ): OperationResult {
    if (answer.status === 'cancelled') return answer;
    const good = isGood(answer);
    const streak = this.#streaks.get(instance) ?? new Streak();
    this.#streaks.set(instance, streak);
    const count = streak.add(good);
    const needed = good ? check.rise : check.fall;
    const verdict = count < needed ? before : good ? 'ok' : 'failed';
    this.#decide(instance, check, verdict);
    const hasFailed = verdict === 'failed' && check.attribute === undefined;
    if (hasFailed || (good && verdict === 'ok')) return answer;
    // Status shows the first reason while the check is degraded, and with an attribute that can be for days.
    const isCounted = count < needed && (good || check.attribute === undefined);
    const progress = isCounted ? ` (${count} of ${needed})` : '';
    const reason = `${answer.reason}${progress}`;
    return { ...answer, status: 'done', exitCode: degraded, reason };
  }

  #decide(instance: InstanceId, { attribute }: CheckParameters, verdict: Verdict): void {
    if (this.#verdict(instance) !== verdict) writeFileSync(this.#mark(instance), verdict);
    if (attribute !== undefined) this.#options.onVerdict?.(instance, attribute, verdict);
  }

  async #run(
    operation: Operation,
    { argv, user }: CheckParameters,
    exitCodes: (code: number) => number,
    signal: AbortSignal | undefined,
  ): Promise<OperationResult> {
    const { gate, outputDirectory } = this.#options;
    const { instance, action, id, timeoutMs } = operation;
    const runAs = user === undefined ? undefined : await lookUpUser(user);
    if (typeof runAs === 'string') return result('done', ocf.notConfigured, runAs);
    const name = `${action}-${id}-${Math.round(performance.now() * 1000)}`;
    const cell: Cell | undefined = gate.makeCell(gateOf(operation), instance, name);
    if (cell === undefined) return gateShut();
    const outcome = await runCommand({
      launcher: this.#options.launcher,
      cell,
      argv,
      runAs,
      environment: { PATH: servicePath, LC_ALL: 'C.UTF-8', ...userVariables(runAs) },
      timeoutMs,
      outputDirectory,
      ...(signal === undefined ? {} : { signal }),
    });
    const answer = commandResult(outcome, exitCodes, timeoutMs);
    return { ...answer, reason: said(outcome) ?? answer.reason };
  }

  /** Undefined: the check is off. A released version left an empty file for a good one. */
  #verdict(instance: InstanceId): Verdict | undefined {
    const text = readText(this.#mark(instance));
    if (text === undefined) return undefined;
    return text === 'failed' ? 'failed' : 'ok';
  }

  #mark(instance: InstanceId): string {
    return join(this.#options.stateDirectory, encodeURIComponent(instance));
  }
}

function isGood({ status, exitCode }: OperationResult): boolean {
  return status === 'done' && (exitCode === ocf.ok || exitCode === degraded);
}

function pluginExitCode(code: number): number {
  if (code === plugin.ok) return ocf.ok;
  return code === plugin.warning ? degraded : ocf.error;
}

/** Of a command only 0 is good, as in keepalived. */
function commandExitCode(code: number): number {
  return code === 0 ? ocf.ok : ocf.error;
}

/** Plugins say in one line of their output how it is; after `|` come figures. */
function said({ end, stdout }: CommandOutcome): string | undefined {
  if (end.kind !== 'exited') return undefined;
  const line = stdout.split('\n')[0]?.split('|')[0]?.trim();
  return line === undefined || line === '' ? undefined : line.slice(0, 300).toWellFormed();
}

/** @param program the monitoring plugin; empty: the parameter `command` has the whole command line */
async function readCheckParameters(
  program: string,
  parameters: Readonly<Record<string, string>>,
  paths: UserPaths,
  places: AgentPlaces = agentPlaces,
): Promise<CheckParameters | CheckTrouble> {
  const argv =
    program === ''
      ? readCommand(parameters)
      : await pluginCommand(program, parameters, paths, places);
  if ('reason' in argv) return argv;
  const fall = readCount(parameters.fall, fallDefault);
  const rise = readCount(parameters.rise, riseDefault);
  if (fall === undefined || rise === undefined) {
    return wrong(`${fall === undefined ? 'fall' : 'rise'} must be 1 to 100`);
  }
  const { attribute, user } = parameters;
  if (attribute !== undefined && !/^[\w.-]{1,64}$/.test(attribute)) {
    return wrong(`attribute cannot be the name of a node attribute: ${attribute}`);
  }
  return { argv, user, fall, rise, attribute };
}

function readCommand({
  command = '',
  shell,
}: Readonly<Record<string, string>>): readonly string[] | CheckTrouble {
  if (command.trim() === '') return wrong('command is missing');
  if (shell === 'yes') return ['/bin/sh', '-c', command];
  return splitWords(command) ?? wrong(`command has a quote without end: ${command}`);
}

async function pluginCommand(
  program: string,
  parameters: Readonly<Record<string, string>>,
  paths: UserPaths,
  { pluginDirectories }: AgentPlaces,
): Promise<readonly string[] | CheckTrouble> {
  const path = await firstProgram(
    pluginDirectories.map((directory) => join(directory, program)),
    paths,
  );
  if (path === undefined) {
    const reason = `there is no monitoring plugin ${program}`;
    return { reason, status: 'not-installed', exitCode: ocf.notInstalled };
  }
  const problem = await writableByOthers(path, paths);
  if (problem !== undefined) {
    return { reason: `not run: ${problem}`, status: 'refused', exitCode: ocf.noPermission };
  }
  const words = splitWords(parameters.arguments ?? '');
  return words === undefined ? wrong('arguments has a quote without end') : [path, ...words];
}

function readCount(text: string | undefined, usual: number): number | undefined {
  if (text === undefined) return usual;
  const count = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  return count >= 1 && count <= 100 ? count : undefined;
}

function wrong(reason: string): CheckTrouble {
  return { reason, status: 'done', exitCode: ocf.notConfigured };
}
