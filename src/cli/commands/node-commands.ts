import { string } from '@oclif/core/args';
import { needsGoneWord } from '../../api/gone-partner.ts';
import type { StatusReport } from '../../api/requests.ts';
import { type NodeView, nodeViews } from '../../api/view/node-view.ts';
import { defined } from '../../base/assert.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { type NodeId, nodeId } from '../../model/ids.ts';
import { whyNotRemoved } from '../../model/local-data/data-refusals.ts';
import { isVoteNeeded } from '../../model/quorum/needed-vote.ts';
import { listText } from '../../model/reason-text.ts';
import { instancesAt } from '../../model/runs/run-record.ts';
import { nodeLines } from '../../screen/status-screen.ts';
import {
  type ChangeOptions,
  changeConfig,
  type Done,
  finish,
  makeChange,
} from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { parseSettings } from '../changes/change-settings.ts';
import { stopGuard, withoutNode } from '../changes/guarded.ts';
import { PartCommand } from '../changes/part-command.ts';
import { previewCommand, previewEvent } from '../changes/preview.ts';
import { goneEntries, leavingCommand, removeCommand } from '../changes/supposed-commands.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { confirm, confirmOff } from '../confirm.ts';
import { commandFeatures } from '../feature-commands.ts';
import { durationFlag, safeFlag, switchFlag, typedFlag, yesFlag } from '../flags.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { allowStopFlag, checkDataOn, refuseForData } from '../nodes/check-data.ts';
import { confirmGone } from '../nodes/confirm-gone.ts';
import { PowerCommand } from '../nodes/power-command.ts';
import { checkPower, powerNode } from '../nodes/power-node.ts';
import { switchNode } from '../nodes/switch-node.ts';
import { NodeCommand } from '../resources/resource-command.ts';
import { checkRole } from '../shared-witness.ts';
import { UserError } from '../user-error.ts';
import { waitUntil } from '../waiting/wait-until-settled.ts';

const roles = ['auto', 'voter', 'learner', 'witness'] as const;

type Role = (typeof roles)[number];

const sentences: Readonly<Record<Role, string>> = {
  auto: 'votes where the cluster needs its vote',
  voter: 'votes, and runs resources',
  learner: 'runs resources and never votes',
  witness: 'votes and runs nothing',
};

const example = 'capacity.memory=32000, probes=false';

/** The time for its resources to move away; a stop may take long. A longer `--wait` extends it. */
const LEAVE_MS = 300_000;

class NodeList extends ClusterCommand {
  static override summary = 'List the nodes with their state and resources.';
  static override examples = ['node list'];

  async run(): Promise<{ readonly nodes: readonly NodeView[] }> {
    await this.parse(NodeList);
    const status = await this.client.status();
    this.log(nodeLines(status, this.screen).join('\n'));
    return { nodes: nodeViews(status) };
  }
}

class NodeStandby extends NodeCommand {
  static override summary = 'Move all resources off a node.';
  static override examples = [
    'node standby alpha --wait',
    'node standby alpha --safe --deadline=10min',
  ];
  static override flags = {
    safe: safeFlag(),
    'allow-stop': allowStopFlag(),
    deadline: durationFlag(
      'deadline',
      'wait until the node is empty; on timeout, end the standby again',
    ),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeStandby);
    const { node } = args;
    const { deadline: withinMs } = flags;
    this.doubt(checkDataOn(await this.client.status(), [node], flags['allow-stop']));
    const stop = { what: `node standby ${node}`, stopBy: () => withoutNode(node, 'standby') };
    const around = stopGuard(this.client, stop, flags, (lines) => this.doubt(lines));
    const options: ChangeOptions = { ...changeOptions(flags), around };
    const asked = withinMs === undefined ? options : { ...options, waitMs: undefined };
    const result = await switchNode(this.client, node, 'standby', { standby: true }, asked);
    if (withinMs === undefined || options.dryRun) {
      return this.report(result, `${node} is on standby`);
    }
    await waitUntilEmpty(this.client, node, result.index, withinMs).catch(async (error) => {
      const back = { waitMs: undefined, dryRun: false };
      // A node that was on standby before stays so.
      if (result.changed) await switchNode(this.client, node, 'online', { standby: false }, back);
      throw error;
    });
    return this.report(result, `${node} is on standby, and nothing runs there`);
  }
}

