import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { nearestWord } from '../../base/nearest-word.ts';
import {
  type AgentActionAdvice,
  type AgentMetadata,
  type AgentParameter,
  reloadableParameters,
} from '../../model/agents/agent-metadata.ts';
import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import { knownType, withSafeAdvice } from '../../model/agents/known-agents.ts';
import { missingAgentText } from '../../model/agents/missing-agent.ts';
import { instanceId } from '../../model/ids.ts';
import { gateOf } from '../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { Redactor } from '../../model/security/redactor.ts';
import { secretOfParameter } from '../../model/security/secret-names.ts';
import {
  type AgentElement,
  agentElement,
  child,
  children,
  isSet,
  summaryOf,
} from '../agent-xml.ts';
import { makeContainerCell } from '../gate/container-scope.ts';
import type { Gate } from '../gate/gate.ts';
import { missingSecretText, storedSecret } from '../stored-secrets.ts';
import {
  HangingPathError,
  isProgram,
  type PathFacts,
  UserPaths,
} from '../user-paths/user-paths.ts';
import { runCommand } from './command.ts';
import { type AgentPlaces, agentPlaces, findOcfAgents, writableByOthers } from './find-agents.ts';
import type { Launcher } from './launcher.ts';
import { notExecutedCodes } from './program-trouble.ts';
import { commandResult, gateShut, ocf, result } from './result.ts';
import { servicePath } from './service-command.ts';
import { standInEnvironment } from './stand-in-environment.ts';

export type OcfSpec = Extract<AgentSpec, { kind: 'ocf' }>;

export interface OcfOptions {
  readonly gate: Gate;
  readonly launcher: Launcher;
  readonly outputDirectory: string;
  readonly places?: AgentPlaces;
  /** Name of this node, for agents that ask. */
  readonly node: string;
  /** First directory in PATH: replacements of the Pacemaker commands that agents call. */
  readonly commandDirectory?: string;
}

const metadataTimeoutMs = 10_000;
const metadataBytesMax = 512 * 1024;
/** Agents keep their state here (ocf-directories of the resource-agents package). */
const stateDirectory = '/run/resource-agents';

const unitMs: Readonly<Record<string, number>> = {
  '': 1000,
  s: 1000,
  sec: 1000,
  ms: 1,
  msec: 1,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  hr: 3_600_000,
};

/** Runs OCF 1.1 agents, unchanged. */
export class OcfAgents {
  readonly #options: OcfOptions;
  readonly #places: AgentPlaces;
  readonly #known = new Map<string, Promise<AgentMetadata | OperationResult>>();

  constructor(options: OcfOptions) {
    this.#options = options;
    this.#places = options.places ?? agentPlaces;
  }

  async perform(
    operation: Operation,
    agent: OcfSpec,
    signal?: AbortSignal,
  ): Promise<OperationResult> {
    const checked = await this.#check(agent, new UserPaths(operation.timeoutMs, signal));
    if ('status' in checked) return checked;
    const secrets = secretsOf(operation);
    if ('status' in secrets) return secrets;
    const { gate, outputDirectory } = this.#options;
    const isEndedInGate = operation.demotable === true && gate.kind !== 'control-groups';
    const number = isEndedInGate ? operation.incarnation : gateOf(operation);
    const cell =
      operation.action === 'start' && makesContainers(agent)
        ? await makeContainerCell(gate, number, operation)
        : gate.makeCell(number, operation.instance, `${operation.action}-${operation.id}`);
    if (cell === undefined) return gateShut();
    // Beside the operation; most often known since the probe, so that no start takes longer for it.
    const reloadable = reportsReloadable(operation) ? this.#reloadable(agent) : undefined;
    const outcome = await runCommand({
      launcher: this.#options.launcher,
      cell,
      argv: [this.#path(agent), ocfAction(operation.action)],
      isMarked: !makesContainers(agent),
      environment: { ...this.environment(operation, agent), ...secrets.variables },
      timeoutMs: operation.timeoutMs,
      outputDirectory,
      ...(signal === undefined ? {} : { signal }),
    });
    const redactor = new Redactor(Object.values(secrets.variables));
    const stdout = redactor.withoutValues(outcome.stdout);
    const stderr = withSafeAdvice(redactor.withoutValues(outcome.stderr));
    const answer = commandResult({ ...outcome, stdout, stderr }, ocfExitCode, operation.timeoutMs);
    // A sandbox or `noexec` keeps the shell from executing it, so it is as good as missing.
    const { end } = outcome;
    const isNotExecuted = end.kind === 'exited' && notExecutedCodes.includes(end.code);
    if (isNotExecuted && stderr.includes(`exec: ${this.#path(agent)}: `) && /denied/.test(stderr))
      return result('not-installed', ocf.notInstalled, `${this.#path(agent)} may not be executed`);
    if (operation.action === 'monitor' || answer.exitCode !== ocf.ok) return answer;
    const names = (await reloadable) ?? [];
    return names.length === 0 ? answer : { ...answer, reloadable: names };
  }

  /** Parameters that can be reloaded; empty if that is unknown, so that a change means a restart. */
  async #reloadable(agent: OcfSpec): Promise<readonly string[]> {
    try {
      const metadata = await this.metadata(agent);
      return 'status' in metadata ? [] : reloadableParameters(metadata);
    } catch {
      return [];
    }
  }

