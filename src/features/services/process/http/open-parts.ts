import { isIpv4 } from '../../../../model/network/ip-address.ts';
import { type HostAddress, listenAddresses } from '../../../../model/network/listen-addresses.ts';
import {
  type DiscoveryFile,
  type DiscoveryPart,
  formerRules,
  listenOf,
} from '../../model/discovery.ts';

type Listening = Pick<DiscoveryFile, 'listen' | 'listenFor' | 'rules'>;

export const httpParts: readonly DiscoveryPart[] = ['services', 'keys', 'page'];

/** Why a client on another machine may not ask for a path at this address of the node without a token; undefined: it may. */
export function closedText(
  path: string,
  asked: string,
  settings: Listening,
  present: readonly HostAddress[],
): string | undefined {
  const part = partOf(path);
  const isNamedOnly = part === 'keys' && !(settings.rules ?? formerRules).listenOpensKeys;
  const names = listenOf(isNamedOnly ? { ...settings, listen: [] } : settings, part);
  const open = listenAddresses(names, present);
  const wildcards = isIpv4(asked) ? ['::', '0.0.0.0'] : ['::'];
  if ([asked, ...wildcards].some((address) => open.includes(address))) return undefined;
  return `Permission denied: ${asked} is not open for ${part}. Send a valid token, or add the address to \`listen-for.${part}\` in \`discovery:\``;
}

function partOf(path: string): DiscoveryPart {
  if (path === '/') return 'page';
  return /^\/v1\/(?:kv|session)(?:\/|$)/.test(path) ? 'keys' : 'services';
}
