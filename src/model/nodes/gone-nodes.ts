import type { Command } from '../command.ts';
import { HISTORY_LEVEL } from '../levels.ts';
import type { MemberStatus } from '../status.ts';

/** A node that is no member any more, with the certificate that it had. */
export type RemovedNode = Pick<MemberStatus, 'node' | 'fingerprint'>;

/** A person confirms that nodes are off for good. */
export interface GoneWord {
  readonly by: string;
  readonly atMs: number;
  /** The feature level of the cluster. */
  readonly level: number;
  readonly newDatagramSecret: string | undefined;
}

/** The commands that remove such a node, whatever the state says about it. */
export function goneCommands(
  { node, incarnation, presence }: MemberStatus,
  { by, atMs, level, newDatagramSecret }: GoneWord,
): readonly Command[] {
  const silence = level >= HISTORY_LEVEL ? { silentMs: 'unknown' as const } : {};
  const lost = { kind: 'lost', node, incarnation, atMs, ...silence } as const;
  return [
    ...(presence === 'joined' ? [lost] : []),
    { kind: 'down', node, incarnation, proof: 'confirmed', by, atMs },
    { kind: 'remove-node', node, newDatagramSecret, by, atMs },
  ];
}
