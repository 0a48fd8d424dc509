import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { addressText } from '../../../model/network/address-port.ts';
import type { Remedy } from '../../../model/quorum/survival.ts';
import { listText } from '../../../model/reason-text.ts';
import { type Binding, type BoundSocket, isWildcard } from '../model/binding.ts';
import { DNS_PORT } from '../model.ts';
import { setHealth } from './set-health.ts';

export interface BindingReport extends Omit<Binding, 'run'> {
  readonly server: ResourceId;
  readonly holder: NodeId;
  /** Its floating addresses on that node. */
  readonly addresses: readonly string[];
  /** A value of `health` that asks its DNS port. Undefined: it has none at these addresses. */
  readonly health?: string | undefined;
  /** The resource whose `health` checks the server by a command or a socket. */
  readonly checkedBy?: ResourceId | undefined;
  /** The warm standby or the clone that starts the server on nodes without the address. */
  readonly copiedBy?: { readonly kind: 'group' | 'clone'; readonly id: ResourceId } | undefined;
}

export function bindingProblems(report: BindingReport): readonly StatusProblem[] {
  const { kind, server, holder, addresses, sockets, checkedBy, copiedBy } = report;
  if (kind === 'udp') return [];
  const isLoopback = kind === 'loopback';
  const instead = sockets.length === 0 ? '' : `, only at ${socketsText(sockets)}`;
  const why = isLoopback
    ? ''
    : ': a server that binds to specific addresses misses one that is added after it has started';
  const text = `${server} runs on ${holder}, but does not listen at ${listText(addresses)}${instead}. Clients get no answer, and nothing is restarted or moved. Let it listen on all addresses${why}`;
  const restart = {
    // The address leaves a copy before its restart, so a restart alone repairs nothing.
    text: copiedBy || isLoopback ? 'after that change' : 'after that change, or to repair it once',
    command: `holdfast resource restart ${server}`,
  };
  const remedies: Remedy[] = [restart];
  if (copiedBy?.kind === 'group' && !isLoopback) {
    const command = `holdfast resource set ${copiedBy.id} warm-standby=false`;
    remedies.push({ text: 'or start it after the address', command });
  }
  // `health=off` would also remove the check that the resource has.
  if (checkedBy === undefined)
    remedies.push({
      text: 'if that is intended',
      command: `holdfast resource set ${server} health=off`,
    });
  return [{ ...problem('warning', 'port-fails', server, text, restart.command), remedies }];
}

export function bindingAdvice(report: BindingReport): readonly Remedy[] {
  const { kind, server, addresses, sockets, health, checkedBy } = report;
  const floating = listText(addresses);
  if (kind !== 'udp') return [];
  const open = sockets.filter(isWildcard);
  const risk = `may reply from the node's own address instead of ${floating}, and clients discard such replies`;
  if (health !== undefined && checkedBy === undefined) {
    const more = open.length === 0 ? '' : `. It listens on all addresses, so it ${risk}`;
    const text = `${server} listens at UDP port ${DNS_PORT} and has no health check: if it hangs, it is not restarted or moved${more}`;
    return [{ text, command: setHealth(server, health) }];
  }
  if (open.length === 0) return [];
  const ports = listText([...new Set(open.map(({ port }) => String(port)))]);
  return [
    {
      text: `${server} listens on all addresses at UDP port ${ports}, so it ${risk}`,
      command:
        'check it with a client on another host. OpenVPN needs "multihome", and Unbound "interface-automatic"; other servers can listen at the floating address alone',
    },
  ];
}

/** `192.0.2.1:53 (TCP, UDP)` */
function socketsText(sockets: readonly BoundSocket[]): string {
  const places = [...Map.groupBy(sockets, addressText)].map(
    ([place, same]) => `${place} (${same.map((it) => it.protocol.toUpperCase()).join(', ')})`,
  );
  return places.length > 2
    ? `${places[0]} and ${places.length - 1} other places`
    : listText(places);
}
