import { openFormerNodeLog, writeNodeMarker } from './former-node-log.ts';
import { openFormerWitnessLog, writeWitnessMarker } from './former-witness-log.ts';
import type { LogKind } from './log-contract.ts';

/** The log of a node, which its agent or a command opens. */
export const nodeLog: LogKind = {
  bytesMax: 4 * 1024 ** 3,
  needsLock: true,
  openFormer: openFormerNodeLog,
  writeMarker: writeNodeMarker,
};

/** The log of one cluster on a shared witness. */
export const witnessLog: LogKind = {
  bytesMax: 256 * 1024 ** 2,
  needsLock: false,
  openFormer: openFormerWitnessLog,
  writeMarker: writeWitnessMarker,
};
