import { existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { apiError } from '../api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { AgentMetadata } from '../model/agents/agent-metadata.ts';
import { type AgentSpec, agentName, parseAgent } from '../model/agents/agent-spec.ts';
import { doubtfulParameters } from '../model/agents/parameter-check.ts';
import type { ClusterConfig } from '../model/config.ts';
import { type InstanceId, instanceId, type NodeId, primitiveOf } from '../model/ids.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import { prefixOf } from '../model/kinds/parameters.ts';
import { harmlessActions, type Operation, type OperationResult } from '../model/operation.ts';
import { cloneMeta, cloneShapeOf, nameForAgent } from '../model/resources/clone-shape.ts';
import { monitorsOf } from '../model/resources/monitors.ts';
import { primitiveById } from '../model/resources/resources.ts';
import { maskSecrets, SECRET_MASK, withTexts } from '../model/security/mask-secrets.ts';
import { Redactor } from '../model/security/redactor.ts';
import type { ClusterStatus } from '../model/status.ts';
import { findAgents } from '../runtime/resources/find-agents.ts';
import type { OperationTrace } from '../runtime/resources/operation-log.ts';
import { prefixDoubts } from '../runtime/resources/prefix-doubts.ts';
import type { Resources } from '../runtime/resources/resources.ts';
import { storedSecrets } from '../runtime/stored-secrets.ts';

type Question = Extract<
  ApiRequest,
  { kind: 'agents' | 'agent' | 'check-agent' | 'check-health' | 'debug' }
>;

export interface AgentQuestionsOptions {
  readonly self: NodeId;
  readonly resources: Resources;
  readonly config: () => ClusterConfig | undefined;
  readonly facts: () => ClusterStatus;
  /** Returns how to free the queue of the instance again; undefined: another operation has it. */
  readonly takeQueue: (operation: Operation) => ((result: OperationResult) => void) | undefined;
}

/** Operations by hand have ids far above those of orders and checks. */
const FIRST_ID = 2 ** 48;
const CHECK_TIMEOUT_MS = 10_000;
const DEBUG_TIMEOUT_MS = 25_000;
/** An operation by hand waits this long for a running monitor. */
const QUEUE_MS = 4000;
const QUEUE_LOOK_MS = 50;

/** Answers what people ask about the agents of this node; nothing of it goes through the log. */
export class AgentQuestions {
  readonly #options: AgentQuestionsOptions;
  #nextId: number = FIRST_ID;

  constructor(options: AgentQuestionsOptions) {
    this.#options = options;
  }

  static isOne(request: ApiRequest): request is Question {
    return questions.includes(request.kind);
  }

  async answer(request: Question): Promise<ApiResponse> {
    switch (request.kind) {
      case 'agents':
        return { kind: 'agents', agents: await findAgents() };
      case 'agent':
        return await this.#describe(request.agent);
      case 'check-agent':
        return await this.#check(request);
      case 'check-health':
        return await (await import('./try-health.ts')).tryHealth(request);
      case 'debug':
        return await this.#debug(request);
    }
  }

  async #describe(name: string): Promise<ApiResponse> {
    const agent = parseAgent(name);
    if (agent === undefined) return unknownAgent(name);
    const metadata = await this.#metadata(agent);
    if (typeof metadata === 'string') return apiError('not-found', metadata);
    return { kind: 'agent', agent: agentName(agent), metadata };
  }

  async #metadata(agent: AgentSpec): Promise<AgentMetadata | string> {
    const found = await this.#options.resources.metadata(agent);
    return 'status' in found ? found.reason : found;
  }

  /** Doubts, not errors: an agent may not be installed here, or may know more than it says. */
  async #check({
    agent: name,
    parameters,
    meta = {},
  }: Extract<Question, { kind: 'check-agent' }>): Promise<ApiResponse> {
    const agent = parseAgent(name);
    if (agent === undefined) return unknownAgent(name);
    const metadata = await this.#metadata(agent);
    if (typeof metadata === 'string') return { kind: 'agent-check', doubts: [metadata] };
    // For these, the configuration itself is refused with a message.
    const { parameters: declared, takesAnyParameters } = kindOf(agent);
    const isNative = declared !== undefined && takesAnyParameters === undefined;
    const required = isNative ? { required: false } : {};
    const described = metadata.parameters.map((parameter) => ({ ...parameter, ...required }));
    // The configuration also checks all parameters where some may have any name, as the variables of a container.
    const doubts = declared?.some(prefixOf)
      ? []
      : [...doubtfulParameters({ ...metadata, parameters: described }, parameters)];
    const canValidate = metadata.actions.some((action) => action.name === 'validate-all');
    // Some OCF agents write files in that action, such as pgsql.
    const isSpared = !isNative && this.#options.facts().disarmed?.manager !== undefined;
    if (doubts.length === 0 && canValidate && !isSpared) {
      const operation = this.#operation(instanceId('.check'), agent, parameters, 'validate-all');
      const question = { ...operation, meta: { ...operation.meta, ...meta } };
      const result = await this.#perform({ ...question, timeoutMs: CHECK_TIMEOUT_MS });
      const isFine = result.status === 'done' && [0, 3].includes(result.exitCode);
      if (!isFine) doubts.push(`${name} on this node: ${result.reason}`);
      else if (agent.kind === 'address') {
        const { self, resources } = this.#options;
        doubts.push(...prefixDoubts(parameters, self, await resources.devices()));
      }
    }
    return { kind: 'agent-check', doubts };
  }

  async #debug({
    resource,
    action,
    trace,
  }: Extract<Question, { kind: 'debug' }>): Promise<ApiResponse> {
    const { config, facts, resources, self } = this.#options;
    const present = config();
    const primitive = primitiveById(present, resource);
    if (present === undefined || primitive === undefined) {
      return apiError(
        'not-found',
        `there is no primitive ${resource}`,
        'name a member of the group or clone',
      );
    }
    const here = facts().instances.find(
      (item) => primitiveOf(item.instance) === resource && item.node === self,
    );
    const instance = here?.instance ?? instanceId(resource);
    if (!harmlessActions.includes(action)) {
      const last = resources.lastOf(instance, action);
      if (last !== undefined) return debugAnswer(last, true, undefined);
      const owner = facts().instances.find(
        (it) => it.instance === instance && it.node !== self && it.role !== 'stopped',
      );
      return apiError(
        'unsafe',
        `${action} of ${resource} has not run on this node since its agent started, and only the cluster may run it`,
        owner
          ? `on ${owner.node}: holdfast resource debug ${resource} ${action}`
          : `holdfast resource restart ${resource}`,
      );
    }
    const isBusy = facts().orders.some((item) => item.instance === instance && item.node === self);
    const busy = apiError('unsafe', `an operation of ${instance} is in progress`, 'try again');
    if (isBusy) return busy;
    const shape = cloneShapeOf(
      present,
      resource,
      facts().members.map(({ node }) => node),
    );
    const operation = this.#operation(instance, primitive.agent, primitive.parameters, action);
    const named = { nameForAgent: nameForAgent(instance, shape) };
    const traceFile = resources.stepsFile(operation.id);
    const traced = trace ? { traceFile } : {};
    const role = here === undefined || here.role === 'stopped' ? 'started' : here.role;
    // With the highest configured depth, so that it finds the same failures as the cluster.
    const depths = monitorsOf(primitive, shape, role).map(({ depth }) => depth);
    const deep = action === 'monitor' ? { checkLevel: Math.max(0, ...depths) } : {};
    // The clone's settings change what the agent does: pgsql refuses to replicate without them.
    const meta = { ...operation.meta, ...cloneMeta(instance, shape) };
    const result = await this.#inQueue({ ...operation, meta, ...named, ...traced, ...deep });
    if (result === undefined) return busy;
    const steps = takeFile(traceFile);
    const last = resources.lastOf(instance, action);
    if (last === undefined)
      return apiError('internal', `${action} has no output: ${result.reason}`);
    return debugAnswer(last, false, steps);
  }

  #operation(
    instance: InstanceId,
    agent: AgentSpec,
    parameters: Readonly<Record<string, string>>,
    action: string,
  ): Operation {
    const { self } = this.#options;
    const id = this.#nextId;
    this.#nextId += 1;
    return {
      id,
      instance,
      agent,
      action: action as Operation['action'],
      parameters,
      meta: { interval: '0' },
      timeoutMs: DEBUG_TIMEOUT_MS,
      level: this.#options.facts().level ?? 1,
      incarnation:
        this.#options.facts().members.find(({ node }) => node === self)?.incarnation ?? 0,
      // Outside the gate: it changes nothing, and is also allowed without a lease.
      exclusive: false,
    };
  }

  /** Undefined: the queue of the instance has not become free. */
  async #inQueue(operation: Operation): Promise<OperationResult | undefined> {
    await pause(0); // A request of a peer may arrive within a step of the machine.
    for (let waitedMs = 0; waitedMs < QUEUE_MS; waitedMs += QUEUE_LOOK_MS) {
      const free = this.#options.takeQueue(operation);
      if (free !== undefined) {
        const result = await this.#perform(operation);
        free(result);
        return result;
      }
      await pause(QUEUE_LOOK_MS);
    }
    return undefined;
  }

  #perform(operation: Operation): Promise<OperationResult> {
    return new Promise((resolve) => this.#options.resources.perform(operation, resolve));
  }
}

