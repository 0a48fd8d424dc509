import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { parametersOn } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import type { Origin } from './mistake.ts';
import type { NodeSettings } from './node-settings.ts';
import type { Remarks } from './remarks.ts';

/**
 * Looks for the addresses, routes, notify scripts and checks of each node in the finished configuration, and notes those that
 * it does not have on that node. This does not trust the code that has merged the nodes.
 * @param replaced the keys of the checks in whose place it has a server
 */
export function noteLost(
  nodes: readonly NodeSettings[],
  config: ClusterConfig,
  replaced: ReadonlySet<string>,
  remarks: Remarks,
): void {
  const leftOut = remarks.leftOutLines();
  const lost = (at: Origin, what: string): void => {
    const text = `${what} differs between the nodes, and the setting of another node counts`;
    if (!leftOut.has(at)) remarks.decide([], at, text, 'left-out');
  };
  for (const { node = '', instances, groups, checks } of nodes) {
    const all = primitivesOn(node, config).map((it) => ({
      ...it,
      given: parametersOn(it, node, {}),
    }));
    const byIp = Map.groupBy(
      all.flatMap(({ given }) => given.ip?.split(',').map((ip) => ({ ip, given })) ?? []),
      ({ ip }) => ip,
    );
    const has = (key: string, text: string): boolean =>
      all.some(({ given }) => given[key]?.includes(text));
    for (const { addresses, network } of instances.filter(({ at }) => !leftOut.has(at))) {
      for (const { ip, device, label, mac, at } of addresses) {
        const isThere = byIp
          .get(ip)
          ?.some(
            ({ given }) =>
              given.label === label &&
              given.mac === mac?.mac &&
              given.device === (device ?? given.device),
          );
        if (!isThere) lost(at, `virtual_ipaddress ${ip}`);
      }
      for (const { words, at } of network)
        if (!has('command', words)) lost(at, `the route or rule '${words}'`);
    }
    const trackings = [...instances, ...groups].filter(({ at }) => !leftOut.has(at));
    for (const [key, { command, at }] of trackings.flatMap((it) => Object.entries(it.scripts))) {
      if (!has(key, command)) lost(at, key === 'any' ? 'notify' : `notify_${key}`);
    }
    const tracked = new Set(trackings.flatMap(({ tracks }) => tracks.map(({ check }) => check)));
    for (const [key, { origin, command, everyMs, timeoutMs, at }] of checks) {
      const isThere = all.some(
        ({ given, operations: { monitors } }) =>
          given.command === command &&
          monitors[0]?.intervalMs === everyMs &&
          monitors[0].timeoutMs === timeoutMs,
      );
      if (tracked.has(key) && !isThere && !replaced.has(key))
        lost(at, `${origin}: its interval or timeout`);
      if (!tracked.has(key) && !leftOut.has(at))
        remarks.leftOut([], at, `${origin}: no instance uses it`);
    }
  }
}

function primitivesOn(
  node: string,
  { resources, rules }: ClusterConfig,
): readonly PrimitiveConfig[] {
  const elsewhere = rules.flatMap((it) =>
    it.kind === 'only' && !it.nodes.some((name) => name === node) ? it.resource : [],
  );
  return resources.filter(({ id }) => !elsewhere.includes(id)).flatMap(primitivesOf);
}
