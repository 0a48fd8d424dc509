import type { LinkView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import type { Packet } from '../../../src/core/membership/packet.ts';
import type { HeartWorld, Host } from './heart-world.ts';

export interface Sent {
  readonly at: number;
  readonly from: string;
  readonly to: string;
  readonly link: string;
  readonly packet: Packet;
}

/** Lets the hearts calm down, and records every packet from then on. */
export function calmed(world: HeartWorld): { world: HeartWorld; sent: Sent[] } {
  const sent: Sent[] = [];
  world.runFor(12_000);
  const { carry } = world;
  world.carry = (from, to, link, packet) => {
    sent.push({ at: world.now, from, to, link, packet });
    return carry(from, to, link, packet);
  };
  return { world, sent };
}

/** The times of the notes of one kind. */
export function notesOf(host: Host, kind: string): readonly number[] {
  return host.notes.filter(({ note }) => note.kind === kind).map(({ at }) => at);
}

/** The peers in the newest view. */
export function peersOf(host: Host): readonly PeerView[] {
  const message = host.told.findLast((item) => item.message.kind === 'view')?.message;
  return message?.kind === 'view' ? message.view.peers : [];
}

export function linksOf(host: Host, peer: string): readonly LinkView[] {
  return peersOf(host).find(({ node }) => node === peer)?.links ?? [];
}