  /** The metadata of an agent, or the reason why there is none. Read once for each version of the file. */
  async metadata(agent: OcfSpec): Promise<AgentMetadata | OperationResult> {
    const checked = await this.#check(agent, new UserPaths()).catch((error: unknown) => {
      if (error instanceof HangingPathError) return result('timed-out', ocf.error, error.message);
      throw error;
    });
    if ('status' in checked) return checked;
    const key = `${this.#path(agent)} ${checked.mtimeMs}`;
    const known = this.#known.get(key) ?? this.#askMetadata(agent);
    this.#known.set(key, known);
    const metadata = await known;
    if ('status' in metadata) this.#known.delete(key);
    return metadata;
  }

  async #askMetadata(agent: OcfSpec): Promise<AgentMetadata | OperationResult> {
    const name = `meta-data-${process.pid}-${performance.now()}`;
    const cell = this.#options.gate.makeCell(undefined, instanceId('.meta-data'), name);
    if (cell === undefined)
      return result('refused', ocf.error, 'no control group to run the agent in');
    const outcome = await runCommand({
      launcher: this.#options.launcher,
      cell,
      argv: [this.#path(agent), 'meta-data'],
      environment: this.#commonEnvironment(agent, agent.type),
      timeoutMs: metadataTimeoutMs,
      isPatient: true,
      outputDirectory: this.#options.outputDirectory,
      stdoutBytesMax: metadataBytesMax,
    });
    const answer = commandResult(outcome, ocfExitCode, metadataTimeoutMs);
    if (answer.status !== 'done' || answer.exitCode !== ocf.ok) return answer;
    return (
      parseAgentMetadata(outcome.stdout) ??
      result('done', ocf.error, `${this.#path(agent)} meta-data printed no agent description`)
    );
  }

  /** The environment that OCF asks for; exported for the tests. */
  environment(operation: Operation, agent: OcfSpec): Record<string, string> {
    const environment = this.#commonEnvironment(
      agent,
      operation.nameForAgent ?? operation.instance,
    );
    for (const [name, value] of Object.entries(operation.parameters)) {
      environment[`OCF_RESKEY_${name}`] = value;
    }
    for (const [name, value] of Object.entries(operation.meta)) {
      for (const current of metaNames(name)) environment[`OCF_RESKEY_CRM_meta_${current}`] = value;
    }
    environment.OCF_RESKEY_CRM_meta_timeout = String(operation.timeoutMs);
    environment.OCF_RESKEY_CRM_meta_name = ocfAction(operation.action);
    environment.OCF_RESKEY_CRM_meta_on_node = this.#options.node;
    Object.assign(environment, knownType(agent.type)?.variables?.(operation));
    if (operation.traceFile !== undefined) {
      environment.OCF_TRACE_RA = '1';
      environment.OCF_TRACE_FILE = operation.traceFile;
    }
    if (operation.checkLevel !== undefined) {
      environment.OCF_CHECK_LEVEL = String(operation.checkLevel);
    }
    return environment;
  }

  #commonEnvironment(agent: OcfSpec, instance: string): Record<string, string> {
    const { commandDirectory } = this.#options;
    makeStateDirectory();
    return {
      ...standInEnvironment(commandDirectory, servicePath),
      // Agents call Pacemaker's commands by this path, where they do not leave it to PATH.
      ...(commandDirectory === undefined ? {} : { HA_SBIN_DIR: commandDirectory }),
      HOME: '/root',
      LC_ALL: 'C.UTF-8',
      OCF_ROOT: this.#places.ocfRoot,
      OCF_RA_VERSION_MAJOR: '1',
      OCF_RA_VERSION_MINOR: '1',
      OCF_RESOURCE_INSTANCE: instance,
      OCF_RESOURCE_TYPE: agent.type,
      OCF_RESOURCE_PROVIDER: agent.provider,
      OCF_OUTPUT_FORMAT: 'text',
      OCF_RESKEY_crm_feature_set: '3.19.0',
      HA_RSCTMP: stateDirectory,
      HA_LOGFACILITY: 'none', // Their log lines come by stderr.
      HA_DATEFMT: ' ', // Without a date of their own.
      HA_debug: '0',
    };
  }

  #path({ provider, type }: OcfSpec): string {
    return join(this.#places.ocfRoot, 'resource.d', provider, type);
  }

  /** The file of an agent, or why it must not be run. */
  async #check(agent: OcfSpec, paths: UserPaths): Promise<PathFacts | OperationResult> {
    const path = this.#path(agent);
    const name = `ocf:${agent.provider}:${agent.type}`;
    const facts = await paths.stat(path);
    if (facts === undefined || !isProgram(facts)) {
      const near = nearestWord(name, await findOcfAgents(this.#places));
      return result('not-installed', ocf.notInstalled, missingAgentText('agent', name, near));
    }
    const problem = await writableByOthers(path, paths);
    if (problem === undefined) return facts;
    return result('refused', ocf.noPermission, `${name} was not run: ${problem}`);
  }
}

