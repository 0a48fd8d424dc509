import { setTimeout as pause } from 'node:timers/promises';
import { floatingIp } from '../../e2e/cluster.ts';
import type { Host } from '../../lab/host.ts';
import { byReload, byRule, type Undo } from './catalogue.ts';
import type { HoldfastPair } from './managers.ts';

/** Something that looks like a fault of one node, and that no move can cure. */
type Control = (pair: HoldfastPair, active: Host) => Promise<readonly Undo[]>;

const watchedMs = 30_000;

export const controls: Readonly<Record<string, Control>> = {
  /** nginx serves 50 requests a second, lets 200 wait, and refuses the others. The clients send twice as many. */
  'overload of the service': async ({ lab }) => {
    const limited = byReload({ location: 'limit_req zone=capacity burst=200;' });
    const undos = await Promise.all(lab.hosts.map(limited));
    const clients = await lab.observe({ address: floatingIp, intervalMs: 10 });
    return [() => clients.stop(), ...undos];
  },
  'dead database behind all nodes': ({ lab }) =>
    Promise.all(lab.hosts.map(byReload({ location: 'proxy_pass http://127.0.0.1:5432;' }))),
  'broken observer': ({ lab }, active) =>
    Promise.all(
      lab.hosts
        .filter((host) => host !== active)
        .map(byRule('output', 'oifname != lo tcp dport 80 drop')),
    ),
};

/** How often the address is started on another node, and a server is started again, while a control lasts. */
export async function chasesOf(
  pair: HoldfastPair,
  control: Control,
): Promise<{ readonly moves: number; readonly restarts: number }> {
  const active = await pair.steady();
  const since = await pair.cluster.lastEvent();
  const undos = await control(pair, active);
  await pause(watchedMs);
  const events = await pair.cluster.events(undefined, since);
  for (const undo of undos) await undo();
  const starts = events.flatMap(({ what }) =>
    what.kind === 'ordered' && what.action === 'start' ? [what.instance] : [],
  );
  const moves = starts.filter((instance) => instance === 'ip').length;
  return { moves, restarts: starts.length - moves };
}
