import { type AgentElement, agentElement, children, isSet, summaryOf } from '../agent-xml.ts';

/** The metadata of a fence agent (`action=metadata`). */
export interface FenceMetadata {
  /** What the agent calls itself. */
  readonly name: string | undefined;
  readonly parameters: readonly FenceParameter[];
  /** The agent cuts off storage, and only the node itself can have itself let in again. */
  readonly unfences: boolean;
  /** The names of its actions. */
  readonly actions: readonly string[];
}

export interface FenceParameter {
  readonly name: string;
  readonly required: boolean;
  /** Another name is to be used. */
  readonly deprecated: boolean;
  /** The older name that does as well. */
  readonly obsoletes: string | undefined;
  readonly summary: string;
}

/** Parses the output of an agent; undefined: it is not the XML of an agent. */
export function parseFenceMetadata(xml: string): FenceMetadata | undefined {
  const agent = agentElement(xml);
  if (agent === undefined) return undefined;
  const actions = children(agent, 'actions', 'action');
  return {
    name: agent.attributes.name,
    actions: actions.map(({ attributes }) => attributes.name ?? ''),
    parameters: children(agent, 'parameters', 'parameter').map(readParameter),
    unfences: actions.some(
      ({ attributes: { name, automatic, on_target: onTarget } }) =>
        name === 'on' && isSet(automatic) && isSet(onTarget),
    ),
  };
}

function readParameter(element: AgentElement): FenceParameter {
  const { name = '', required, deprecated, obsoletes } = element.attributes;
  return {
    name,
    required: isSet(required),
    deprecated: isSet(deprecated),
    obsoletes: obsoletes || undefined,
    summary: summaryOf(element),
  };
}
