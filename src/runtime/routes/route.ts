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

/** `replace` takes the place of a route with the same slot, and `prepend` and `append` stand beside it. */
export interface RouteChange {
  readonly kind: 'route';
  readonly verb: 'add' | 'replace' | 'prepend' | 'append' | 'del';
  readonly route: Route;
}

/** Routing daemons look after their own routes, and may have a million: Zebra, BIRD, Babel, and FRR's BGP, IS-IS, OSPF, RIP and EIGRP. */
export const ignoredProtocols: readonly number[] = [11, 12, 42, 186, 187, 188, 189, 192];

/** The names that are the same on every host. Other tables and protocols go by their numbers. */
export const routeTables: ReadonlyMap<number, string> = new Map([
  [253, 'default'],
  [254, 'main'],
  [255, 'local'],
]);
export const routeProtocols: ReadonlyMap<number, string> = new Map([
  [1, 'redirect'],
  [2, 'kernel'],
  [3, 'boot'],
  [4, 'static'],
  [9, 'ra'],
  [16, 'dhcp'],
]);

/** A line for `ip -batch`. It has numbers instead of names, because `ip` confuses the two after it has read both (lib/rt_names.c). */
export function routeCommandText({ verb, route }: RouteChange): string {
  const numbered = (name: string, names: ReadonlyMap<number, string>): string =>
    String(names.entries().find(([, known]) => known === name)?.[0] ?? name);
  const table = numbered(route.table, routeTables);
  const protocol = numbered(route.protocol, routeProtocols);
  return `route ${verb} ${routeText({ ...route, table, protocol })}`;
}

/** Agents before feature level 28 wrote `local table` and `redirect proto` in front of names. */
const commandPattern =
  /^route (add|replace|prepend|append|del) (.+?) table (?:local table )?(\S+) metric (\d+) proto (?:redirect proto )?(\S+)(?: src (\S+))? (.*)$/;

/** The reverse of `routeCommandText`. Undefined: the line is something else. */
export function readRouteCommand(line: string): RouteChange | undefined {
  const [, verb, destination = '', table = '', metric = '', protocol = '', source, path = ''] =
    commandPattern.exec(line) ?? [];
  if (verb === undefined) return undefined;
  const place = { isIpv6: destination.includes(':'), table, destination, metric };
  const route = { ...place, protocol, source, device: /\bdev (\S+)/.exec(path)?.[1], path };
  return { kind: 'route', verb: verb as RouteChange['verb'], route };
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
