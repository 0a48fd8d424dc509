import { type Plain, unless } from '../../../model/config-file/plain.ts';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { durationText } from '../../../model/text/duration.ts';
import type { Check } from '../node-settings.ts';
import type { NetworkProbe } from './network-probe.ts';

const usualPorts: Readonly<Record<string, number>> = { http: 80, https: 443 };
/** A server at one of these ports is there for the clients. At others it may only report on itself. */
const clientPorts: readonly number[] = [53, 80, 443];

/**
 * The one question that a script asks its own node; undefined: it asks several, or another host.
 * @param floating the addresses of the instance, without their prefix lengths
 */
export function ownProbe(
  probes: readonly NetworkProbe[],
  floating: readonly string[],
): NetworkProbe | undefined {
  const isOwn = ({ host }: NetworkProbe): boolean => isLocal(host) || floating.includes(host);
  const questions = new Set(probes.map((probe) => JSON.stringify({ ...probe, host: '' })));
  if (questions.size !== 1 || !probes.every(isOwn)) return undefined;
  return probes.find(({ host }) => !isLocal(host)) ?? probes[0];
}

/** `health:` with the question and the times of a script. */
export function probeHealth(probe: NetworkProbe, check: Check, fall: number): Plain {
  const { scheme, host, port, path, status, text } = probe;
  const timeoutMs = Math.min(probe.timeoutMs ?? check.timeoutMs, check.timeoutMs);
  // Other nodes can only ask what is open at the floating address. A page such as /nginx_status rarely is.
  const isOpen = isLocal(host) && clientPorts.includes(port) && path.length <= 1;
  const at = isOpen ? '' : host.includes(':') ? `[${host}]` : host;
  const authority = `${at}${port === usualPorts[scheme] ? '' : `:${port}`}`;
  const url = authority === '' ? scheme : `${scheme}://${authority}${path}`;
  return {
    check: scheme === 'tcp' ? authority.replace(/^:/, '') : url,
    ...times(check, fall),
    timeout: durationText(Math.min(Math.max(timeoutMs, 50), 300_000)),
    ...unless('host', isOpen && scheme !== 'tcp' && host === 'localhost' ? host : '', ''),
    ...unless('status', status, undefined),
    ...unless('text', text, undefined),
    ...(scheme === 'https' ? { verify: false } : {}),
    ...(scheme === 'tcp' ? { 'connect-only': true } : {}),
  };
}

export function commandHealth(line: string, check: Check, fall: number): Plain {
  return { check: line, ...times(check, fall) };
}

function times({ everyMs }: Check, fall: number): Plain {
  return { every: durationText(Math.min(everyMs, 3_600_000)), fall };
}

function isLocal(host: string): boolean {
  return host === 'localhost' || isLoopback(host);
}
