import { isIP } from 'node:net';
import { string as argument } from '@oclif/core/args';
import { string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import type { Forecast } from '../../forecast/forecast.ts';
import type { Question } from '../../forecast/question.ts';
import { nodeId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { safeText } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Row, tableLines } from '../../screen/table.ts';
import { type Asked, askGuard, withoutNode } from '../changes/guarded.ts';
import { forecastNotes } from '../changes/preview.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { confirm } from '../confirm.ts';
import type { ClientGap, WatchTarget } from '../drill/client-watch.ts';
import { type DrillReport, drill } from '../drill/drill.ts';
import { dryRunFlag, switchFlag, waitFlag, yesFlag } from '../flags.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { forecastLines } from '../screen/forecast-text.ts';
import { upgradeObstacle } from '../upgrade/upgrade-plan.ts';
import { UserError } from '../user-error.ts';

const WAIT_MS = 120_000;

/** More would only load the network. */
const TARGETS_MAX = 8;

export default class Drill extends ClusterCommand {
  static override summary = 'Rehearse the failover of a node and measure the downtime.';
  static override description =
    'Afterwards everything goes back. Refused if a resource would work on no other node. Run it on a node that will not take over, to measure what remote clients see.';
  static override examples: string[] = [
    'drill alpha --dry-run',
    'drill alpha --watch=10.77.0.100:80',
    'drill alpha --power-off --yes',
  ];
  static override args: ArgInput<{ node: string }> = {
    node: argument({ description: 'node to fail', required: true }),
  };
  static override flags: FlagInput<{
    'power-off': boolean;
    watch: string[] | undefined;
    stay: boolean;
    yes: boolean;
    wait: number | undefined;
    'dry-run': boolean;
  }> = {
    'power-off': switchFlag(
      'switch it off by its fence device, like a real failure; otherwise it goes on standby',
    ),
    watch: string({
      description:
        'address to measure; by default the floating addresses of the node; may be repeated',
      helpValue: 'ADDRESS:PORT',
      multiple: true,
    }),
    stay: switchFlag('do not move the resources back'),
    yes: yesFlag(),
    wait: waitFlag(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<DrillReport | { readonly dryRun: true; readonly forecast: Forecast }> {
    const { args, flags } = await this.parse(Drill);
    const { node } = args;
    const powerOff = flags['power-off'];
    const status = await this.client.status();
    checkKnown('node', node, nodeNames(status));
    const targets = watchTargets(status, node, flags.watch ?? []);
    const change = powerOff ? { fail: [nodeId(node)] } : { standby: [nodeId(node)] };
    const asked: Asked = { what: `drill ${node}`, stop: { kind: 'shift', change } };
    await askGuard(this.client, { ...asked, stop: withoutNode(node, 'standby') });
    const resources = drillResources(status, node, powerOff);
    const forecast = await this.#forecast(change);
    checkEnd(forecast, node, powerOff ? 'fail' : 'standby');
    if (powerOff) await askGuard(this.client, asked);
    const how = powerOff ? 'is powered off' : 'is put on standby';
    if (flags['dry-run']) {
      this.log(`${node} ${how}, then brought back:`);
      for (const line of forecastLines(forecast, this.paint)) this.log(line);
      for (const line of await forecastNotes(this.client, status, forecast)) this.log(line);
      return { dryRun: true, forecast };
    }
    const what = `${node} ${how}: two short outages of ${resources.join(', ')}`;
    await confirm(what, node, flags.yes);
    // Another node may have failed while the question was open.
    if (!flags.yes) drillResources(await this.client.status(), node, powerOff);
    const waitMs = flags.wait ?? WAIT_MS;
    const plan = { node, powerOff, resources, targets, stay: flags.stay, waitMs, asked };
    const report = await drill(this.client, plan, (text) => this.log(text));
    this.log(drillLines(report, status.self, this.screen).join('\n'));
    const lost = report.resources.filter(({ went }) => went.length === 0).map(({ name }) => name);
    if (lost.length > 0) {
      const text = `${lost.join(', ')} did not start on another node`;
      throw new UserError('unsatisfied', text, `holdfast timeline ${lost[0]}`);
    }
    return report;
  }

  async #forecast(change: Partial<Question>): Promise<Forecast> {
    const { forecast } = await import('../../forecast/forecast.ts');
    const { noQuestion } = await import('../../forecast/question.ts');
    return forecast(await this.client.state(), { ...noQuestion, ...change });
  }
}

/** The addresses that people named, or else the floating addresses of the node. */
function watchTargets(
  status: StatusReport,
  node: string,
  asked: readonly string[],
): readonly WatchTarget[] {
  if (asked.length > 0) return asked.map(readTarget);
  const there = resourceViews(status)
    .filter(({ kind, nodes }) => kind === 'primitive' && nodes.includes(node))
    .map(({ name }) => name);
  const addresses = status.resources
    .flatMap(primitivesOf)
    .filter(({ id, agent }) => kindOf(agent).setsAddresses && there.includes(id))
    .flatMap(({ parameters }) => readAddressList(parameters.ip ?? ''))
    .map((text) => text.split('/')[0] ?? text);
  return addresses.slice(0, TARGETS_MAX).map((host) => ({ host, port: undefined }));
}

/** `10.77.0.100:80`, `[2001:db8::1]:80`, or an address alone. */
export function readTarget(text: string): WatchTarget {
  const match = /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(text) ?? /^([^:]+)(?::(\d{1,5}))?$/.exec(text);
  const host = match?.[1] ?? text;
  const port = match?.[2] === undefined ? undefined : Number(match[2]);
  if (isIP(host) !== 0 && (port === undefined || (port > 0 && port < 65_536))) {
    return { host, port };
  }
  const message = `--watch: '${text}' is not ADDRESS:PORT with a numeric address`;
  throw new UserError('bad-request', message, '--watch=10.77.0.100:80');
}

function drillLines(report: DrillReport, here: string, screen: Screen): readonly string[] {
  const { node, resources, tookMs, away, back, left } = report;
  const { width, paint } = screen;
  const moves = resources.map(({ name, went }): Row => {
    const isThere = went.length > 0;
    return [name, `${node} → ${isThere ? went.join(', ') : 'nowhere'}`];
  });
  const gaps = away.map((gap): Row => {
    const again = back?.find(({ target }) => target === gap.target);
    return [gap.target, gapText(gap), String(gap.lost), again === undefined ? '-' : gapText(again)];
  });
  return [
    '',
    ...tableLines(['RESOURCE', 'MOVED'], moves, width, paint),
    '',
    `all resources were running elsewhere after ${(tookMs / 1000).toFixed(1)} s`,
    ...(gaps.length === 0
      ? ['the downtime was not measured: --watch=ADDRESS:PORT']
      : [
          `downtime, measured on ${here}:`,
          ...tableLines(['TARGET', 'FAILOVER', 'LOST', 'FAILBACK'], gaps, width, paint),
        ]),
    ...left.map((text) => paint('warn', safeText(`was not moved back: ${text}`))),
  ];
}

function gapText({ awayMs }: ClientGap): string {
  return awayMs === undefined ? 'does not answer' : `${(awayMs / 1000).toFixed(2)} s`;
}

/** Resources that run on this node only, at the top of the configuration. Refuses where a drill would be a failure. */
function drillResources(status: StatusReport, node: string, powerOff: boolean): readonly string[] {
  const refuse = (why: string, hint: string): never => {
    throw new UserError('unsafe', `no drill now: ${why}`, hint);
  };
  const obstacle = upgradeObstacle(status, problemsOf(status), nodeId(node));
  if (obstacle !== undefined) refuse(obstacle, 'holdfast status');
  if (!status.settled) refuse('the cluster has not settled', 'holdfast wait');
  if (status.options.maintenance)
    refuse('the cluster is in maintenance', 'holdfast maintenance off');
  if (powerOff && node === status.self) {
    refuse(`${node} is this node: the command would end with it`, 'run it on another node');
  }
  const resources = resourceViews(status)
    .filter(({ depth, nodes }) => depth === 0 && nodes.length === 1 && nodes[0] === node)
    .map(({ name }) => name);
  if (resources.length === 0) refuse(`no resource runs only on ${node}`, 'holdfast status');
  return resources;
}

function checkEnd({ end }: Forecast, node: string, flag: 'fail' | 'standby'): void {
  if (end.kind === 'rest') return;
  const why = `the cluster would ${end.kind === 'no-quorum' ? 'lose its quorum' : 'not settle'}`;
  throw new UserError('unsafe', `no drill now: ${why}`, `holdfast simulate --${flag} ${node}`);
}
