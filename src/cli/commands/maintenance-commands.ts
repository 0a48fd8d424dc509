import { string as text } from '@oclif/core/flags';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { checkedText } from '../changes/checked-text.ts';
import { endText } from '../changes/rule-command.ts';
import type { CommandClass } from '../command-table.ts';
import { durationFlag, switchFlag } from '../flags.ts';

class MaintenanceOn extends ChangeCommand {
  static override summary = 'Stop managing all resources, and leave them running.';
  static override examples = [
    'maintenance on',
    "maintenance on --reason='new switch' --for=2h",
    'maintenance on --disarm --for=1h',
  ];
  static override flags = {
    reason: text({ description: 'reason, shown by status', helpValue: 'TEXT' }),
    for: durationFlag('for', 'planned duration; after that, status reminds you, and --disarm ends'),
    disarm: switchFlag('also close the watchdog, and let units start on any node'),
  };

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(MaintenanceOn);
    if (flags.disarm) {
      const { disarm } = await import('../nodes/disarm.ts');
      const plan = { reason: flags.reason, forMs: flags.for };
      const { result, notes } = await disarm(this.client, plan, changeOptions(flags));
      const sentence =
        'the cluster is disarmed: no node stops its resources, and none takes them over';
      const report = this.report(result, sentence);
      for (const note of notes) this.log(`note: ${note}`);
      return report;
    }
    const { setOptionSwitch } = await import('../../model/config-file/edits/edit-config.ts');
    const { changeSettings } = await import('../../model/config-file/edits/edit-parts.ts');
    const end = flags.for === undefined ? undefined : await endText(this.client, flags.for);
    const settings = [
      ...(flags.reason === undefined ? [] : [setting('maintenance-reason', flags.reason)]),
      ...(end === undefined ? [] : [setting('maintenance-until', end)]),
    ];
    const edit = (before: string) => {
      const after = changeSettings(
        setOptionSwitch(before, 'maintenance', true),
        ['options'],
        settings,
      );
      return after === before ? before : checkedText(after, 'the maintenance cannot be set');
    };
    const result = await changeConfig(this.client, 'maintenance on', edit, changeOptions(flags));
    const { maintenanceNotes } = await import('../waiting/wait-for-maintenance.ts');
    const notes = await maintenanceNotes(this.client, result, { isOn: true });
    const report = this.report(
      result,
      'the cluster is in maintenance: it changes nothing until `holdfast maintenance off`',
    );
    for (const note of notes) this.log(`note: ${note}`);
    return report;
  }
}

function setting(key: string, value: string): Setting {
  return { key, path: [key], value };
}

class MaintenanceOff extends ChangeCommand {
  static override summary = 'End the maintenance of the cluster.';
  static override examples = ['maintenance off'];

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(MaintenanceOff);
    const { setOptionSwitch } = await import('../../model/config-file/edits/edit-config.ts');
    const { removePart } = await import('../../model/config-file/edits/edit-parts.ts');
    const edit = (text: string) =>
      ['maintenance-reason', 'maintenance-until'].reduce(
        (left, key) => removePart(left, ['options', key]),
        setOptionSwitch(text, 'maintenance', false),
      );
    const end = (options: ChangeOptions): Promise<ChangeResult> =>
      changeConfig(this.client, 'maintenance off', edit, options);
    const { endMaintenance } = await import('../nodes/disarm.ts');
    const result = await endMaintenance(this.client, end, changeOptions(flags));
    const { maintenanceNotes } = await import('../waiting/wait-for-maintenance.ts');
    const notes = await maintenanceNotes(this.client, result, { isOn: false });
    const sentence = 'the cluster is not in maintenance';
    const report = this.report(result, result.dryRun ? 'the maintenance ends' : sentence, sentence);
    for (const note of notes) this.log(`note: ${note}`);
    return report;
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  on: MaintenanceOn,
  off: MaintenanceOff,
};
