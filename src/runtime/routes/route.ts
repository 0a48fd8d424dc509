/** A route of this host, in the words of ip-route(8). */
export interface Route {
  readonly isIpv6: boolean;
  readonly table: string;
  /** With its type and its other selectors, such as `local 192.0.2.1` or `::/0 from 2001:db8::/64`. */
  readonly destination: string;
  readonly metric: string;
  readonly protocol: string;
  readonly source: string | undefined;
  readonly device: string | undefined;
  /** The gateway, the device and all other attributes. */
  readonly path: string;
}

/** Marks the routes that holdfast adds for its own use. */
export const ownProtocol = '77';

/**
 * Matches the lines of `ip route` that are of no interest, in grep -E and Perl: the kernel's local routes, and those of
 * routing daemons, which look after their own routes and may have a million.
 */
export const ignoredRoutes =
  ' table local proto kernel | proto (bird|zebra|bgp|ospf|isis|rip|babel|eigrp) | expires ';

const types = /^(?:local|broadcast|anycast|multicast|blackhole|unreachable|prohibit|throw)$/;
/** `ip` prints these words, but the kernel or `ip` refuses them in a command. */
const states = / (?:linkdown|dead|(?:rt_)?(?:offload|trap)|rt_offload_failed|error -?\d+)(?= |$)/g;

/** Reads a line of `ip -o route`. Undefined: the line is about something else. */
export function readRoute(line: string): Route | undefined {
  const words = line.replaceAll('\\', ' ').trim().split(/\s+/);
  const type = types.test(words[0] ?? '') ? words.splice(0, 1) : [];
  const [network = '', ...others] = words;
  if (!/^(?:default|[\d.]+(?:\/\d+)?|[\da-f]*:[\da-f]*:[\da-f:./]*)$/.test(network))
    return undefined;
  // The attributes of a tunnel have a `src` and a `tos` of their own.
  const [, head = '', tunnel = '', tail = ''] =
    /^(.*?)(?:( encap .*?)( (?:via|dev) .*))?$/.exec(` ${others.join(' ')}`) ?? [];
  let rest = `${head}${tunnel && ' encap'}${tail}`.replaceAll(states, '');
  const take = (name: string): string | undefined => {
    const [found = '', value] = new RegExp(` ${name} (\\S+)`).exec(rest) ?? [];
    rest = rest.replace(found, '');
    return value;
  };
  const isIpv6 = network.includes(':') || rest.includes(' pref ');
  const everything = isIpv6 ? '::/0' : '0.0.0.0/0';
  const selectors = ['from', 'tos'].flatMap((name) => {
    const value = take(name);
    return value === undefined ? [] : [name, value];
  });
  const destination = [...type, network === 'default' ? everything : network, ...selectors];
  const [table = 'main', metric = '0', protocol = 'boot', source] = [
    'table',
    'metric',
    'proto',
    'src',
  ].map(take);
  const device = / dev (\S+)/.exec(rest)?.[1];
  // The gateways of a next hop object are printed, but a command must name only the object.
  const path = rest.includes(' nhid ')
    ? rest.replaceAll(/ nexthop .*| (?:via(?: inet6?)?|dev) \S+| onlink| encap/g, '')
    : rest.replace(' encap', tunnel);
  const place = { isIpv6, table, destination: destination.join(' '), metric };
  return { ...place, protocol, source, device, path: path.trim() };
}

const tableNumbers: Readonly<Record<string, string>> = {
  default: '253',
  main: '254',
  local: '255',
};

/**
 * The arguments of `ip route add`. `ip -batch` caches the last name of a table or protocol, and overwrites its value with
 * the next number that it reads (lib/rt_names.c of iproute2). Another name in front of each name clears that cache.
 */
export function routeArguments(route: Route): string {
  const fresh = (other: string, value: string): string =>
    /^\d+$/.test(value) ? value : `${other} ${value}`;
  const table = fresh('local table', tableNumbers[route.table] ?? route.table);
  return routeText({ ...route, table, protocol: fresh('redirect proto', route.protocol) });
}

/** Two routes are the same if this text is. */
export function routeText(route: Route): string {
  const source = route.source === undefined ? '' : ` src ${route.source}`;
  return `${slotOf(route)} proto ${route.protocol}${source} ${route.path}`;
}

export function targetOf({ destination, table }: Route): string {
  return `${destination} table ${table}`;
}

/** `ip route replace` replaces a route that has the same slot. */
export function slotOf(route: Route): string {
  return `${targetOf(route)} metric ${route.metric}`;
}

/** For sorting: the kernel refuses a route while no other route leads to its gateway. */
export function directFirst(a: Route, b: Route): number {
  return Number(/\bvia /.test(a.path)) - Number(/\bvia /.test(b.path));
}

/** Whether `ip -batch` certainly reads the route as `ip` has printed it. A syntax error would end the whole batch. */
export function isBatchable({ path }: Route): boolean {
  const names =
    'via(?: inet6?)?|dev|scope(?= [a-z])|pref|weight|nhid|mtu(?: lock)?|advmss|init[cr]wnd';
  return new RegExp(`^(?:(?:(?:${names}) [\\w.:-]+|onlink|nexthop) )*$`).test(`${path} `);
}
