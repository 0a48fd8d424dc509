import { ownProtocol, type Route, type RouteChange, slotOf } from './route.ts';

/** A route that the kernel deletes, changes or makes useless when a floating address goes (docs/dev/adr/0160). */
export interface DependentRoute {
  readonly route: Route;
  readonly address: string;
  /**
   * - `host`: the host had a route to this destination, and keeps one for good.
   * - `added`: the route came after the address, and ends when the address is stopped.
   * - `prepend`, `append`: the same, but the route needs no substitute, and this command puts it back.
   */
  readonly origin: 'host' | 'added' | 'prepend' | 'append';
  /** The route of the host that this one has replaced, if it was seen. */
  readonly previous?: Route | undefined;
  /** The host's own address on the device of the route. */
  readonly ownAddress?: string | undefined;
}

/** The route that the host has while the address is away. */
export function substituteOf(dependent: DependentRoute): Route | undefined {
  const { route, address, origin, previous, ownAddress } = dependent;
  if (origin !== 'host' && origin !== 'added') return undefined;
  if (route.source !== address) return route;
  if (previous !== undefined)
    return { ...route, source: previous.source, protocol: previous.protocol };
  return { ...route, source: route.protocol === 'kernel' ? ownAddress : undefined };
}

/**
 * A copy of the substitute in the table `default`, which the kernel reads if `main` has no route. It keeps the host on the
 * network when the address expires while no process of holdfast runs.
 */
export function spareOf(dependent: DependentRoute): Route | undefined {
  const route = substituteOf(dependent);
  if (route?.table !== 'main' || route.isIpv6 || route === dependent.route) return undefined;
  return { ...route, table: 'default', protocol: ownProtocol };
}

export function isSpare({ table, protocol }: Route): boolean {
  return table === 'default' && protocol === ownProtocol;
}

export function routeCommand(
  verb: RouteChange['verb'],
  route: Route | undefined,
): readonly RouteChange[] {
  return route === undefined ? [] : [{ kind: 'route', verb, route }];
}

/** The commands for after the removal of the address. Some fail even if all is well, and a repetition changes nothing. */
export function commandsWithout(dependent: DependentRoute): readonly RouteChange[] {
  const { route, address, previous } = dependent;
  const substitute = substituteOf(dependent);
  if (route.isIpv6) return routeCommand('replace', substitute);
  return [
    ...routeCommand('prepend', substitute),
    // In other tables than `main`, and during a handover, the kernel keeps the route with a source that no longer works.
    ...routeCommand('del', route.source === address ? route : undefined),
    // These two succeed only if the substitute was refused, because its source or its gateway is gone too.
    ...routeCommand('add', substitute?.source ? { ...route, source: undefined } : undefined),
    ...routeCommand('add', previous && slotOf(previous) === slotOf(route) ? previous : undefined),
  ];
}

/** The commands for after the return of the address. */
export function commandsWith({ route, origin }: DependentRoute): readonly RouteChange[] {
  return routeCommand(origin === 'host' || origin === 'added' ? 'replace' : origin, route);
}