/** Waits until a node has no running resources. Rejects with `timeout` and the names of the remaining ones. */
async function waitUntilEmpty(
  client: Pick<ControlClient, 'status'>,
  node: string,
  index: number,
  withinMs: number,
): Promise<void> {
  let left: readonly string[] = [];
  const isEmpty = (status: StatusReport): boolean => {
    left = instancesAt(status.facts, node);
    return status.raft.appliedIndex >= index && left.length === 0;
  };
  await waitUntil(client, withinMs, isEmpty).catch((error: unknown) => {
    if (left.length === 0) throw error;
    const message = `after ${withinMs / 1000} s ${listText(left)} still ran on ${node}`;
    const hint = `holdfast why ${left[0]?.split(':')[0]}`;
    throw new UserError('timeout', message, hint, error);
  });
}

class NodeOnline extends NodeCommand {
  static override summary = 'Use a node again after standby or maintenance.';
  static override examples = ['node online alpha --wait'];

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeOnline);
    const { node } = args;
    const switches = { standby: false, maintenance: false };
    const result = await switchNode(this.client, node, 'online', switches, changeOptions(flags));
    return this.report(result, `${node} may run resources`);
  }
}

class NodeMaintenance extends NodeCommand {
  static override summary = 'Put a node into maintenance: nothing is started or stopped there.';
  static override description =
    'A network cut still pauses its services, and a takeover then ends them. To prevent that too, use holdfast maintenance on.';
  static override examples = ['node maintenance alpha', 'node maintenance alpha --off'];
  static override flags = {
    off: switchFlag('end the maintenance'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeMaintenance);
    const { node } = args;
    const switches = { maintenance: !flags.off };
    const what = flags.off ? 'maintenance off' : 'maintenance';
    const result = await switchNode(this.client, node, what, switches, changeOptions(flags));
    return this.report(result, `${node} is ${flags.off ? 'no longer ' : ''}in maintenance`);
  }
}

class NodeReboot extends PowerCommand {
  static override summary = 'Reboot the host of a node, and wait until it is back.';
  static override description =
    'Its resources move away first. Refused if one of them would work on no other node, or while another node is missing, so that a loop over all nodes is safe.';
  static override examples = ['node reboot bravo --yes'];
  protected override readonly action = 'reboot';
}

class NodePoweroff extends PowerCommand {
  static override summary = 'Shut down the host of a node, after moving its resources away.';
  static override examples = ['node poweroff bravo --yes'];
  protected override readonly action = 'poweroff';
}

