import { otherExitCodes } from '../../api/exit-codes.ts';
import { counted } from '../../model/reason-text.ts';
import type { Fault } from '../../provision/remote/fault.ts';
import { safeText } from '../../screen/safe-text.ts';
import { ClusterCommand } from '../cluster-command.ts';

interface HostWork {
  /** `unfit`: faults, and nothing was changed. `incomplete`: some hosts failed. */
  readonly outcome: 'unfit' | 'planned' | 'done' | 'incomplete';
  readonly faults: readonly Fault[];
}

/** A command that works on hosts over SSH. */
export abstract class SshCommand extends ClusterCommand {
  /** Prints the faults and how it ended, and sets the exit code. */
  protected async showEnd({ outcome, faults }: HostWork, lines: readonly string[]): Promise<void> {
    const { faultText } = await import('../../provision/remote/fault.ts');
    for (const fault of faults) this.log(safeText(faultText(fault)));
    if (outcome === 'unfit') {
      const count = faults.filter(({ severity }) => severity === 'fault').length;
      this.log(`${counted(count, 'fault', 'faults')}; nothing was changed`);
      process.exitCode = otherExitCodes.unfit;
      return;
    }
    if (outcome === 'incomplete') process.exitCode = otherExitCodes.incomplete;
    for (const line of lines) this.log(safeText(line));
  }

  /** `mend` is the name of `fix` in the first release. */
  protected override toSuccessJson(report: HostWork): unknown {
    const faults = report.faults.map((fault) => ({ ...fault, mend: fault.fix }));
    return super.toSuccessJson({ ...report, faults });
  }
}
