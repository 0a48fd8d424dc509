import type { FlagInput } from '@oclif/core/interfaces';
import { safeText } from '../../screen/safe-text.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { dryRunFlag, waitFlag } from '../flags.ts';
import type { ChangeOptions, ChangeResult } from './change.ts';

export interface ChangeFlags {
  readonly wait: number | undefined;
  readonly 'dry-run': boolean;
}

export function changeOptions(
  flags: ChangeFlags & { readonly for?: number | undefined },
): ChangeOptions {
  const timed = flags.for === undefined ? {} : { isTimed: true };
  return { waitMs: flags.wait, dryRun: flags['dry-run'], ...timed };
}

/** The JSON output of a writing verb. */
export interface ChangeReport {
  readonly changed: boolean;
  readonly dryRun: boolean;
  readonly index: number;
  readonly settled: boolean | undefined;
  readonly plan: readonly string[];
  /** The result of a dry run: what should run and would not, with the reason; absent: nothing. */
  readonly notRunning?: readonly string[];
}

/** A command that changes something and prints the result. */
export abstract class ChangeCommand extends ClusterCommand {
  static override baseFlags: FlagInput<ChangeFlags> = {
    wait: waitFlag(),
    'dry-run': dryRunFlag(),
  };
  static override flags: FlagInput<Record<never, never>> = {};

  /** Prints the result; `before` is the sentence if nothing had to be changed. */
  protected report(
    result: ChangeResult,
    sentence: string,
    before: string = sentence,
  ): ChangeReport {
    const { changed, dryRun, index, plan, notRunning = [], status } = result;
    if (dryRun) {
      this.log(changed ? `would change: ${safeText(sentence)}` : 'unchanged');
      for (const line of plan) this.log(`  ${safeText(line)}`);
      if (changed && plan.length === 0) this.log('  nothing would be started or stopped now');
      for (const line of notRunning) this.log(this.paint('bad', `  ${safeText(line)}`));
    } else this.log(changed ? safeText(sentence) : `unchanged: ${safeText(before)}`);
    const settled = status === undefined ? undefined : true;
    return { changed, dryRun, index, settled, plan, ...(notRunning.length > 0 && { notRunning }) };
  }
}