class NodeRole extends ChangeCommand {
  static override summary = 'Set whether a node votes and runs resources.';
  static override description: string =
    'With auto, the default, the cluster keeps an odd number of voters, at most seven, spread over the sites in the ' +
    'node attribute `site`.';
  static override examples = ['node role charlie witness', 'node role charlie auto'];
  static override args = {
    node: string({ description: 'node', required: true }),
    role: string({ description: roles.join(', '), options: [...roles], required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeRole);
    const { node } = args;
    const role = defined(
      roles.find((known) => known === args.role),
      'the parser has checked the role',
    );
    checkRole(await this.client.status(), node, role);
    const what = `role ${role}`;
    const result = await switchNode(this.client, node, what, { role }, changeOptions(flags));
    return this.report(result, `${node} ${sentences[role]}`);
  }
}

class NodeAttribute extends ChangeCommand {
  static override summary = 'Set a node attribute, to be used in rules.';
  static override examples = [
    'node attribute alpha rack r1',
    'node attribute alpha slow yes --transient',
    'node attribute alpha rack --delete',
  ];
  static override args = {
    node: string({ description: 'node', required: true }),
    name: string({ description: 'name of the attribute', required: true }),
    value: string({ description: 'value of the attribute; not with --delete' }),
  };
  static override flags = {
    delete: switchFlag('delete the attribute'),
    transient: switchFlag('keep it only until the node leaves or is lost'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeAttribute);
    const { node, name, value } = pairOf(args);
    if ((value === undefined) !== flags.delete) {
      const message = flags.delete ? '--delete needs no value' : `the value of ${name} is missing`;
      throw new UserError('bad-request', message, `holdfast node attribute ${node} ${name} VALUE`);
    }
    const { isTextKey } = await import('../../model/config-file/texts.ts');
    if (!isTextKey(name)) {
      throw new UserError('bad-request', `'${name}' is not a valid attribute name`);
    }
    const status = await this.client.status();
    checkKnown('node', node, nodeNames(status));
    const options = changeOptions(flags);
    const sentence =
      value === undefined ? `${node} has no attribute ${name}` : `${name} of ${node} is ${value}`;
    if (flags.transient) {
      const write = () =>
        options.dryRun
          ? this.#previewCommand(status, node, name, value)
          : this.client.ask('set-attribute', { node, name, value });
      return this.report(
        await makeChange(this.client, write, options),
        `${sentence}, until it leaves the cluster or is lost`,
      );
    }
    const { setNodeAttribute } = await import('../../model/config-file/edits/edit-config.ts');
    const edit = (text: string): string => setNodeAttribute(text, node, name, value);
    const what = `node attribute ${node} ${name}`;
    return this.report(await changeConfig(this.client, what, edit, options), sentence);
  }

  #previewCommand(
    { facts }: StatusReport,
    name: string,
    attribute: string,
    value: string | undefined,
  ): Promise<Done> {
    const member = facts.members.find(({ node }) => node === name);
    const { node = nodeId(name), incarnation = 0 } = member ?? {};
    const set = { node, incarnation, name: attribute, value } as const;
    return previewCommand(this.client, { kind: 'attribute', ...set, by: '' });
  }
}

/** `rack=r1` does as well as `rack r1`. */
function pairOf<T extends { readonly name: string; readonly value: string | undefined }>(
  args: T,
): T {
  const equals = args.name.indexOf('=');
  if (args.value !== undefined || equals < 1) return args;
  return { ...args, name: args.name.slice(0, equals), value: args.name.slice(equals + 1) };
}

