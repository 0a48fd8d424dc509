import { createHash } from 'node:crypto';

/** Clients of Consul know nodes by UUIDs. This one follows from the names, so it is the same on every node and for ever. */
export function nodeUuid(clusterId: string, node: string): string {
  const digest = createHash('sha1').update(`${clusterId} ${node}`).digest();
  // Version 5 and the variant of RFC 9562.
  digest[6] = ((digest[6] ?? 0) & 0x0f) | 0x50;
  digest[8] = ((digest[8] ?? 0) & 0x3f) | 0x80;
  const hex = digest.toString('hex', 0, 16);
  return [
    [0, 8],
    [8, 12],
    [12, 16],
    [16, 20],
    [20, 32],
  ]
    .map(([from, to]) => hex.slice(from, to))
    .join('-');
}
