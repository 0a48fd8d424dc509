import { nearestWord } from '../../base/nearest-word.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { parseAgent } from '../../model/agents/agent-spec.ts';
import { UserError } from '../user-error.ts';

/**
 * The full name of an agent without class and provider, as pcs and crmsh allow it: `IPaddr2` is
 * `ocf:heartbeat:IPaddr2`. Throws a `UserError` where several agents or none have the name.
 */
export async function fullAgentName(client: ControlClient, name: string): Promise<string> {
  if (name.includes(':') || parseAgent(name) !== undefined) return name;
  const { agents } = await client.ask('agents', {});
  const ownName = (agent: string): string => agent.slice(agent.lastIndexOf(':') + 1);
  const meant = agents.filter((agent) => ownName(agent).toLowerCase() === name.toLowerCase());
  const [only, ...others] = meant;
  if (only !== undefined && others.length === 0) return only;
  if (only !== undefined) {
    throw new UserError(
      'bad-request',
      `'${name}' is ambiguous: ${meant.join(' or ')}`,
      'use the full name',
    );
  }
  const near = nearestWord(name, agents.map(ownName));
  const hint =
    near === undefined
      ? 'holdfast resource agents'
      : `did you mean ${agents.find((agent) => ownName(agent) === near)}?`;
  throw new UserError('not-found', `this node has no agent '${name}'`, hint);
}
