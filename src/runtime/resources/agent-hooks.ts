import * as registry from '../../features/hooks.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { Lack } from '../../model/readiness/lacks.ts';
import type { Need } from '../../model/readiness/needs.ts';

/**
 * The work on the host for an OCF agent that a feature knows. The feature exports it from its `hooks.ts`, and imports only
 * types from this file. Every agent loads that file, so it loads the rest with `import()`.
 */
export interface AgentHooks {
  /** In place of a probe that would change the host, while another program may be in charge. Undefined: another agent. */
  readOnlyProbe?(
    probe: Operation,
    perform: (operation: Operation) => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined;
  /** Called before any other probe whose result may lead to a takeover of what runs. Undefined: another agent. */
  beforeSeeking?(probe: Operation): Promise<unknown> | undefined;
  /** What this host lacks, for each of the `needKinds` of the agent. Changes nothing. */
  readonly lacks?: {
    readonly [Kind in Need['kind']]?: (need: Need) => Promise<Omit<Lack, 'resources'> | undefined>;
  };
}

export const agentHooks: readonly AgentHooks[] = Object.values(registry);
