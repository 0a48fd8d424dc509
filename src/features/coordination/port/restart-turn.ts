import type { NodeId } from '../../../model/ids.ts';
import { COORDINATION_CERTIFICATE_LEVEL } from '../../../model/levels.ts';
import { type CoordinationServer, serves } from '../model/coordination-status.ts';

interface Server {
  readonly node: NodeId;
  readonly votes: boolean;
  readonly server: Pick<CoordinationServer, 'state'> | undefined;
}

/** A restart that fails is in the log within this time. It begins only in the first part of a turn. */
const TURN_MS = 20_000;
const BEGIN_MS = 5000;

/**
 * Whether a server that serves may restart for an upgrade now. The log does not show a short restart, so the voting servers
 * take turns by the wall clock. Each also waits until the others serve, but only while those accept its certificate:
 * later it may be the reason why they do not.
 */
export function isRestartTurn(
  self: NodeId,
  servers: readonly Server[],
  level: number,
  wallMs: number,
): boolean {
  const voters = servers.filter(({ votes }) => votes);
  const place = voters.findIndex(({ node }) => node === self);
  if (place === -1 || voters.length === 1) return true;
  const isTurn = Math.floor(wallMs / TURN_MS) % voters.length === place;
  if (!isTurn || wallMs % TURN_MS >= BEGIN_MS) return false;
  if (level >= COORDINATION_CERTIFICATE_LEVEL) return true;
  return voters.every(({ node, server }) => node === self || (server && serves(server)));
}