/** The values of parameters such as `secret://db`. Without one nothing starts, but what runs must be found and stopped. */
function secretsOf({
  parameters,
  action,
}: Operation): { readonly variables: Readonly<Record<string, string>> } | OperationResult {
  const variables: Record<string, string> = {};
  for (const [key, text] of Object.entries(parameters)) {
    const name = secretOfParameter(text);
    if (name === undefined) continue;
    const value = storedSecret(name);
    if (value === undefined && !['monitor', 'stop', 'demote', 'notify'].includes(action)) {
      return result('not-installed', ocf.notInstalled, missingSecretText(name));
    }
    // Many agents refuse even a stop if a required parameter is empty.
    variables[`OCF_RESKEY_${key}`] = value ?? text;
  }
  return { variables };
}

/** A meta attribute as OCF 1.1 names it, and as agents of before ask for it. */
function metaNames(name: string): readonly string[] {
  const current = name.replaceAll('-', '_');
  const before = current.replace(/(?<![a-z])unpromoted(?=_)/, 'slave');
  const older = before.replace(/(?<![a-z])promoted(?=_)/, 'master');
  return older === current ? [current] : [current, older];
}

/** Whether a resource runs is determined after a start or stop, and before it by a probe. */
function reportsReloadable({ action, meta }: Operation): boolean {
  if (action === 'monitor') return meta.interval === '0';
  return action === 'start' || action === 'migrate-from' || action === 'reload';
}

/**
 * In a container that inherits a login id, logins and cron fail: without CAP_AUDIT_CONTROL pam_loginuid cannot change
 * it.
 */
function makesContainers({ type }: OcfSpec): boolean {
  return type === 'podman' || type === 'podman-etcd';
}

function ocfAction(action: Operation['action']): string {
  if (action === 'reload') return 'reload-agent';
  return action === 'migrate-to' || action === 'migrate-from' ? action.replace('-', '_') : action;
}

/** Codes that OCF does not know (shells end with 126, 127, 128 + signal) are plain errors. */
function ocfExitCode(code: number): number {
  return (code >= 0 && code <= 9) || code === 190 || code === 191 ? code : ocf.error;
}

function makeStateDirectory(): void {
  try {
    mkdirSync(stateDirectory, { recursive: true, mode: 0o755 });
  } catch {
    // A plain user has no right to; agents that keep state there will say so.
  }
}

/** Parses the output of an agent; undefined: it is not the XML of an agent. */
export function parseAgentMetadata(xml: string): AgentMetadata | undefined {
  const agent = agentElement(xml);
  if (agent === undefined) return undefined;
  return {
    name: agent.attributes.name ?? '',
    version: agent.attributes.version ?? child(agent, 'version')?.text ?? '',
    summary: summaryOf(agent),
    parameters: children(agent, 'parameters', 'parameter').map(readParameter),
    actions: children(agent, 'actions', 'action').map(readAction),
  };
}

function readParameter(element: AgentElement): AgentParameter {
  const content = child(element, 'content');
  const { name, required, reloadable, unique } = element.attributes;
  const group = element.attributes['unique-group'];
  return {
    name: name ?? '',
    required: isSet(required),
    reloadable: isSet(reloadable),
    uniqueGroup: group ?? (isSet(unique) ? name : undefined),
    type: content?.attributes.type ?? 'string',
    values: (content?.children ?? [])
      .filter((option) => option.name === 'option')
      .map((option) => option.attributes.value ?? ''),
    default: content?.attributes.default,
    summary: summaryOf(element),
  };
}

function readAction({ attributes }: AgentElement): AgentActionAdvice {
  return {
    name: attributes.name ?? '',
    timeoutMs: parseOcfTimeMs(attributes.timeout),
    intervalMs: parseOcfTimeMs(attributes.interval),
    depth: attributes.depth === undefined ? undefined : Number.parseInt(attributes.depth, 10) || 0,
    role: attributes.role,
  };
}

/** A time as agents write it: `20`, `20s`, `500ms`, `2min`, `1h`. */
export function parseOcfTimeMs(text: string | undefined): number | undefined {
  const [, digits, unit] = /^\s*(\d+(?:\.\d+)?)\s*([a-z]*)\s*$/i.exec(text ?? '') ?? [];
  if (digits === undefined) return undefined;
  const factor = unitMs[(unit ?? '').toLowerCase()];
  return factor === undefined ? undefined : Math.round(Number(digits) * factor);
}
