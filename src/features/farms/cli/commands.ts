import { string } from '@oclif/core/args';
import { integer } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import {
  type ChangeOptions,
  type ChangeResult,
  changeConfig,
} from '../../../cli/changes/change.ts';
import {
  ChangeCommand,
  type ChangeReport,
  changeOptions,
} from '../../../cli/changes/change-command.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { durationFlag, switchFlag } from '../../../cli/flags.ts';
import { checkKnown } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { FarmConfig } from '../model.ts';
import {
  backEndRows,
  type FarmView,
  farmNoteLines,
  farmRow,
  farmViews,
  isIdle,
} from './farm-lines.ts';

interface Farms {
  readonly farms: readonly FarmView[];
}

class FarmList extends ClusterCommand {
  static override summary = 'List the load balancer farms.';
  static override examples = ['farm list'];

  async run(): Promise<Farms> {
    await this.parse(FarmList);
    const farms = farmViews(await this.client.status());
    this.table(['FARM', 'BACK ENDS', 'ADDRESSES'], farms.map(farmRow), 'no farms');
    return { farms };
  }
}

class FarmStatus extends ClusterCommand {
  static override summary = 'Show which back ends work, as each balancer sees them.';
  static override examples = ['farm status', 'farm status shop'];
  static override args: ArgInput<{ farm: string | undefined }> = {
    farm: string({ description: 'name of the farm; without it all' }),
  };

  async run(): Promise<Farms> {
    const { farm } = (await this.parse(FarmStatus)).args;
    const all = farmViews(await this.client.status());
    if (farm !== undefined)
      checkKnown(
        'farm',
        farm,
        all.map(({ name }) => name),
      );
    const farms = all.filter(({ name }) => farm === undefined || name === farm);
    if (farms.length === 0) this.log(this.paint('dim', 'no farms'));
    for (const [i, view] of farms.entries()) {
      if (i > 0) this.log();
      for (const line of farmNoteLines(view)) this.log(line);
      const nodes = view.balancers.map(({ node }) => node.toUpperCase());
      this.table(['BACK END', ...nodes, 'REASON'], backEndRows(view), 'no back ends');
    }
    return { farms };
  }
}

const farmArgs: ArgInput<{ farm: string; address: string }> = {
  farm: string({ description: 'name of the farm', required: true }),
  address: string({ description: 'back end, such as 192.0.2.14:8080', required: true }),
};

type Lists = Pick<FarmConfig, 'to' | 'drained' | 'shares'>;

/** Changes the settings of one farm in the configuration, so every balancer follows, and a restart keeps it. */
abstract class FarmChange extends ChangeCommand {
  static override args: ArgInput<{ farm: string; address: string }> = farmArgs;

  protected async change(
    name: string,
    line: string,
    edit: (farm: FarmConfig) => Lists,
    options: ChangeOptions,
  ): Promise<ChangeResult> {
    const { changeFarm } = await import('../config/edit-farm.ts');
    const { checkedText } = await import('../../../cli/changes/checked-text.ts');
    return changeConfig(
      this.client,
      `${this.words} ${name} ${line}`,
      (text, { farms = [] }) => {
        checkKnown(
          'farm',
          name,
          farms.map((farm) => farm.name),
        );
        const farm = farms.find((item) => item.name === name);
        if (farm === undefined) return text;
        const edited = changeFarm(text, farm, edit(farm));
        return edited === text ? text : checkedText(edited, `farm ${name} cannot be changed`);
      },
      options,
    );
  }

  /** The address as the cluster has it. Without a port it may be short for a single back end. */
  protected async knownBackEnd(farm: string, address: string, mayBeGone = false): Promise<string> {
    const view = farmViews(await this.client.status()).find(({ name }) => name === farm);
    const known = [...new Set([...(view?.named ?? []), ...(view?.backEnds ?? []).map(nameOf)])];
    const same = known.filter((item) => item === address || item.startsWith(`${address}:`));
    const [only, second] = same;
    if (only === undefined && mayBeGone) return address;
    if (view !== undefined && (only === undefined || second !== undefined)) {
      checkKnown(`back end of ${farm}`, address, known);
    }
    return only ?? address;
  }
}

function nameOf({ address }: { readonly address: string }): string {
  return address;
}

