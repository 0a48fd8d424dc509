/** Says how this host is reset immediately; the unit file sets it. */
export const resetVariable = 'HOLDFAST_RESET';

/**
 * What the heart keeps on the disk about the present boot, so that the next boot can say why this one ended
 * (docs/dev/adr/0116). It is written ahead of a reset, and written again if the reset does not happen.
 */
export interface ResetNote {
  /** When it was written, by the wall clock of the host. */
  readonly atMs: number;
  /** Why a reset is due; undefined: none is. */
  readonly reason?: string | undefined;
  /** An operator has asked for that reset. */
  readonly isAsked?: boolean | undefined;
  /** The device of the watchdog, while it is armed. */
  readonly watchdog?: string | undefined;
  /** The fence device on whose disks an order resets this incarnation. */
  readonly disk?: { readonly device: string; readonly incarnation: number } | undefined;
  /** The lease has ended. Only noted with `disk`. */
  readonly isCutOff?: boolean | undefined;
}

/** A boot of this host that did not end with an orderly stop of holdfast. */
export interface FormerBoot {
  /** Distinguishes it from the other reports of the node. */
  readonly report: number;
  /** The time since the next boot, in ms. */
  readonly agoMs: number;
  readonly note: ResetNote;
  /** The watchdog reports that it has caused the next boot. Many drivers cannot. */
  readonly isByWatchdog: boolean;
}
