import { canonicalJson } from '../../base/canonical-json.ts';
import { readAddressList } from '../address-list.ts';
import { agentName } from '../agent-spec.ts';
import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';

/** What a definition starts on a host, whatever its resource is called. */
export interface ServiceIdentity {
  /** Two definitions with a common key are the same service. */
  readonly keys: readonly string[];
  /** The agent, if a definition with that agent and other keys may still be the same service. */
  readonly alike?: string;
}

export function identityOf({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): ServiceIdentity {
  const kind = kindOf(agent);
  if (kind.onlyChecks) return { keys: [] };
  if (kind.service !== undefined) return { keys: [`service ${kind.service(agent)}`] };
  if (kind.setsAddresses) {
    const list = readAddressList(parameters.ip ?? '');
    return { keys: typeof list === 'string' ? [] : list.map((ip) => `ip ${ip.split('/')[0]}`) };
  }
  const alike = agentName(agent);
  // Without parameters, most agents take the name of the resource for that of the service.
  if (Object.keys(parameters).length === 0) return { keys: [], alike };
  return { keys: [`${alike} ${kind.command?.(parameters) ?? canonicalJson(parameters)}`], alike };
}
