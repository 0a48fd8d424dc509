import { basename, join } from 'node:path';
import { nearestWord } from '../../base/nearest-word.ts';
import { endText, type ProgramEnd } from '../../base/program-end.ts';
import {
  type FenceDevice,
  type FenceRun,
  type FenceRunResult,
  KDUMP_AGENT,
} from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { passwordOf } from '../../model/security/password-of.ts';
import { Redactor } from '../../model/security/redactor.ts';
import { proxyEnvironment } from '../net/proxy-environment.ts';
import { firstProgram, writableByOthers } from '../resources/find-agents.ts';
import { runProgram } from '../run-program.ts';
import { secretFile } from '../stored-secrets.ts';
import { HangingPathError, UserPaths } from '../user-paths/user-paths.ts';
import type { FenceMetadata } from './fence-metadata.ts';

/** Where Debian's fence-agents are. */
const agentDirectories: readonly string[] = ['/usr/sbin', '/usr/local/sbin'];
/** The next device is tried sooner if the files of this one are on a mount that hangs. */
const pathsMs = 5000;
const metadataTimeoutMs = 10_000;
/** An administrator waits for this while writing a configuration. */
const listTimeoutMs = 15_000;
/** Parameters that are not for people to write: they come with each run. */
const ownParameters: readonly string[] = ['action', 'plug', 'port', 'nodename'];
const reasonMax = 200;

/** Something wrong with how a device is configured, as found on this node. */
export interface DeviceProblem {
  readonly device: string;
  readonly parameter: string | undefined;
  readonly message: string;
  readonly hint: string | undefined;
}

/** Something that a device can switch, as it lists it. */
export interface ListedPlug {
  readonly plug: string;
  readonly aliases: readonly string[];
}

/** Thrown where a device cannot be run at all; the message is for people and holds no secret. */
class CannotRun extends Error {}

/** Runs the programs of the fence-agents packages, unchanged: key=value lines on their standard input. */
export class FenceAgents {
  readonly #directories: readonly string[];
  readonly #metadata = new Map<
    string,
    { readonly mtimeMs: number; readonly value: FenceMetadata }
  >();
  readonly #runs = new Map<number, AbortController>();

  constructor(directories: readonly string[] = agentDirectories) {
    this.#directories = directories;
  }

