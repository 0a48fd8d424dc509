import { isIpv4, isIpv6 } from '../network/ip-address.ts';
import { SECRET_SCHEME } from '../security/secret-names.ts';
import { splitWords } from '../text/words.ts';
import { type DnsType, dnsTypes, type StatusRange } from './question.ts';

/** The line of a check, read. `host` is an IP address or a name; undefined: none is written. */
export type HealthForm =
  | { readonly kind: 'port'; readonly host: string | undefined; readonly port: number }
  | {
      readonly kind: 'http' | 'https';
      readonly host: string | undefined;
      readonly port: number;
      readonly path: string;
      readonly login: string | undefined;
    }
  | {
      readonly kind: 'dns';
      readonly host: string | undefined;
      readonly port: number;
      readonly name: string | undefined;
      readonly type: DnsType;
    }
  | { readonly kind: 'socket'; readonly path: string }
  | { readonly kind: 'command'; readonly line: string }
  | { readonly kind: 'off' };

/** The forms that are asked at an address. */
export type NetworkForm = Extract<HealthForm, { readonly port: number }>;

export interface WrongForm {
  readonly kind: 'wrong';
  readonly message: string;
  readonly hint: string;
}

export const formsHint =
  '80, /healthz, http://:8080/healthz, https://shop.example/, dns://example.org, or a command';

const usualPorts: Readonly<Record<string, number>> = { http: 80, https: 443, dns: 53, tcp: 0 };

/** `/healthz` is the path of a URL, and `/usr/local/bin/check` a program. */
const programPath =
  /^\/(?:s?bin|usr|etc|opt|root|home|srv|var|run|lib(?:64)?|snap|nix|tmp)\/|\.(?:sh|py|pl)$/;

function wrong(message: string, hint: string): WrongForm {
  return { kind: 'wrong', message, hint };
}

/**
 * The one reader of the lines of checks. Messages do not repeat the line, because it may contain a password.
 * @param ownPort the port for a line that names none, in place of the usual one of its scheme
 */
export function readHealthForm(written: string, ownPort?: number): HealthForm | WrongForm {
  const text = written.trim();
  if (/^(?:off|no|false|none)$/i.test(text)) return { kind: 'off' };
  if (/^(?:|on|yes|true|tcp|udp|ping)$/i.test(text))
    return wrong('does not say what to ask', formsHint);
  if (text === 'image') {
    return wrong(
      'the check of an image is a parameter of its container',
      'with: { health: image }',
    );
  }
  if (text.includes(SECRET_SCHEME)) {
    return wrong('cannot contain a secret', 'use a command that reads it from a file');
  }
  if (/^(?:https?|dns)$/i.test(text)) return readUrl(text.toLowerCase(), '', ownPort);
  const [, scheme, rest = ''] = /^([a-z][a-z\d+]*):\/\/(.*)$/is.exec(text) ?? [];
  if (scheme !== undefined) return readUrl(scheme.toLowerCase(), rest, ownPort);
  if (text.startsWith('unix:/')) return { kind: 'socket', path: text.slice(5) };
  if (/^(?:https?|dns|tcp|udp|port|unix)(?::|\/\/|\s+[:/\d])|^(?:GET|HEAD) \//i.test(text)) {
    return wrong('is neither a port nor a URL', formsHint);
  }
  if (/^\/\S*$/.test(text) && !programPath.test(text)) return readUrl('http', text, ownPort);
  const [, port, path] = /^(\d+|[\w.-]*:\d+|\[[^\]]*\]:\d+)(\/\S*)?$/.exec(text) ?? [];
  if (port !== undefined) {
    const authority = port.includes(':') ? port : `:${port}`;
    if (path === undefined || path === '/tcp') return readUrl('tcp', authority);
    return readUrl(path === '/udp' ? 'udp' : 'http', `${authority}${path}`);
  }
  if (/^[-+:[\d][\d\s.,:[\]a-f+-]*$/i.test(text) || isIpv6(text)) {
    return wrong('is not one port', 'such as 80 or 192.0.2.10:80');
  }
  if (/^(?:localhost|[\w-]+(?:\.[\w-]+)+)(?:\/\S*)?$/.test(text))
    return wrong(
      'has no scheme',
      'begin a URL with http:// or https://, and a program with its path',
    );
  // Such as a mistyped port, or typographic quotes.
  if (/^\d\S*$|^[^ -~]/.test(text)) return wrong('is neither a port nor a URL', formsHint);
  if (splitWords(text) === undefined) return wrong('has a quote without end', 'close the quote');
  return { kind: 'command', line: text };
}

