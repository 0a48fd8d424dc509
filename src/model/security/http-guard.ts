import { isIpv4, isIpv6 } from '../network/ip-address.ts';

/** The headers of a request, by their names in small letters. */
type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The names under which clients may ask a port. */
export interface OwnNames {
  readonly nodes: readonly string[];
  /** The option `http-names`. */
  readonly configured: string | undefined;
  /** The cluster's own domain in DNS, with all names below it. */
  readonly domain?: string | undefined;
  /** Reads a file of this host; may throw. It is called only for a name that is not known otherwise. */
  readonly read: (path: string) => string;
}

const namePattern = /^(?:\*\.)?[a-z0-9_-]+(?:\.[a-z0-9_-]+)*$/;
const hostPattern = /^(?:\[([0-9a-f:.]+)(?:%[\w.%-]+)?\]|([a-z0-9_.-]{1,254}?)\.?)(?::\d*)?$/;

/** The names of the option `http-names`; a text says what is wrong with it. */
export function readHttpNames(text: string | undefined): readonly string[] | string {
  const names = (text ?? '')
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((name) => name !== '');
  const wrong = names.find((name) => !namePattern.test(name));
  return wrong === undefined ? names : `'${wrong.slice(0, 80)}' is not a host name`;
}

/**
 * Why a request to an HTTP port of a node is refused; undefined: it may pass. A browser that reaches the port sends requests
 * for every page that it shows. Such a page either says where it comes from, or uses a name of its own that resolves to
 * this host (DNS rebinding). `mayPass` decides about a host name that is unknown, and could be added to `http-names`.
 */
export function httpRefusal(
  headers: Headers,
  own: OwnNames,
  mayPass: (name: string) => boolean = () => false,
): string | undefined {
  if (isFromForeignPage(headers)) return 'requests from other web pages are refused';
  const host = String(headers.host ?? '').toLowerCase();
  // HTTP/1.0, as in health checks. Browsers always send a name.
  if (host === '') return undefined;
  const [, address, name] = hostPattern.exec(host) ?? [];
  if (isIpv6(address ?? host)) return undefined;
  if (name === undefined) return 'the header Host is malformed';
  if (isIpv4(name) || isOwn(name, own)) return undefined;
  if (namePattern.test(name) && mayPass(name)) return undefined;
  const names = [...configuredNames(own.configured), name].join(',');
  return `${name} is not a known name of this cluster. If it is yours: holdfast set http-names='${names}'`;
}

/** A link that a person follows is none: the other page cannot read the answer, and GET changes nothing. */
function isFromForeignPage(headers: Headers): boolean {
  const { origin, host, 'sec-fetch-site': site, 'sec-fetch-mode': mode } = headers;
  if (site === 'same-origin') return false;
  if (origin !== undefined) return String(origin).replace(/^https?:\/\//, '') !== host;
  return (site === 'cross-site' || site === 'same-site') && mode !== 'navigate';
}

function isOwn(name: string, own: OwnNames): boolean {
  const nodes = own.nodes.map((node) => node.toLowerCase());
  const domains = own.domain === undefined ? [] : [`*.${own.domain}`];
  const patterns = [
    'localhost',
    '*.localhost',
    ...nodes,
    ...domains,
    ...configuredNames(own.configured),
  ];
  return fitsOne(name, patterns) || longNames(nodes, own).includes(name);
}

/** Whether the option `http-names` has this name. */
export function isConfiguredName(name: string, configured: string | undefined): boolean {
  return fitsOne(name, configuredNames(configured));
}

function fitsOne(name: string, patterns: readonly string[]): boolean {
  return patterns.some((pattern) =>
    pattern.startsWith('*.') ? name.endsWith(pattern.slice(1)) : name === pattern,
  );
}

/** The names of the option `http-names`; none if it is invalid. */
export function configuredNames(configured: string | undefined): readonly string[] {
  const names = readHttpNames(configured);
  return typeof names === 'string' ? [] : names;
}

/** The other names that this host has for itself and for the nodes, such as `alpha.example.org`. */
function longNames(nodes: readonly string[], { read }: OwnNames): readonly string[] {
  const linesOf = (path: string): readonly (readonly string[])[] => {
    try {
      return read(path)
        .toLowerCase()
        .split('\n')
        .map((line) =>
          line
            .replace(/[#;].*/, '')
            .trim()
            .split(/\s+/),
        );
    } catch {
      return [];
    }
  };
  const short = [...nodes, ...linesOf('/etc/hostname').flat()].filter((name) => name !== '');
  const domains = linesOf('/etc/resolv.conf')
    .filter(([keyword]) => keyword === 'search' || keyword === 'domain')
    .flatMap((words) => words.slice(1).map((domain) => domain.replace(/\.$/, '')));
  const aliases = linesOf('/etc/hosts')
    .filter((words) => words.some((word) => short.includes(word)))
    .flatMap((words) => words.slice(1));
  return [...short, ...aliases, ...domains.flatMap((it) => short.map((name) => `${name}.${it}`))];
}
