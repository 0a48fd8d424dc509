import { string } from '@oclif/core/args';
import type { ChangeReport } from '../../../cli/changes/change-command.ts';
import { PartCommand } from '../../../cli/changes/part-command.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { spanText } from '../../../model/text/duration.ts';
import { safeText, wrap } from '../../../screen/safe-text.ts';
import type { Screen } from '../../../screen/status-screen.ts';
import { type Row, tableLines } from '../../../screen/table.ts';
import type { AlertResult } from '../model.ts';
import type { AlertReport } from '../problems.ts';
import { addressDoubts, alertSettings, alertText } from './alert-settings.ts';

type Result = AlertResult & { readonly node: string };

class AlertList extends ClusterCommand {
  static override summary = 'List the alerts and whether they work.';
  static override examples = ['alert list'];

  async run(): Promise<{ readonly alerts: readonly AlertReport[] }> {
    await this.parse(AlertList);
    const { alerts = [], wallMs } = await this.client.status();
    this.log(alertLines(alerts, wallMs, this.screen).join('\n'));
    return { alerts };
  }
}

/** `holdfast alert list`: a line for each, and in full what is wrong. */
function alertLines(
  alerts: readonly AlertReport[],
  wallMs: number,
  { width, paint }: Screen,
): readonly string[] {
  if (alerts.length === 0) return ['no alerts are configured: holdfast alert create'];
  const rows = alerts.map(({ id, on, nodes, resources, where, status }): Row => {
    const filters = [...(nodes ?? []), ...(resources ?? [])];
    const only = filters.length === 0 ? '' : ` (${filters.join(', ')})`;
    return [id, stateCell(status), `${on.join(', ')}${only}`, where];
  });
  const troubles = alerts.flatMap(({ id, status }) => {
    const { trouble, missed } = status ?? {};
    const since = trouble === undefined ? '' : spanText(wallMs - trouble.sinceMs);
    return [
      ...(trouble === undefined ? [] : [`${id} has failed for ${since}: ${trouble.reason}`]),
      ...(missed === undefined ? [] : [`${id} has missed ${missed} events`]),
    ];
  });
  const lines = troubles.flatMap((text) => wrap(safeText(text), width));
  const table = tableLines(['ALERT', 'STATE', 'EVENTS', 'RECIPIENT'], rows, width, paint);
  return lines.length === 0 ? table : [...table, '', ...lines];
}

function stateCell(status: AlertReport['status']): Row[number] {
  return status?.trouble === undefined
    ? { text: 'ok', mood: 'good' }
    : { text: 'fails', mood: 'bad' };
}

class AlertCreate extends PartCommand {
  static override summary = 'Create an alert that reports events to people or systems.';
  static override description =
    'KEY=VALUE are settings as in the configuration file, lists with commas. One of mail, webhook, script and syslog is required; secrets are read from files on each node.';
  static override examples = [
    'alert create duty mail=duty@example.org on=node,fencing',
    'alert create chat webhook=/etc/holdfast/alerts/chat resources=web',
    'alert create traps script=/etc/holdfast/alerts/alert_snmp.sh to=192.0.2.50 secrets.trap_community=/etc/holdfast/alerts/community',
  ];
  static override usage = 'alert create ALERT KEY=VALUE…';
  static override strict = false;
  static override args = {
    alert: string({ description: 'name of the new alert', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(AlertCreate);
    const { alert } = args;
    const settings = await alertSettings(alert, argv.map(String).slice(1));
    if (settings.length === 0) {
      const message = `alert ${alert} has no recipient`;
      throw new UserError('bad-request', message, `holdfast alert create ${alert} mail=ADDRESS`);
    }
    const part = { kind: 'alert', name: alert, place: ['alerts', alert] };
    const result = await this.createPart(part, settings, flags);
    this.doubt(addressDoubts(settings));
    return this.report(result, `created alert ${alert}: ${alertText(settings)}`);
  }
}

class AlertSet extends PartCommand {
  static override summary = 'Change the settings of an alert.';
  static override description =
    'The keys are those of the configuration file, lists with commas. KEY= restores the default.';
  static override examples = [
    'alert set duty on=node,fencing,change nodes=',
    'alert set duty mail= webhook=/etc/holdfast/alerts/chat',
  ];
  static override usage = 'alert set ALERT KEY=VALUE…';
  static override strict = false;
  static override args = {
    alert: string({ description: 'name of the alert', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(AlertSet);
    const name = args.alert;
    const settings = await alertSettings(name, argv.map(String).slice(1));
    const part = {
      kind: 'alert',
      name,
      place: ['alerts', name],
      known: alertNames,
      example: 'on=node,fencing',
    };
    const report = await this.setPart(part, settings, flags, alertText(settings));
    this.doubt(addressDoubts(settings));
    return report;
  }
}

function alertNames({ alerts = [] }: ClusterConfig): readonly string[] {
  return alerts.map(({ id }) => id);
}

class AlertDelete extends PartCommand {
  static override summary = 'Delete an alert.';
  static override examples = ['alert delete duty'];
  static override args = {
    alert: string({ description: 'name of the alert', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(AlertDelete);
    const name = args.alert;
    return this.deletePart({ kind: 'alert', name, place: ['alerts', name] }, flags);
  }
}

class AlertTest extends ClusterCommand {
  static override summary = 'Send a test alert from every node that may have to send it.';
  static override examples = ['alert test ops'];
  static override args = {
    alert: string({ description: 'name of the alert', required: true }),
  };

  async run(): Promise<{ readonly results: readonly Result[] }> {
    const { args } = await this.parse(AlertTest);
    const { results } = await this.client.ask('alert-test', { alert: args.alert });
    const rows = results.map(({ node, reason }) => [
      node,
      reason === ''
        ? { text: 'sent', mood: 'good' as const }
        : { text: `failed: ${reason}`, mood: 'bad' as const },
    ]);
    this.log(tableLines(['FROM', 'RESULT'], rows, this.width, this.paint).join('\n'));
    const failed = results.filter(({ reason }) => reason !== '');
    if (failed.length === 0) return { results };
    const names = failed.map(({ node }) => node).join(', ');
    const reason = this.jsonEnabled() ? `: ${failed[0]?.reason}` : '';
    const message = `alert ${args.alert} does not work from ${names}${reason}`;
    throw new UserError(
      'unsatisfied',
      message,
      'while such a node is the leader, this alert is not sent',
    );
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: AlertList,
  create: AlertCreate,
  set: AlertSet,
  delete: AlertDelete,
  test: AlertTest,
};
