import type { ResourceId } from '../../../model/ids.ts';
import { addressText, readAddressPort } from '../../../model/network/address-port.ts';

export interface BoundSocket {
  readonly protocol: 'tcp' | 'udp';
  /** `0.0.0.0` and `::` stand for all addresses. */
  readonly address: string;
  readonly port: number;
}

/**
 * `udp`: these UDP sockets serve a floating address. `elsewhere`: no socket does, and the server listens at these instead.
 * `loopback`: the same, but only its own host can reach them.
 */
const kinds = ['udp', 'elsewhere', 'loopback'] as const;

/** What the holder of a floating address knows about the sockets of a server, beyond the TCP ports that serve the address. */
export interface Binding {
  readonly kind: (typeof kinds)[number];
  /** As in `PortFault`. */
  readonly run: number;
  readonly sockets: readonly BoundSocket[];
}

const PREFIX = 'holdfast-sockets-';

/** The attribute in which the node of a server publishes its binding. */
export function bindingAttribute(server: ResourceId): string {
  return PREFIX + server;
}

export function isBindingAttribute(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** `elsewhere 17 udp/192.0.2.1:53 tcp/192.0.2.1:53` */
export function bindingValue({ kind, run, sockets }: Binding): string {
  return [kind, run, ...sockets.map((it) => `${it.protocol}/${addressText(it)}`)].join(' ');
}

/** Undefined: the value is about another run, or a user has overwritten it. */
export function readBinding(value: string | undefined, run: number): Binding | undefined {
  const [first, second, ...words] = value?.split(' ') ?? [];
  const kind = kinds.find((it) => it === first);
  if (kind === undefined || second !== String(run)) return undefined;
  const sockets = words.flatMap((word): readonly BoundSocket[] => {
    const place = readAddressPort(word.slice(4));
    return place ? [{ protocol: word.startsWith('udp/') ? 'udp' : 'tcp', ...place }] : [];
  });
  return { kind, run, sockets };
}

export function isWildcard({ address }: Pick<BoundSocket, 'address'>): boolean {
  return address === '0.0.0.0' || address === '::';
}
