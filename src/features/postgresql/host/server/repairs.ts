/* What both ways to replace data share. They run while the server is down, and leave a replica that is not proven yet. */

import type { Step } from '../../model/replicas/protocol.ts';
import { ENDLESS_MS, type Server } from './server.ts';

export type Repair = Extract<Step, { readonly kind: 'rewind' | 'copy' }>;

export interface Progress {
  readonly signal: AbortSignal;
  percent?: number;
  /** The previous data is kept if that was asked for, and is given up from here on. */
  readonly onCleared: () => void;
}

/** A transfer that says nothing for the first time has stalled. Before and after it, a checkpoint or a flush may take the second. */
const TRANSFER_MS = 60_000;
const SILENCE_MS = 3_600_000;

/** Runs a script that prints its progress. `onOutput` can end it early, which is no failure. */
export async function runRepair(
  server: Server,
  script: string,
  words: readonly string[],
  progress: Progress,
  onOutput?: (piece: string, end: () => void) => void,
): Promise<void> {
  const own = new AbortController();
  const stalled = new AbortController();
  let timer = setTimeout(() => stalled.abort(), SILENCE_MS);
  const hear = (piece: string): void => {
    const percent = [...piece.matchAll(/\((\d+)%\)/g)].at(-1)?.[1];
    if (percent !== undefined) progress.percent = Number(percent);
    clearTimeout(timer);
    timer = setTimeout(() => stalled.abort(), Number(percent) < 99 ? TRANSFER_MS : SILENCE_MS);
    onOutput?.(piece, () => own.abort());
  };
  const signal = AbortSignal.any([progress.signal, own.signal, stalled.signal]);
  await server.installation
    .sh(script, words, { timeoutMs: ENDLESS_MS, signal, onOutput: hear })
    .catch((error: Error) => {
      if (stalled.signal.aborted) throw new Error('the primary has stopped sending its data');
      if (progress.signal.aborted || !own.signal.aborted) throw error;
    })
    .finally(() => clearTimeout(timer));
}

/** Makes the new data the copy of this node. */
export async function complete(
  server: Server,
  { kind, label }: Repair,
  identity: string,
): Promise<void> {
  await server.installation.sh(
    'rm -f "$ETC/holdfast.pg_wal" "$ETC"/holdfast.space-*; cd "$PGDATA"; chmod go-w,o-rx .; : >standby.signal; sync .',
  );
  await server.amend({
    identity,
    label,
    isBroken: undefined,
    isProven: undefined,
    leads: undefined,
    strayedAt: undefined,
    lapsedIn: undefined,
    ...(kind === 'copy' && { superusers: undefined }),
  });
}

export function timeText(): string {
  return new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
}