class FarmAdd extends FarmChange {
  static override summary = 'Add a back end to a farm; all balancers follow immediately.';
  static override examples = [
    'farm add shop 192.0.2.14:8080',
    'farm add shop 192.0.2.14:8080 --weight 3',
  ];
  static override flags: FlagInput<{ weight: number | undefined }> = {
    weight: integer({
      description: 'share of the clients, compared with the other back ends (1)',
      min: 1,
      max: 65_535,
    }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(FarmAdd);
    const { farm, address } = args;
    const { withBackEnd } = await import('../config/edit-farm.ts');
    const edit = (before: FarmConfig): Lists => withBackEnd(before, address, flags.weight);
    const result = await this.change(farm, address, edit, changeOptions(flags));
    return this.report(result, `${address} is a back end of ${farm}`);
  }
}

class FarmRemove extends FarmChange {
  static override summary = 'Remove a back end from a farm.';
  static override description =
    'It gets no new clients from now on. Its open connections have the time `drain` of the farm (30s). With --drain the clients that have its cookie stay until they have gone, and the command waits for that.';
  static override examples = [
    'farm remove shop 192.0.2.14:8080',
    'farm remove shop 192.0.2.14:8080 --drain 10min',
  ];
  static override flags: FlagInput<{ drain: number | undefined }> = {
    drain: durationFlag('drain', 'first wait until it has no clients, at most for this time'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(FarmRemove);
    const { farm } = args;
    const { isSameBackEnd, withDrained, withoutBackEnd } = await import('../config/edit-farm.ts');
    const address = await this.knownBackEnd(farm, args.address, true);
    const isOfService = await this.#isOfService(farm, address);
    const options = changeOptions(flags);
    const edit = (before: FarmConfig): Lists => {
      const after = withoutBackEnd(before, address);
      if (!before.to.some((item) => isSameBackEnd(item, address))) {
        if (!isOfService) return before;
        const message = `${address} is not in the configuration of ${farm}: it belongs to a service`;
        const hint = `stop it there, or: holdfast farm drain ${farm} ${address}`;
        throw new UserError('unsafe', message, hint);
      }
      if (after.to.length > 0) return after;
      const message = `${address} is the last back end of ${farm}`;
      throw new UserError('unsafe', message, `holdfast resource stop ${farm}`);
    };
    if (flags.drain !== undefined && !options.dryRun) {
      const drain = (before: FarmConfig): Lists => {
        edit(before);
        return withDrained(before, address, true);
      };
      await this.change(farm, address, drain, { ...options, waitMs: undefined });
      await this.#untilIdle(farm, address, flags.drain);
    }
    const result = await this.change(farm, address, edit, options);
    return this.report(result, `${address} is no longer a back end of ${farm}`);
  }

  /** Whether balancers have it although the configuration does not name it. */
  async #isOfService(farm: string, address: string): Promise<boolean> {
    const view = farmViews(await this.client.status()).find(({ name }) => name === farm);
    return (view?.backEnds ?? []).some(
      (item) => item.address === address && item.balancers.some(({ state }) => state !== 'leaves'),
    );
  }

  /** The time being over is no error: then its last connections end. */
  async #untilIdle(farm: string, address: string, drainMs: number): Promise<void> {
    const endsAt = performance.now() + drainMs;
    await poll(this.client, drainMs, (status) => {
      const view = status && farmViews(status).find(({ name }) => name === farm);
      const isDone = view !== undefined && isIdle(view, address);
      return isDone || performance.now() >= endsAt ? true : undefined;
    });
  }
}

class FarmDrain extends FarmChange {
  static override summary = 'Give a back end no new clients, or give it clients again.';
  static override examples = [
    'farm drain shop 192.0.2.14:8080',
    'farm drain shop 192.0.2.14:8080 --undo',
  ];
  static override flags: FlagInput<{ undo: boolean }> = {
    undo: switchFlag('it gets new clients again'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(FarmDrain);
    const { farm } = args;
    const { withDrained } = await import('../config/edit-farm.ts');
    const address = await this.knownBackEnd(farm, args.address);
    const edit = (before: FarmConfig): Lists => withDrained(before, address, !flags.undo);
    const line = `${address}${flags.undo ? ' --undo' : ''}`;
    const result = await this.change(farm, line, edit, changeOptions(flags));
    const state = flags.undo ? 'gets new clients' : 'gets no new clients';
    return this.report(result, `${address} ${state} of ${farm}`);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: FarmList,
  status: FarmStatus,
  add: FarmAdd,
  remove: FarmRemove,
  drain: FarmDrain,
};
