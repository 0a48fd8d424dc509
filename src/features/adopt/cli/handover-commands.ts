import type { FlagInput } from '@oclif/core/interfaces';
import type { CommandClass } from '../../../cli/command-table.ts';
import { confirm } from '../../../cli/confirm.ts';
import { dryRunFlag, switchFlag, yesFlag } from '../../../cli/flags.ts';
import { SshCommand } from '../../../cli/set-up/ssh-command.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { FinishReport } from '../provision/finish.ts';
import type { HandoverReport } from '../provision/with-handover.ts';
import { adoptedHosts, type HostFlags, hostFlags } from './adopted-hosts.ts';
import { outlookLines } from './outlook-lines.ts';
import { aftermathLines, finishLines, section, undoLines } from './plan-lines.ts';

interface Flags extends HostFlags {
  yes: boolean;
  'dry-run': boolean;
}

const repeatable =
  'It finds out from the servers how far an earlier run has come, so repeat it after any failure. ' +
  'Exit code 111: nothing was changed; 112: a step or a server failed.';

abstract class HandoverCommand extends SshCommand {
  static override flags: FlagInput<Flags> = {
    ...hostFlags(),
    yes: yesFlag(),
    'dry-run': dryRunFlag(),
  };

  /** With `--json`, people read standard error. */
  protected show(lines: readonly string[]): void {
    const output = this.jsonEnabled() ? process.stderr : process.stdout;
    for (const line of lines) output.write(`${safeText(line)}\n`);
  }

  protected async end(report: HandoverReport, done: readonly string[]): Promise<void> {
    const { outcome, changed, failure } = report;
    const again = `a host does not answer: as soon as it is back, repeat holdfast ${this.words}`;
    const lines = {
      unfit: [],
      planned: [changed ? 'dry run: nothing was changed' : 'unchanged'],
      done: changed ? done : [`unchanged: ${done[0]}`],
      incomplete: failure?.split('\n') ?? [...done.slice(0, 1), again],
    };
    await this.showEnd(report, lines[outcome]);
  }
}

class AdoptFinish extends HandoverCommand {
  static override summary = 'Take over from the watched manager, without a restart.';
  static override description =
    `Shows the plan, ends keepalived or Pacemaker so that addresses and processes stay, and puts them under the lease. It refuses to survive less than that manager, and gives the services back if one of them stops afterwards. ${repeatable}`;
  static override examples: string[] = ['adopt finish --dry-run', 'adopt finish --yes'];
  static override flags: FlagInput<Flags & { 'accept-outage': boolean }> = {
    ...HandoverCommand.flags,
    'accept-outage': switchFlag('take over although holdfast survives less, or stops a service'),
  };

  async run(): Promise<FinishReport> {
    const { flags } = await this.parse(AdoptFinish);
    const { finishAdoption } = await import('../provision/finish.ts');
    const report = await finishAdoption({
      ...(await adoptedHosts(flags, this.words)),
      dryRun: flags['dry-run'],
      say: (line) => this.show([line]),
      acceptsOutage: flags['accept-outage'],
      onOutlook: ({ manager }, outlook) => this.show(outlookLines(outlook, manager.title)),
      onPlan: async ({ manager, record }, { adoption }) => {
        this.show([...finishLines(adoption, manager.title), ...aftermathLines(manager)]);
        await confirm(
          `take over from ${manager.title}`,
          record.cluster,
          flags.yes || flags['dry-run'],
        );
      },
    });
    await this.end(report, [
      'holdfast has taken over',
      'next: holdfast status; the way back: holdfast adopt undo',
    ]);
    return report;
  }
}

class AdoptUndo extends HandoverCommand {
  static override summary = 'Give the running services back to the former manager.';
  static override description =
    `Starts keepalived or Pacemaker over the running services, with its unchanged files. holdfast then only watches again. ${repeatable}`;
  static override examples: string[] = ['adopt undo --yes'];

  async run(): Promise<HandoverReport> {
    const { flags } = await this.parse(AdoptUndo);
    const { undoAdoption } = await import('../provision/undo.ts');
    const report = await undoAdoption({
      ...(await adoptedHosts(flags, this.words)),
      dryRun: flags['dry-run'],
      say: (line) => this.show([line]),
      onPlan: async ({ manager, record, lost }, { adoption }) => {
        this.show(undoLines(adoption, manager, lost));
        await confirm(
          `give the services back to ${manager.title}`,
          record.cluster,
          flags.yes || flags['dry-run'],
        );
      },
      onDisturbances: async ({ manager, record }, actions) => {
        this.show(section(`By its own rules ${manager.title} will:`, actions));
        await confirm(`let ${manager.title} interrupt these services`, record.cluster, flags.yes);
      },
    });
    await this.end(report, [
      'the former manager has the services, and holdfast only watches',
      'next: holdfast adopt finish takes over again; holdfast cluster destroy removes the watching cluster',
    ]);
    return report;
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  finish: AdoptFinish,
  undo: AdoptUndo,
};
