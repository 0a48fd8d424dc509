import { string } from '@oclif/core/args';
import { boolean, string as text } from '@oclif/core/flags';
import { belowLevel } from '../../../api/below-level.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import { POSITIONS_LEVEL } from '../../../model/levels.ts';
import { spanText } from '../../../model/text/duration.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { POSITION_MAX_BYTES, type Position, valueFault } from '../model.ts';
import { checkName, ownRun, runInEnvironment } from './own-run.ts';

/** Another save of the same run may come between the read and the write. */
const ATTEMPTS = 5;

const nameArgument = {
  name: string({ description: 'name of the task or resource', required: true }),
};

abstract class PositionCommand extends ClusterCommand {
  protected async positions(isStale: boolean, name?: string): Promise<readonly Position[]> {
    const answer = await this.client.readSection('positions', isStale ? 'known' : 'list', { name });
    return answer.value as readonly Position[];
  }

  /** Refuses a cluster that is not upgraded yet. */
  protected async upgradedStatus(): Promise<StatusReport> {
    const status = await this.client.status();
    const refusal = belowLevel('a position', POSITIONS_LEVEL, status.facts.level ?? 1);
    if (refusal?.kind !== 'error') return status;
    throw new ClusterError(refusal.code, refusal.message, refusal.hint);
  }
}

const staleFlag = {
  stale: boolean({ description: 'as this node last knew it; needs no quorum' }),
};

class PositionList extends PositionCommand {
  static override summary = 'List the positions that tasks and resources have saved.';
  static override examples = ['position list'];
  static override flags = staleFlag;

  async run(): Promise<{ readonly positions: readonly Position[] }> {
    const { flags } = await this.parse(PositionList);
    const { wallMs } = await this.client.status();
    const positions = await this.positions(flags.stale === true);
    const rows = positions.map(({ name, value, atMs, node }) => [
      name,
      `${spanText(wallMs - atMs)} ago`,
      node ?? 'by hand',
      safeText(value.replaceAll('\n', ' ')),
    ]);
    this.table(['NAME', 'SAVED', 'ON', 'POSITION'], rows, 'no positions');
    return { positions };
  }
}

class PositionGet extends PositionCommand {
  static override summary = 'Print the position of a task or resource.';
  static override description = 'Without a position it prints nothing, or the value of --default.';
  static override examples = ['position get export --default 0'];
  static override args = nameArgument;
  static override flags = {
    default: text({ description: 'what to print if there is none', helpValue: 'VALUE' }),
    ...staleFlag,
  };

  async run(): Promise<{ readonly position: Position | null }> {
    const { args, flags } = await this.parse(PositionGet);
    const run = runInEnvironment(args.name);
    const [position] = await this.positions(flags.stale === true || run === 0, args.name);
    // A mistake in the name must not start the work from its beginning.
    if (position === undefined && run === undefined && flags.stale !== true) {
      checkName(args.name, (await this.client.config()).config, await this.client.status());
    }
    const value = position?.value ?? flags.default;
    if (value !== undefined && !this.jsonEnabled()) {
      process.stdout.write(`${process.stdout.isTTY ? safeText(value) : value}\n`);
    }
    return { position: position ?? null };
  }
}

class PositionSave extends PositionCommand {
  static override summary = 'Save the position of a task or resource that runs on this node.';
  static override description =
    `For its own program. At most ${POSITION_MAX_BYTES} bytes. Exit code 107 if its run is over, and 106 without a quorum.`;
  static override examples = ['position save export 4711'];
  static override args = {
    ...nameArgument,
    value: string({ description: 'any text', required: true }),
  };

  async run(): Promise<{ readonly changed: boolean }> {
    const { name, value } = (await this.parse(PositionSave)).args;
    checkValue(value);
    const run = await ownRun(this.client, name, await this.upgradedStatus());
    for (let attempt = 1; ; attempt += 1) {
      const [before] = await this.positions(false, name);
      const save = { name, value, run, version: before?.version ?? 0 };
      try {
        await this.client.changeSection('positions', 'save', save);
        return { changed: before?.value !== value };
      } catch (error) {
        const isOvertaken = error instanceof ClusterError && error.code === 'conflict';
        if (!isOvertaken || attempt === ATTEMPTS) throw error;
      }
    }
  }
}

class PositionReset extends PositionCommand {
  static override summary = 'Remove the position of a task or resource, or set another one.';
  static override description = 'Refused while it runs.';
  static override examples = ['position reset export', 'position reset export --to 4000'];
  static override args = nameArgument;
  static override flags = { to: text({ description: 'the new position', helpValue: 'VALUE' }) };

  async run(): Promise<{ readonly changed: boolean; readonly before: Position | null }> {
    const { args, flags } = await this.parse(PositionReset);
    const name = args.name;
    const value = flags.to;
    const status = await this.upgradedStatus();
    if (value !== undefined) {
      checkValue(value);
      checkName(name, (await this.client.config()).config, status);
    }
    const [before] = await this.positions(false, name);
    const { changed } = await this.client.changeSection('positions', 'reset', { name, value });
    const now = value === undefined ? 'has no position' : `continues at ${value}`;
    this.log(safeText(`${name} ${now}${before === undefined ? '' : `; it was ${before.value}`}`));
    return { changed, before: before ?? null };
  }
}

function checkValue(value: string): void {
  const fault = valueFault(value);
  if (fault !== undefined) throw new UserError('bad-request', fault);
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: PositionList,
  get: PositionGet,
  save: PositionSave,
  reset: PositionReset,
};