function readUrl(scheme: string, rest: string, ownPort?: number): HealthForm | WrongForm {
  const usualPort = Object.hasOwn(usualPorts, scheme) ? usualPorts[scheme] : undefined;
  if (usualPort === undefined) {
    return wrong(
      `cannot ask by ${scheme}`,
      'use http://, https://, dns://, a TCP port, or a command',
    );
  }
  if (/[\s\p{C}]/u.test(rest))
    return wrong('has a blank or an invisible character in its URL', 'write a blank as %20');
  const [, login, authority = '', tail = ''] = /^(?:([^/?#]*)@)?([^/?#]*)([^#]*)/.exec(rest) ?? [];
  const [, inBrackets, plain, digits] =
    /^(?:\[([^\]]*)\]|([^:]*))(?::(\d+))?$/.exec(authority) ?? [];
  const host = (inBrackets ?? plain)?.toLowerCase();
  if (host === undefined || !(inBrackets === undefined ? isHost(host) : isIpv6(host))) {
    return wrong(
      'has no valid host and port',
      'such as :8080, shop.example, 192.0.2.10:80 or [2001:db8::10]:80',
    );
  }
  const port = digits === undefined ? usualPort : Number(digits);
  if (port < 1 || port > 65_535) return wrong('needs a port from 1 to 65535', 'such as 80');
  // A server listens on these; a client cannot ask them.
  const at = {
    host: ['', '0.0.0.0', '::'].includes(host) ? undefined : host,
    port: digits === undefined ? (ownPort ?? port) : port,
  };
  if (scheme === 'http' || scheme === 'https') {
    const path = (tail.startsWith('/') ? tail : `/${tail}`).replace(/[^!-~]+/g, encodeURIComponent);
    return { kind: scheme, ...at, path, login };
  }
  if (login !== undefined) return wrong(`cannot log in by ${scheme}`, 'remove the user');
  if (scheme === 'dns') return readDns(at.host, at.port, tail);
  if (tail.length > 1) return wrong('has a path, which a port does not have', 'use http://');
  return { kind: 'port', ...at };
}

/** `dns://SERVER/NAME?type=A` as in RFC 4501. A name in the place of the server is the name that is looked up. */
function readDns(host: string | undefined, port: number, tail: string): HealthForm | WrongForm {
  const [, path = '', query] = /^\/?([^?]*)(?:\?(.*))?$/.exec(tail) ?? [];
  const isNameFirst = path === '' && host !== undefined && !isIpAddress(host);
  const name = isNameFirst ? host : path === '' ? undefined : path;
  if (name !== undefined && !isHostName(name)) {
    return wrong('has no valid name to look up', 'such as dns://example.org');
  }
  const asked = query?.toUpperCase().replace(/^TYPE=/, '') ?? (name === undefined ? 'SOA' : 'A');
  const types = Object.keys(dnsTypes) as readonly DnsType[];
  const type = types.find((known) => known === asked);
  if (type === undefined)
    return wrong('has an unknown type of record', `?type= with ${types.join(', ')}`);
  return { kind: 'dns', host: isNameFirst ? undefined : host, port, name, type };
}

export function isIpAddress(host: string): boolean {
  return isIpv4(host) || isIpv6(host);
}

export function isHostName(text: string): boolean {
  return (
    text.length < 254 && /^[\w-]{1,63}(?:\.[\w-]{1,63})*\.?$/.test(text) && !/^[\d.]+$/.test(text)
  );
}

function isHost(text: string): boolean {
  return text === '' || isIpv4(text) || isHostName(text);
}

/** Reads `200`, `200-299`, `2xx`, or several with commas between. Undefined: it is something else. */
export function readStatuses(text: string): readonly StatusRange[] | undefined {
  const ranges = text
    .trim()
    .split(/\s*,\s*|\s+/)
    .map((item): StatusRange | undefined => {
      const range = item.replace(/^(\d)xx$/i, '$100-$199');
      const [, first, last = first] = /^([2-5]\d\d)(?:-([2-5]\d\d))?$/.exec(range) ?? [];
      return Number(first) <= Number(last) ? [Number(first), Number(last)] : undefined;
    });
  return ranges.every((range) => range !== undefined) ? ranges : undefined;
}
