import type { AgentMetadata } from '../../model/agents/agent-metadata.ts';
import type { AgentSpec, AgentSpecs } from '../../model/agents/agent-spec.ts';
import type { InstanceId } from '../../model/ids.ts';
import { unitOf } from '../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { journal } from '../journal.ts';
import type { SystemdUnits } from '../systemd/systemd-units.ts';
import type { AddressAgent } from './address-agent.ts';
import { agentHooks } from './agent-hooks.ts';
import { AgentLog, withProgramError } from './agent-log.ts';
import type { Checks } from './check.ts';
import type { LsbAgents } from './lsb.ts';
import type { OcfAgents } from './ocf.ts';
import { startByAgent } from './ocf-start.ts';
import type { Processes } from './processes.ts';
import { ocf, result } from './result.ts';

/** A runner as `Resources` uses it. Those of the core have more to say than those of features. */
export interface KindRunner<Agent extends AgentSpec = AgentSpec> {
  perform(operation: Operation, signal: AbortSignal, agent: Agent): Promise<OperationResult>;
  /** It reports the end of its instances by itself. */
  readonly reportsEnds?: boolean;
  /** It carries out `adopt` and `release` by itself. Otherwise `Resources` moves the processes of the instance. */
  readonly handsOver?: boolean;
  unwatch?(instance: InstanceId): void;
  close?(): void;
  /** An operation will follow soon. */
  prepare?(operation: Operation): void;
  /** Kills an instance whose processes are not in the gate. */
  kill?(operation: Operation, agent: Agent): Promise<OperationResult>;
  /** Without it, a parameter such as `pidfile` names the main process. */
  mainProcess?(instance: InstanceId): number | undefined | Promise<number | undefined>;
  /** Its stop is a script of others, whose exit code may be wrong. */
  readonly mayMisreportStop?: true;
  /** For an agent that describes itself. */
  metadata?(agent: Agent): Promise<AgentMetadata | OperationResult>;
  /** The variables that an operation had, for `resource debug`. */
  environment?(operation: Operation, agent: Agent): Readonly<Record<string, string>>;
  /** The result of a failed start as it is reported. */
  startFailed?(instance: InstanceId, answer: OperationResult): OperationResult;
  ended?(operation: Operation, answer: OperationResult): void;
}

export interface CoreAgents {
  readonly addresses: AddressAgent;
  readonly checks: Checks;
  readonly scripts: LsbAgents;
  readonly ocfAgents: OcfAgents;
  readonly processes: Processes;
  readonly units: SystemdUnits;
  /** Whether an operation of the instance has left a process or a systemd unit behind. */
  readonly hasLeftovers: (instance: InstanceId) => boolean;
}

type CoreRunners = { readonly [Kind in keyof AgentSpecs]?: KindRunner<AgentSpecs[Kind]> };

/** The runners of the kinds that every node has loaded. */
export function coreRunners(agents: CoreAgents): CoreRunners {
  const { addresses, checks, scripts, ocfAgents, processes, units } = agents;
  const agentLog = new AgentLog(journal);
  const startFailed = (instance: InstanceId, answer: OperationResult): OperationResult => {
    agentLog.startFailed(instance, answer);
    return withProgramError(answer);
  };
  return {
    address: {
      perform(asked, signal) {
        // The start of an address that is set changes only its lifetime.
        const operation: Operation =
          asked.action === 'adopt' ? { ...asked, action: 'start' } : asked;
        return addresses.perform(operation, signal);
      },
      reportsEnds: true,
      handsOver: true,
      prepare: (operation) => addresses.prepare(operation),
      close: () => addresses.close(),
    },
    check: {
      perform: (operation, signal, { program }) => checks.perform(operation, program, signal),
    },
    fence: {
      perform: async () =>
        result('not-installed', ocf.notInstalled, 'fence devices run where `fencing:` names them'),
    },
    lsb: {
      mayMisreportStop: true,
      perform: (operation, signal, { script }) => scripts.perform(operation, script, signal),
      startFailed,
    },
    ocf: {
      mayMisreportStop: true,
      perform(operation, signal, agent) {
        const perform = (next: Operation): Promise<OperationResult> =>
          ocfAgents.perform(next, agent, signal);
        if (operation.seeks?.isReadOnly && operation.action === 'monitor') {
          const own = agentHooks.flatMap(
            (hooks) => hooks.readOnlyProbe?.(operation, perform) ?? [],
          );
          if (own[0] !== undefined) return own[0];
        } else if (operation.seeks && operation.action === 'monitor') {
          const [work] = agentHooks.flatMap((hooks) => hooks.beforeSeeking?.(operation) ?? []);
          if (work !== undefined) return work.then(() => perform(operation));
        }
        if (operation.action !== 'start') return perform(operation);
        const hasLeftovers = (): boolean => agents.hasLeftovers(operation.instance);
        return startByAgent(operation, { perform, hasLeftovers });
      },
      metadata: (agent) => ocfAgents.metadata(agent),
      environment: (operation, agent) => ocfAgents.environment(operation, agent),
      startFailed,
      ended(operation, { stderr }) {
        // A parameter check of people has its answer on their screen.
        // Regular probes would fill the journal with the same lines.
        if (operation.action !== 'validate-all' && !operation.seeks?.isReadOnly)
          agentLog.ended(operation, stderr);
      },
    },
    process: {
      perform: (operation, signal) => processes.perform(operation, signal),
      mainProcess: (instance) => processes.mainProcess(instance),
    },
    // Also for the other kinds that have a unit.
    systemd: {
      perform: (operation, signal, agent) => units.perform(operation, unitOf(agent) ?? '', signal),
      reportsEnds: true,
      handsOver: true,
      kill: (operation, agent) => units.perform(operation, unitOf(agent) ?? ''),
      close: () => units.close(),
    },
  };
}
