import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import { presentChecks } from '../../api/fencing-problems.ts';
import type { FencingReport } from '../../api/fencing-report.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { isDoubted } from '../../model/fencing/awaiting-proof.ts';
import { DISK_AGENT } from '../../model/fencing/fence-disk.ts';
import type { FenceRequest } from '../../model/fencing/fencing.ts';
import { listText } from '../../model/reason-text.ts';
import { type Done, makeChange } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { parseSettings, setSettings } from '../changes/change-settings.ts';
import { PartCommand } from '../changes/part-command.ts';
import { previewCommand } from '../changes/preview.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { confirmOff } from '../confirm.ts';
import { typedFlag, waitFlag, yesFlag } from '../flags.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { type MeasureReport, measureWatchdog } from '../nodes/measure-watchdog.ts';
import { NodeCommand } from '../resources/resource-command.ts';
import { deviceLines, fenceHistoryLines, fenceLines, testedText } from '../screen/fence-lines.ts';
import { UserError } from '../user-error.ts';
import { poll } from '../waiting/wait-until-settled.ts';
import { FenceInit } from './fence/init.ts';

const WAIT_MS = 60_000;
/** The firmware of a large server needs minutes. */
const BOOT_MS = 900_000;

const example = 'with.ip=192.0.2.102, timeout=90s';

class FenceStatus extends ClusterCommand {
  static override summary = 'Show the fence devices and fencing in progress.';
  static override examples = ['fence status'];

  async run(): Promise<{ readonly fencing: FencingReport | undefined }> {
    await this.parse(FenceStatus);
    const status = await this.client.status();
    this.log(fenceLines(status, this.screen).join('\n'));
    return { fencing: status.fencing };
  }
}

class FenceTest extends ClusterCommand {
  static override summary = 'Test the fence devices from every node, without switching anything.';
  static override description =
    'With --measure it instead lets the watchdog of another node reset that node, and measures how long that takes. Other nodes then wait twice that time, in place of four times the timeout.';
  static override examples = ['fence test', 'fence test --wait=20s', 'fence test --measure alpha'];
  static override flags = {
    wait: waitFlag(),
    measure: text({
      description: 'reset this node by its watchdog, and measure the time',
      helpValue: 'NODE',
    }),
    yes: yesFlag(),
  };

  async run(): Promise<{ readonly fencing: FencingReport } | { readonly measured: MeasureReport }> {
    const { flags } = await this.parse(FenceTest);
    if (flags.measure !== undefined) {
      const { measure: node, yes, wait: waitMs = BOOT_MS } = flags;
      const report = (line: string): void => this.log(line);
      return { measured: await measureWatchdog(this.client, { node, yes, waitMs, report }) };
    }
    const { index } = await this.client.ask('fence-check', {});
    const { fencing, wallMs, facts } = await this.#answers(index, flags.wait ?? WAIT_MS);
    this.log(deviceLines(fencing, wallMs, this.screen).join('\n'));
    const tested = fencing.devices.map(({ id }) => ({
      id,
      own: presentChecks(fencing, id, facts),
    }));
    const bad = tested.filter(({ own }) => own.some(({ succeeded }) => !succeeded));
    if (bad.length > 0) {
      const text = bad.map(({ id, own }) => testedText(own, id, wallMs)).join('\n');
      throw new UserError('unavailable', text, 'holdfast help protection');
    }
    return { fencing };
  }

  /** Waits until every working node has answered for each device that it may have to run. */
  #answers(
    asked: number,
    waitMs: number,
  ): Promise<Pick<StatusReport, 'wallMs' | 'facts'> & { readonly fencing: FencingReport }> {
    let missing: readonly string[] = [];
    const look = (status?: StatusReport) => {
      if (status === undefined) return undefined;
      const { fencing, wallMs, facts } = status;
      if (fencing === undefined) throw new UserError('not-found', 'no fence device is configured');
      missing = missingAnswers(fencing, status, asked);
      return missing.length === 0 ? { fencing, wallMs, facts } : undefined;
    };
    return poll(this.client, waitMs, look, () => {
      const text = `no answer yet about ${missing.join(', ')}`;
      return new UserError('timeout', text, 'holdfast fence status');
    });
  }
}