  /** Answers once, unless the run is cancelled. */
  run(run: FenceRun, done: (result: FenceRunResult) => void): void {
    const abort = new AbortController();
    this.#runs.set(run.id, abort);
    this.#perform(run, abort.signal)
      .catch((error: unknown) => refused(error instanceof Error ? error.message : String(error)))
      .then((result) => {
        if (this.#runs.delete(run.id) && !abort.signal.aborted) done(result);
      });
  }

  cancel(run: number): void {
    this.#runs.get(run)?.abort();
    this.#runs.delete(run);
  }

  close(): void {
    for (const id of [...this.#runs.keys()]) this.cancel(id);
  }

  /** Problems of a device as it is written: program, names of parameters, missing ones. */
  async check({
    id: device,
    agent,
    parameters,
    secrets,
    unfences,
  }: FenceDevice): Promise<DeviceProblem[]> {
    let known: FenceMetadata;
    try {
      known = await this.metadata(agent);
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      return [{ device, parameter: undefined, message, hint: undefined }];
    }
    const names = known.parameters.map(({ name }) => name);
    const given = [...Object.keys(parameters), ...Object.keys(secrets)];
    const unknown = given.filter((name) => !names.includes(name) || name === 'action');
    const missing = known.parameters.filter(
      ({ name, required, deprecated, obsoletes = name }) =>
        required &&
        !deprecated &&
        !ownParameters.includes(name) &&
        !given.includes(name) &&
        !given.includes(obsoletes),
    );
    const lacksUnfencing = known.unfences && unfences !== true;
    return [
      ...(lacksUnfencing ? [unfencingProblem(device, agent)] : []),
      ...unknown.map((parameter) => {
        const near = nearestWord(parameter, names);
        const hint = near === undefined ? undefined : `did you mean '${near}'?`;
        return { device, parameter, message: `${agent} has no parameter '${parameter}'`, hint };
      }),
      ...missing.map(({ name, summary }) => {
        const message = `${agent} needs the parameter '${name}'`;
        return { device, parameter: name, message, hint: summary === '' ? undefined : summary };
      }),
    ];
  }

  /** The plugs that a device can switch. Throws a readable error if the device does not list them. */
  async list({ agent, parameters, secrets, timeoutMs }: FenceDevice): Promise<ListedPlug[]> {
    const paths = new UserPaths();
    const path = await this.#find(agent, paths);
    const read = await readSecrets(secrets, paths);
    const input = inputOf([...Object.entries(parameters), ...read, ['action', 'list']]);
    const end = await runProgram([path], {
      input,
      env: environmentOf(agent),
      timeoutMs: Math.min(timeoutMs, listTimeoutMs),
      endsWithParent: true,
    });
    const values = read.map(([, value]) => value);
    if (end.kind === 'timed-out') throw new CannotRun('no answer in time');
    if (end.exitCode !== 0) throw new CannotRun(lastLine(end.stderr, values) || 'it has no list');
    return end.stdout.split('\n').flatMap((line) => listedPlug(line, parameters.separator));
  }

  /** Throws where there is no such agent, or it does not describe itself. */
  async metadata(agent: string): Promise<FenceMetadata> {
    const paths = new UserPaths();
    const path = await this.#find(agent, paths);
    const { mtimeMs = 0 } = (await paths.stat(path)) ?? {};
    const kept = this.#metadata.get(path);
    if (kept?.mtimeMs === mtimeMs) return kept.value;
    // Loaded only where a device is configured: most nodes never read XML.
    const { parseFenceMetadata } = await import('./fence-metadata.ts');
    const input = 'action=metadata\n';
    const limits = { timeoutMs: metadataTimeoutMs, isPatient: true, endsWithParent: true };
    const end = await runProgram([path], { input, ...limits });
    const value = parseFenceMetadata(end.stdout);
    if (value === undefined)
      throw new CannotRun(
        `${agent} has no metadata: for action=metadata it must print its description in XML`,
      );
    this.#metadata.set(path, { mtimeMs, value });
    return value;
  }

  async #perform(run: FenceRun, signal: AbortSignal): Promise<FenceRunResult> {
    const paths = new UserPaths(Math.min(run.timeoutMs, pathsMs), signal);
    const path = await this.#find(run.agent, paths);
    const secrets = await readSecrets(run.secrets, paths);
    const written = [...Object.entries(run.parameters), ...secrets];
    const { target, plug } = run;
    const named =
      target === undefined
        ? written
        : withTarget(written, { target, plug }, await this.metadata(run.agent));
    const actions = await this.#actionsWithoutStatus(run.agent);
    if (actions !== undefined && !actions.includes(run.action)) {
      const reason = `the agent has no action '${run.action}'`;
      return {
        status: 'done',
        exitCode: run.action === 'status' ? 1 : 0,
        reason,
        hasNoStatus: true,
      };
    }
    const input = inputOf([...named, ['action', run.action]]);
    const limits = { timeoutMs: run.timeoutMs, signal, endsWithParent: true };
    const end = await runProgram([path], { input, env: environmentOf(run.agent), ...limits });
    const values = secrets.map(([, value]) => value);
    return {
      ...resultOf(run, end, values),
      ...(actions === undefined ? {} : { hasNoStatus: true }),
    };
  }

  /**
   * The actions of `fence_kdump`, which has no `status`; undefined for all other agents. Their metadata may merely omit
   * it, and their `off` may succeed before the power is off.
   */
  async #actionsWithoutStatus(agent: string): Promise<readonly string[] | undefined> {
    const { name, actions = [] } = (await this.metadata(agent).catch(() => undefined)) ?? {};
    if (name !== KDUMP_AGENT && basename(agent) !== KDUMP_AGENT) return undefined;
    return actions.includes('off') && !actions.includes('status') ? actions : undefined;
  }

  async #find(agent: string, paths: UserPaths): Promise<string> {
    const places = agent.startsWith('/')
      ? [agent]
      : this.#directories.map((directory) => join(directory, agent));
    const path = await firstProgram(places, paths);
    if (path === undefined) {
      throw new CannotRun(
        `there is no fence agent ${agent} on this node (package fence-agents, or ${agent}'s own)`,
      );
    }
    const others = await writableByOthers(path, paths);
    if (others !== undefined) throw new CannotRun(`${agent} was not run: ${others}`);
    return path;
  }
}

/** The names under which agents expect their target; those that know both take either, and only one. */
const plugNames: readonly string[] = ['port', 'plug'];

/**
 * The parameters with those that name the target, as Pacemaker passes them (`make_args` of its fencer): always the name
 * of the node, and what the device calls it, which is the same name where nothing else is written.
 */
function withTarget(
  written: readonly Pair[],
  { target, plug }: { readonly target: NodeId; readonly plug: string | undefined },
  { parameters }: FenceMetadata,
): readonly Pair[] {
  const isPlugWritten = written.some(([name]) => plugNames.includes(name));
  const known = plugNames.find((name) => parameters.some((item) => item.name === name));
  const names = known === undefined ? plugNames : [known];
  const isAdded = plug !== undefined || !isPlugWritten;
  return [
    ...(written.some(([name]) => name === 'nodename') ? [] : [['nodename', target] as const]),
    ...written.filter(([name]) => !isAdded || !plugNames.includes(name)),
    ...(isAdded ? names.map((name) => [name, plug ?? target] as const) : []),
  ];
}

