import { canonicalJson } from '../../base/canonical-json.ts';
import { agentName } from '../agents/agent-spec.ts';
import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import {
  addressIdentity,
  isLinkLocal,
  type PlacedAddress,
  plainAddress,
} from '../network/address-identity.ts';
import { readAddressList } from '../network/address-list.ts';

/** What a definition starts on a host, whatever its resource is called. */
export interface ServiceIdentity {
  /** Two definitions with a common key are the same service. */
  readonly keys: readonly string[];
  /** The agent, if a definition with that agent and other keys may still be the same service. */
  readonly alike?: string;
}

/** @param repeated the uses of link-local addresses that only their devices keep apart */
export function identityOf(
  { agent, parameters }: Pick<PrimitiveConfig, 'agent' | 'parameters'>,
  repeated: readonly PlacedAddress[] = [],
): ServiceIdentity {
  const kind = kindOf(agent);
  if (kind.onlyChecks) return { keys: [] };
  if (kind.service !== undefined) return { keys: [`service ${kind.service(agent)}`] };
  if (kind.setsAddresses) {
    const list = readAddressList(parameters.ip ?? '');
    const all = typeof list === 'string' ? [] : list;
    const identities = all.flatMap((ip) => identitiesOf(ip, parameters.device, repeated));
    return { keys: identities.map((identity) => `ip ${identity}`) };
  }
  const alike = agentName(agent);
  // Without parameters, most agents take the name of the resource for that of the service.
  if (Object.keys(parameters).length === 0) return { keys: [], alike };
  return { keys: [`${alike} ${kind.command?.(parameters) ?? canonicalJson(parameters)}`], alike };
}

/** A single use stays the same service with another `device`, which may be another name of the same one. */
function identitiesOf(
  ip: string,
  device: string | undefined,
  repeated: readonly PlacedAddress[],
): readonly string[] {
  const uses = isLinkLocal(ip)
    ? repeated.filter(({ address }) => address === plainAddress(ip))
    : [];
  if (uses.length === 0) return ip.split('/', 1);
  return (device === undefined ? uses : [{ address: plainAddress(ip), device }]).map(
    addressIdentity,
  );
}
