import { isIpv4, isIpv6 } from './ip-address.ts';

/** An address that shows whether a node is connected. */
export interface ReachTarget {
  readonly address: string;
  /** Undefined: it is pinged; otherwise it must accept TCP connections at this port. */
  readonly port: number | undefined;
}

/** One gateway and one or two other hosts are enough; more would only cost packets. */
const TARGETS_MAX = 8;

/**
 * The addresses of the option `reach`, with commas between them: `192.0.2.1`, `192.0.2.1:443`, `[2001:db8::1]:443`.
 * @returns what is wrong with the text, if it cannot be read
 */
export function readReachTargets(text: string): readonly ReachTarget[] | string {
  const items = text.split(/[\s,]+/).filter((item) => item !== '');
  if (items.length === 0) return 'no address';
  if (items.length > TARGETS_MAX) return `more than ${TARGETS_MAX} addresses`;
  const targets = items.map(readTarget);
  const wrong = targets.indexOf(undefined);
  if (wrong >= 0) return `'${items[wrong]}' is neither an IP address nor ADDRESS:PORT`;
  return targets.filter((target) => target !== undefined);
}

function readTarget(text: string): ReachTarget | undefined {
  if (isIpv4(text) || isIpv6(text)) return { address: text, port: undefined };
  const [, v6, v4, digits] = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  const isSound = (v6 !== undefined && isIpv6(v6)) || (v4 !== undefined && isIpv4(v4));
  if (!isSound || port < 1 || port > 65_535) return undefined;
  return { address: v6 ?? v4 ?? '', port };
}
