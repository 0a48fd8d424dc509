import type { BalancerView, SeenServer } from './balancer-view.ts';
import { type BackEndSection, type BalancerSettings, isFallback } from './haproxy-file.ts';
import type { FarmServer } from './wanted-servers.ts';

/** The back ends as they must be, and the process in which they are now. */
export interface ServerChange {
  readonly settings: BalancerSettings;
  readonly servers: readonly FarmServer[];
  readonly view: BalancerView;
  /** Whether the connections of a server that leaves have had their time. */
  isOverdue(server: string): boolean;
}

/** The next commands of HAProxy's runtime API; empty: everything is as it must be. Each may be lost or repeated. */
export function serverCommands(change: ServerChange): readonly string[] {
  const { settings, servers, view } = change;
  return settings.sections.flatMap((section) => {
    const seen = view.sections.get(section.name);
    // It comes with the reload that is still to be done.
    if (seen === undefined) return [];
    const wanted = new Set(servers.map(({ name }) => name));
    // Nothing is left: it is more probable that the list is wrong than that nothing serves.
    const gone =
      servers.length === 0
        ? []
        : [...seen.values()].filter(({ name }) => !wanted.has(name) && !isFallback(name));
    return [
      ...servers.flatMap((server) => presentCommands(section, server, seen.get(server.name))),
      ...gone.flatMap((server) => leavingCommands(section, server, change)),
    ];
  });
}

function presentCommands(
  { name: section, options, hasCookie }: BackEndSection,
  { name, share }: FarmServer,
  seen: SeenServer | undefined,
): readonly string[] {
  const server = `${section}/${name}`;
  // A new server is out of service until the last of these commands, so a group that was cut short is repeated.
  const begin = [
    // HAProxy 2.6 gives a new server no cookie before this.
    ...(hasCookie ? [`enable dynamic-cookie backend ${section}`] : []),
    ...(/\bcheck\b/.test(options) ? [`enable health ${server}`] : []),
    `set server ${server} state ready`,
  ];
  if (seen === undefined) {
    const words = ['add server', server, name, options, `weight ${share}`];
    return [words.filter((word) => word !== '').join(' '), ...begin];
  }
  return [
    ...(seen.share === share ? [] : [`set server ${server} weight ${share}`]),
    ...(seen.isOut ? begin : []),
  ];
}

/**
 * A server that leaves gets nothing new, also no clients with its cookie. It is removed once its connections have ended, or
 * their time is over. A server that does not work has no use for that time.
 */
function leavingCommands(
  { name: section }: BackEndSection,
  { name, isOut, works, clients }: SeenServer,
  { isOverdue }: ServerChange,
): readonly string[] {
  const server = `${section}/${name}`;
  const mayEnd = !works && !isOut;
  const end =
    clients > 0 && (mayEnd || isOverdue(name)) ? [`shutdown sessions server ${server}`] : [];
  if (!isOut) return [`set server ${server} state maint`, ...end];
  return clients > 0 && end.length === 0 ? [] : [...end, `del server ${server}`];
}