function missingAnswers(
  { devices, status }: FencingReport,
  { facts }: StatusReport,
  asked: number,
): readonly string[] {
  const isWorking = (name: string): boolean =>
    facts.members.some(({ node, presence }) => node === name && presence === 'joined');
  return devices.flatMap(({ id, runners, checkEveryMs }) =>
    runners
      .filter((runner) => checkEveryMs !== undefined && isWorking(runner))
      .filter((runner) => {
        const check = status.checks.find((item) => item.device === id && item.runner === runner);
        return check === undefined || check.asked < asked;
      })
      .map((runner) => `${id} from ${runner}`),
  );
}

class FenceHistory extends ClusterCommand {
  static override summary = 'Show past fencing with its causes and results.';
  static override examples = ['fence history'];

  async run(): Promise<{ readonly requests: readonly FenceRequest[] }> {
    await this.parse(FenceHistory);
    const { fencing } = await this.client.status();
    this.log(fenceHistoryLines(fencing, this.screen).join('\n'));
    return { requests: fencing?.status.requests ?? [] };
  }
}

class FenceCreate extends PartCommand {
  static override summary = 'Create a fence device.';
  static override description =
    'KEY=VALUE are parameters of its agent. Passwords belong in a file on each node: --secret. With `disk` as the agent, the paths of one to three shared disks follow.';
  static override examples = [
    'fence create bmc-alpha fence_ipmilan ip=192.0.2.101 username=ha --nodes=alpha --secret=password=/etc/holdfast/bmc',
    'fence create pdu fence_apc ip=192.0.2.110 --nodes=alpha=1,bravo=2',
    'fence create san disk /dev/disk/by-id/wwn-0x6001405a --nodes=alpha,bravo',
  ];
  static override usage = 'fence create DEVICE AGENT [KEY=VALUE…] --nodes=NODE[=PLUG],…';
  static override strict = false;
  static override args = {
    device: string({ description: 'name of the new device', required: true }),
    agent: string({ description: 'fence agent, such as fence_ipmilan', required: true }),
  };
  static override flags = {
    nodes: text({
      description: 'nodes that it can switch off; after = the plug or name on the device',
      helpValue: 'NODE[=PLUG],…',
      required: true,
    }),
    secret: text({
      description: 'parameter whose value is read from this file on each node',
      helpValue: 'KEY=FILE',
      multiple: true,
    }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(FenceCreate);
    const { device, agent } = args;
    const nodes = readNodes(flags.nodes);
    const words = argv.map(String).slice(2);
    const isDisk = agent === DISK_AGENT;
    const parameters = await parseSettings(
      [
        ...(isDisk ? [] : words.map((word) => `with.${word}`)),
        ...(flags.secret ?? []).map((it) => `secrets.${it}`),
      ],
      'ip=192.0.2.101',
    );
    const part = { kind: 'fence device', name: device, place: ['fencing', 'devices', device] };
    const settings = [
      isDisk
        ? { key: 'disk', path: ['disk'], value: words }
        : { key: 'agent', path: ['agent'], value: agent },
      { key: 'nodes', path: ['nodes'], value: nodes },
      ...parameters,
    ];
    const line = `${device} ${agent}`;
    const result = await this.createPart(part, settings, flags, { line });
    const names = listText(Array.isArray(nodes) ? nodes : Object.keys(nodes));
    const can = isDisk
      ? `can reset ${names} after "holdfast fence init ${device}"`
      : `can switch off ${names}`;
    return this.report(result, `${device} (${agent}) ${can}`);
  }
}

/** A list of nodes, or a map to what the device calls them. */
function readNodes(list: string): readonly string[] | Readonly<Record<string, string>> {
  const pairs = list.split(',').map((item): readonly [string, string | undefined] => {
    const [node = '', ...plug] = item.split('=');
    return [node, plug.length === 0 ? undefined : plug.join('=')];
  });
  const plain = pairs.filter(([, plug]) => plug === undefined);
  if (plain.length === pairs.length) return pairs.map(([node]) => node);
  if (plain.length === 0) return Object.fromEntries(pairs.map(([node, plug = '']) => [node, plug]));
  const message = `--nodes: the plug of ${plain[0]?.[0]} is missing`;
  throw new UserError('bad-request', message, '--nodes=alpha=1,bravo=2');
}

class FenceSet extends PartCommand {
  static override summary = 'Change settings and parameters of a fence device.';
  static override description =
    'The keys are those of the configuration file; parameters of the agent begin with `with.`. KEY= restores the default.';
  static override examples = ['fence set bmc-alpha with.ip=192.0.2.102 check=30min'];
  static override usage = 'fence set DEVICE KEY=VALUE…';
  static override strict = false;
  static override args = {
    device: string({ description: 'name of the device', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(FenceSet);
    const name = args.device;
    const settings = await parseSettings(argv.map(String).slice(1), example);
    const part = {
      kind: 'fence device',
      name,
      place: ['fencing', 'devices', name],
      known: deviceNames,
      example,
    };
    return this.setPart(part, settings, flags);
  }
}

function deviceNames({ fencing }: ClusterConfig): readonly string[] {
  return (fencing?.devices ?? []).map(({ id }) => id);
}

class FenceLevels extends NodeCommand {
  static override summary = 'Set the order in which fence devices are tried for a node.';
  static override description =
    'Devices joined by a comma are used together. Without a device the default order is restored.';
  static override examples = [
    'fence levels alpha bmc-alpha pdu-left,pdu-right',
    'fence levels alpha',
  ];
  static override usage = 'fence levels NODE [DEVICE[,DEVICE]…]';
  static override strict = false;

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(FenceLevels);
    const { node } = args;
    checkKnown('node', node, nodeNames(await this.client.status()));
    const levels = argv
      .map(String)
      .slice(1)
      .map((level) => (level.includes(',') ? level.split(',') : level));
    const value = levels.length === 0 ? undefined : levels;
    const result = await setSettings(
      this.client,
      'fence levels',
      [{ key: node, path: [node], value }],
      (text) => ({ text, place: ['fencing', 'levels'] }),
      changeOptions(flags),
    );
    const order = levels.map((level) => [level].flat().join(' and ')).join(', then ');
    const sentence = `fence devices for ${node}: ${order}`;
    const free = `fence devices for ${node}: default order`;
    return this.report(result, levels.length === 0 ? free : sentence);
  }
}

class FenceDelete extends PartCommand {
  static override summary = 'Delete a fence device.';
  static override examples = ['fence delete bmc-alpha'];
  static override args = {
    device: string({ description: 'name of the device', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(FenceDelete);
    const name = args.device;
    return this.deletePart(
      { kind: 'fence device', name, place: ['fencing', 'devices', name] },
      flags,
    );
  }
}

class FenceConfirm extends ChangeCommand {
  static override summary =
    'Confirm that a lost node is off, so that its resources start elsewhere.';
  static override description: string =
    'If the node is still running, its resources run twice and data may be destroyed: check the machine first. --yes ' +
    'is not enough: type the name of the node, or use --typed.';
  static override examples = ['fence confirm alpha', 'fence confirm alpha --typed alpha'];
  static override args = {
    node: string({ description: 'node that is certainly off', required: true }),
  };
  static override flags = {
    typed: typedFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(FenceConfirm);
    const { node } = args;
    const options = changeOptions(flags);
    const status = await this.client.status();
    checkKnown('node', node, nodeNames(status));
    const member = status.facts.members.find((item) => item.node === node);
    // A node that is down by time alone is not proven off: resources that need the proof start by this command, too.
    const isNews = member !== undefined && isDoubted(member, status.facts);
    const question = `confirm that ${node} is powered off; if it is still running, its resources run twice (split brain)`;
    await confirmOff(node, flags.typed, isNews && !options.dryRun ? question : undefined);
    const write = async (): Promise<Done> => {
      if (!options.dryRun) return this.client.ask('fence-confirm', { node });
      if (!isNews) return { changed: false };
      const { node: id, incarnation } = member;
      return previewCommand(this.client, {
        kind: 'down',
        node: id,
        incarnation,
        proof: 'confirmed',
      });
    };
    const result = await makeChange(this.client, write, options);
    return this.report(result, `${node} is now treated as down`);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  status: FenceStatus,
  test: FenceTest,
  history: FenceHistory,
  create: FenceCreate,
  init: FenceInit,
  set: FenceSet,
  levels: FenceLevels,
  delete: FenceDelete,
  confirm: FenceConfirm,
};
