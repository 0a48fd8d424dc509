/** The metadata of an OCF agent (OCF resource agent API 1.1, `meta-data`). */
export interface AgentMetadata {
  readonly name: string;
  readonly version: string;
  readonly summary: string;
  readonly parameters: readonly AgentParameter[];
  readonly actions: readonly AgentActionAdvice[];
}

export interface AgentParameter {
  readonly name: string;
  readonly required: boolean;
  /** A change of it needs no restart. */
  readonly reloadable: boolean;
  /** Parameters of one group must differ between resources of this agent. */
  readonly uniqueGroup: string | undefined;
  readonly type: string;
  readonly values: readonly string[];
  readonly default: string | undefined;
  readonly summary: string;
}

/** The parameters that it takes over while its resource runs: as OCF 1.1 has it, by `reload-agent`. */
export function reloadableParameters({ actions, parameters }: AgentMetadata): readonly string[] {
  if (!actions.some(({ name }) => name === 'reload-agent')) return [];
  return parameters.filter(({ reloadable }) => reloadable).map(({ name }) => name);
}

/** How the agent's author wants an operation to be run. */
export interface AgentActionAdvice {
  readonly name: string;
  readonly timeoutMs: number | undefined;
  readonly intervalMs: number | undefined;
  /** OCF_CHECK_LEVEL. */
  readonly depth: number | undefined;
  readonly role: string | undefined;
}