class NodeSet extends PartCommand {
  static override summary = 'Change settings of a node, such as its capacity.';
  static override description =
    'The keys are those of the configuration file. KEY= restores the default.';
  static override examples = [
    'node set alpha capacity.cpu=8 capacity.memory=32000',
    'node set alpha probes=',
  ];
  static override usage = 'node set NODE KEY=VALUE…';
  static override strict = false;
  static override args = {
    node: string({ description: 'node', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(NodeSet);
    const name = args.node;
    const settings = await parseSettings(argv.map(String).slice(1), example);
    const status = await this.client.status();
    for (const { key, value } of settings) if (key === 'role') checkRole(status, name, value);
    const nodes = nodeNames(status);
    const part = { kind: 'node', name, place: ['nodes', name], known: () => nodes, example };
    return this.setPart(part, settings, flags);
  }
}

class NodeRemove extends NodeCommand {
  static override summary = 'Remove a node from the cluster permanently.';
  static override description =
    'Either node of a pair can remove the other one, if that is gone for good. The services keep running.';
  static override examples = ['node remove charlie --yes', 'node remove charlie --leave --yes'];
  static override flags = {
    yes: yesFlag(),
    typed: typedFlag(),
    leave: switchFlag('have a working node leave first, and wait for it'),
    'keep-config': switchFlag('keep its settings and rules, for a replacement'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(NodeRemove);
    const { node } = args;
    const options = changeOptions(flags);
    const sentence = `${node} is not a node of this cluster`;
    const status = await this.client.status();
    if (!nodeNames(status).includes(node)) {
      const nothing = { changed: false };
      return this.report(await finish(this.client, nothing, options), sentence);
    }
    await confirmOff(node, flags.typed, undefined);
    const isGone = needsGoneWord(status, node);
    // The remedies need a quorum. They work after the removal too, and the resources wait for them.
    if (status.raft.quorate) refuseForData(whyNotRemoved(status, status.facts, node));
    if (flags.leave && !isGone) checkLeave(status, node);
    this.doubt(checkDataOn(status, [node], true));
    const member = status.facts.members.find((item) => item.node === node);
    if (member?.presence !== 'joined') {
      const warnings = commandFeatures.flatMap((it) => it.removalWarnings?.(status, node) ?? []);
      this.doubt((await Promise.all(warnings)).flat());
    }
    const leaves = flags.leave && member?.presence === 'joined' && !isGone;
    if (options.dryRun) {
      const would = isGone
        ? await previewEvent(this.client, { commands: goneEntries(status, node) })
        : await previewCommand(
            this.client,
            leaves ? leavingCommand(member) : removeCommand(nodeId(node)),
          );
      return this.report(await finish(this.client, would, options), sentence);
    }
    const question = `remove node ${node}: to come back, it must be added like a new node`;
    if (isGone) await confirmGone(status, node, flags);
    else await confirm(question, node, flags.yes || flags.typed === node);
    const write = async (): Promise<Done> => {
      let latest = status;
      if (leaves) {
        const report = (line: string): void => this.logToStderr(line);
        const waitMs = Math.max(flags.wait ?? 0, LEAVE_MS);
        for (const feature of commandFeatures) {
          await feature.releaseNode?.(this.client, status, node, report);
        }
        await powerNode(this.client, {
          node,
          action: 'leave',
          isStopAllowed: true,
          waitMs,
          report,
        });
        latest = await waitUntil(this.client, waitMs, (now) => !stillNeeds(now, nodeId(node)));
      }
      const done = await this.client.removeNode(node, isGone);
      this.doubt(keyWarnings(latest, nodeId(node)));
      if (flags['keep-config']) return done;
      const { forgetNode } = await import('../../model/config-file/edits/edit-config.ts');
      const edit = (text: string) => forgetNode(text, node);
      const direct = { waitMs: undefined, dryRun: false };
      await changeConfig(this.client, `node remove ${node}`, edit, direct);
      return done;
    };
    return this.report(await makeChange(this.client, write, options), `${node} is removed`);
  }
}

/** A node that is off cannot delete its copy of the CA key, and an older release does not. */
function keyWarnings({ authority }: StatusReport, node: NodeId): readonly string[] {
  if (!authority?.holders.includes(node) && !authority?.unknown.includes(node)) return [];
  return [
    `${node} may still have the CA key, which admits new nodes. Delete /etc/holdfast/authority.key on ${node}, or make that key useless: holdfast cluster replace-ca`,
  ];
}

function stillNeeds({ raft, peers, self }: StatusReport, node: NodeId): boolean {
  const isHeard = (voter: NodeId): boolean =>
    voter === self || peers.some((peer) => peer.node === voter && peer.heard);
  return isHeard(node) && isVoteNeeded(node, raft.voters, isHeard);
}

/** One that has left already may go, whatever else is wrong. */
function checkLeave(status: StatusReport, node: string): void {
  const member = status.facts.members.find((item) => item.node === node);
  if (member?.presence === 'joined') checkPower(status, node, 'leave');
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: NodeList,
  standby: NodeStandby,
  online: NodeOnline,
  maintenance: NodeMaintenance,
  reboot: NodeReboot,
  poweroff: NodePoweroff,
  role: NodeRole,
  attribute: NodeAttribute,
  set: NodeSet,
  remove: NodeRemove,
};