/**
 * A line of a list: the library of the agents prints `plug,alias`, fence_xvm and fence_virt columns for the name, the
 * UUID and the state of a guest, and others the names alone.
 */
function listedPlug(line: string, separator = ','): readonly ListedPlug[] {
  const text = line.trim();
  const columns = /^(.*?)\s+(\S+)\s+(?:on|off)$/i.exec(text)?.slice(1);
  const parts = text.includes(separator)
    ? text.split(separator).map((part) => part.trim())
    : columns;
  if (parts === undefined) return text.split(/\s+/).flatMap((name) => plugCalled(name, []));
  const [plug = '', ...aliases] = parts;
  return plugCalled(plug, aliases);
}

function plugCalled(plug: string, aliases: readonly string[]): readonly ListedPlug[] {
  return plug === '' ? [] : [{ plug, aliases }];
}

/** The library of the agents and fence_virt print this line where they have asked the device, and only there. */
function printedPower(stdout: string): 'on' | 'off' | undefined {
  const word = /^Status: (ON|OFF)\s*$/im.exec(stdout)?.[1]?.toLowerCase();
  return word === 'on' || word === 'off' ? word : undefined;
}

function unfencingProblem(device: string, agent: string): DeviceProblem {
  return {
    device,
    parameter: undefined,
    message: `${agent} fences nodes from their storage, and each node must be unfenced when it joins`,
    hint: 'set `unfence: true` for this device',
  };
}

type Pair = readonly [name: string, value: string];

/** The input of an agent: names, values and secrets are in no process list. */
function inputOf(pairs: readonly Pair[]): string {
  return pairs.map(([name, value]) => `${name}=${value}\n`).join('');
}

function readSecrets(secrets: FenceDevice['secrets'], paths: UserPaths): Promise<readonly Pair[]> {
  return Promise.all(
    Object.entries(secrets).map(
      async ([name, file]): Promise<Pair> => [name, await readSecret(secretFile(file), paths)],
    ),
  );
}

async function readSecret(file: string, paths: UserPaths): Promise<string> {
  let value: string;
  try {
    const { mode = 0 } = (await paths.stat(file)) ?? {};
    if ((mode & 0o077) !== 0) throw new CannotRun(`${file} can be read by others: chmod 600 it`);
    const bytes = await paths.read(file);
    value = passwordOf(bytes) ?? bytes.toString().replace(/\r?\n$/, '');
  } catch (error) {
    if (error instanceof CannotRun || error instanceof HangingPathError) throw error;
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unreadable';
    throw new CannotRun(`the secret in ${file} cannot be read (${code})`);
  }
  if (value === '' || value.includes('\n'))
    throw new CannotRun(`${file} must have exactly one line`);
  return value;
}

function resultOf(
  { action, timeoutMs }: FenceRun,
  end: ProgramEnd,
  secrets: readonly string[],
): FenceRunResult {
  const { kind, exitCode = 1, stdout, stderr } = end;
  if (kind === 'timed-out') {
    const reason = `no answer to '${action}' within ${timeoutMs / 1000} s`;
    return { status: 'timed-out', exitCode, reason };
  }
  if (kind === 'missing' || kind === 'not-started') return refused(endText(end));
  const said = lastLine(stderr, secrets) || lastLine(stdout, secrets);
  const reason = said || (exitCode === 0 ? `'${action}' done` : `exit code ${exitCode}`);
  const power = action === 'status' ? printedPower(stdout) : undefined;
  return { status: 'done', exitCode, reason, ...(power === undefined ? {} : { power }) };
}

function refused(reason: string): FenceRunResult {
  return { status: 'refused', exitCode: 1, reason };
}

/** Lines of the agents' library beside the point: how to get help, and names of the target that an agent has no use for. */
const noise = /Please use '-h'|Ignoring unknown option '(?:port|plug|nodename)=/;

/** The last meaningful line, without control characters and secrets. */
function lastLine(output: string, secrets: readonly string[]): string {
  const lines = output
    .split('\n')
    .map((line) => line.replace(/\p{Cc}/gu, '').trim())
    .filter((line) => line !== '' && !noise.test(line));
  // The library of the agents begins each line with the time and the level.
  const line = (lines.at(-1) ?? '').replace(
    /^(?:\d{4}-\d\d-\d\d [\d:,]+ )?[A-Z]+:(?:root:)? ?/,
    '',
  );
  return new Redactor(secrets).withoutValues(line).slice(0, reasonMax).toWellFormed();
}

const cloudAgents = /^fence_(?:aws|azure|gce|aliyun|ibm_(?:vpc|powervs)|ovh|hetzner|hcloud)/;

/** Only agents of public clouds get the proxy. The others talk to devices in a local network, which a proxy seldom reaches. */
function environmentOf(agent: string): Readonly<Record<string, string>> {
  return cloudAgents.test(basename(agent)) ? proxyEnvironment() : {};
}
