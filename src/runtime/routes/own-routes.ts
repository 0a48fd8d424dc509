import type { DependentRoute } from './dependent-route.ts';
import { type Route, routeText, slotOf, targetOf } from './route.ts';

/** A script may delete a route first, and add it with the floating address as its source up to this much later. */
const REPLACEMENT_MS = 60_000;

/** Remembers the routes that the host has without floating addresses, to distinguish a changed route from an added one. */
export class OwnRoutes {
  #present = new Map<string, Route>();
  /** Newest last. */
  #gone: { readonly route: Route; readonly at: number }[] = [];

  get present(): readonly Route[] {
    return [...this.#present.values()];
  }

  add(route: Route): void {
    this.#present.set(routeText(route), route);
  }

  remove(route: Route): void {
    if (this.#present.delete(routeText(route))) this.#gone.push({ route, at: performance.now() });
  }

  /** Takes a complete list. The kernel reports neither the route that another one replaces, nor those of a device that goes down. */
  set(routes: readonly Route[]): void {
    const listed = new Map(routes.map((route) => [routeText(route), route]));
    for (const [text, route] of this.#present) if (!listed.has(text)) this.remove(route);
    this.#present = listed;
    const since = performance.now() - REPLACEMENT_MS;
    this.#gone = this.#gone.filter(({ route, at }) => at > since && !listed.has(routeText(route)));
  }

  /** @param listed all routes to the same destination in the same table, in the kernel's order */
  originOf(
    { route, address }: Pick<DependentRoute, 'route' | 'address'>,
    listed: readonly Route[],
  ): Pick<DependentRoute, 'origin' | 'previous'> {
    const isSibling = (it: Route): boolean => slotOf(it) === slotOf(route);
    const gone = this.#gone.map((it) => it.route).filter((it) => targetOf(it) === targetOf(route));
    const usable = gone.filter(({ source }) => source !== address);
    if (gone.length > 0)
      return { origin: 'host', previous: usable.findLast(isSibling) ?? usable.at(-1) };
    const own = listed.findIndex((it) => isSibling(it) && this.#present.has(routeText(it)));
    if (own < 0) return { origin: route.source === address ? 'added' : 'prepend' };
    const at = listed.findIndex((it) => routeText(it) === routeText(route));
    // The sibling may be this very route, which has lost its source meanwhile.
    if (route.isIpv6 || (at < 0 && listed[own]?.path === route.path)) return { origin: 'host' };
    return { origin: at > own ? 'append' : 'prepend' };
  }
}