const STEPS_MAX_BYTES = 1_000_000;

function takeFile(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path).subarray(0, STEPS_MAX_BYTES).toString('utf8');
  rmSync(path);
  return text;
}

/** The answer without stored secrets, and without the values of secret parameters, which an environment holds in clear. */
function debugAnswer(
  trace: OperationTrace,
  isLast: boolean,
  steps: string | undefined,
): ApiResponse {
  const { parameters: environment } = maskSecrets(
    { parameters: trace.environment },
    () => SECRET_MASK,
  );
  const redactor = new Redactor(storedSecrets());
  const output = withTexts({ environment, steps }, (text) => redactor.withoutValues(text));
  const [reason = '', stdout = '', stderr = ''] = (['reason', 'stdout', 'stderr'] as const).map(
    (key) => redactor.withoutValues(trace.result[key]),
  );
  const result = { ...trace.result, reason, stdout, stderr };
  return { kind: 'debug', isLast, ...trace, ...output, result };
}

const questions: readonly string[] = ['agents', 'agent', 'check-agent', 'check-health', 'debug'];

function unknownAgent(name: string): ApiResponse {
  const hint =
    'ocf:PROVIDER:TYPE, systemd:UNIT, lsb:SCRIPT, check:PROGRAM, process, container or address';
  return apiError('bad-request', `'${name}' is not an agent name`, hint);
}
