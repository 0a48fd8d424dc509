import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { harmNow, withoutNode } from '../../../cli/changes/guarded.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm } from '../../../cli/confirm.ts';
import { dryRunFlag, durationFlag, switchFlag, yesFlag } from '../../../cli/flags.ts';
import { checkDataOn } from '../../../cli/nodes/check-data.ts';
import { checkReconnect, reconnectObstacle } from '../../../cli/nodes/check-reconnect.ts';
import { chooseNodes } from '../../../cli/run/choose-nodes.ts';
import { printable } from '../../../cli/screen/run-lines.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import { type NodeId, nodeId } from '../../../model/ids.ts';
import { sharedWitnessesIn } from '../../../model/quorum/shared-witness.ts';
import { listText } from '../../../model/reason-text.ts';
import { shownCommand } from '../../../model/security/shown-command.ts';
import { refusalText } from '../../../model/standing/harm.ts';
import {
  DOWN_TEXT,
  PATCH_UNIT,
  type Patch,
  type PatchOrder,
  type PatchStop,
  rebootChoices,
  stepTexts,
  stopOf,
  workingNode,
} from '../model.ts';
import { newestPatch, PATCH_POLL_MS, patiently } from './patch-client.ts';
import { patchObstacle, patchOrder } from './patch-plan.ts';

const TIMEOUT_MS = 1_800_000;
const SETTLE_MS = 30_000;
const example = 'holdfast cluster patch -- apt-get -y full-upgrade';
const continues =
  'the patch continues; to follow it: holdfast cluster patch; to stop it: holdfast cluster patch --cancel';

type Flags = {
  nodes: string[] | undefined;
  reboot: string | undefined;
  check: string | undefined;
  settle: number | undefined;
  timeout: number | undefined;
  stay: boolean;
  'allow-stop': boolean;
  resume: boolean;
  cancel: boolean;
  'dry-run': boolean;
  yes: boolean;
  work: boolean;
};

interface PatchResult {
  readonly changed: boolean;
  readonly dryRun: boolean;
  readonly patched: readonly string[];
  readonly left: readonly string[];
}

export default class ClusterPatch extends ClusterCommand {
  static override summary = 'Update the operating system, one node after the other.';
  static override description =
    'Each node hands over its resources, runs the command as root, reboots if needed, takes its resources back, and must be healthy before the next one begins. The cluster does this, so it continues when this command ends or its node reboots. Without a command: follow the newest patch. Exit code 113: it has stopped at a problem.';
  static override examples: string[] = [
    "cluster patch -- 'apt-get update && apt-get -y full-upgrade'",
    'cluster patch --reboot=always --dry-run -- dnf -y upgrade',
    'cluster patch --resume',
  ];
  static override usage = 'cluster patch -- COMMAND';
  static override strict = false;
  static override flags: FlagInput<Flags> = {
    nodes: string({ description: 'only these nodes', helpValue: 'NODE,…', multiple: true }),
    reboot: string({ description: 'if-needed (default), always or never', helpValue: 'WHEN' }),
    check: string({ description: 'must succeed on each patched node', helpValue: 'COMMAND' }),
    settle: durationFlag('settle', 'healthy time before the next node (30s)'),
    timeout: durationFlag('timeout', 'maximum time for each step of a node (30min)'),
    stay: switchFlag('do not move resources back to a patched node'),
    'allow-stop': switchFlag('also if a resource has no other node, and stops meanwhile'),
    resume: switchFlag('continue a patch that has stopped, with the same node'),
    cancel: switchFlag('stop after the present node; forget a patch that has stopped'),
    'dry-run': dryRunFlag(),
    yes: yesFlag(),
    work: switchFlag(`only for ${PATCH_UNIT}: the steps of this node`),
  };

  async run(): Promise<PatchResult> {
    const { flags, argv: words } = await this.parse(ClusterPatch);
    const argv = words.map(String);
    checkFlags(flags, argv);
    if (flags.work) {
      const { takeTurn } = await import('./node-turn.ts');
      await takeTurn(this.client);
      return resultOf(undefined, false);
    }
    if (flags.cancel) return this.#cancel();
    if (argv.length > 0) return this.#begin(orderOf(flags, argv), flags);
    if (flags.resume) await this.client.changeSection('patch', 'resume');
    return this.#follow(flags.resume);
  }

  async #begin(order: PatchOrder, flags: Flags): Promise<PatchResult> {
    const status = await this.client.status();
    const nodes = chosenNodes(status, flags.nodes);
    const what = `run ${shownCommand(order.argv)} on ${listText(nodes)}, in this order (reboot: ${order.reboot})`;
    const [first = status.self] = nodes;
    const harm = order.allowStop
      ? undefined
      : await harmNow(this.client, withoutNode(first, 'standby'));
    const obstacle = harm === undefined ? patchObstacle(status, first) : refusalText(harm);
    if (status.patch === undefined) this.doubt(checkDataOn(status, nodes, order.allowStop));
    const rebooting = order.reboot === 'never' ? [] : nodes;
    if (flags['dry-run']) {
      const why =
        status.patch === undefined
          ? (obstacle ?? (await reconnectObstacle(this.client, status, rebooting)))
          : 'another patch is unfinished';
      this.log(`would ${what}${why === undefined ? '' : `\nit cannot begin yet: ${why}`}`);
      return { changed: true, dryRun: true, patched: [], left: nodes };
    }
    if (await this.#joins(order, status)) return this.#follow(false);
    await confirm(what, status.cluster, flags.yes);
    try {
      if (obstacle !== undefined && status.patch === undefined) {
        throw new UserError('unsafe', `not possible now: ${obstacle}`, 'holdfast status');
      }
      if (status.patch === undefined) await checkReconnect(this.client, status, rebooting);
      await this.client.changeSection('patch', 'begin', { ...order, nodes });
    } catch (error) {
      if (!(error instanceof ClusterError && error.code === 'exists')) throw error;
      if (await this.#joins(order, status)) return this.#follow(false);
      const hint = 'to see it: holdfast cluster patch; then --resume or --cancel';
      throw new UserError('exists', error.message, hint);
    }
    return this.#follow(true);
  }

  /** Whether this patch exists already: a task was started again, or the same command was given on several nodes. */
  async #joins({ id, argv }: PatchOrder, { self, wallMs }: StatusReport): Promise<boolean> {
    const patch = await newestPatch(this.client);
    const isRunning = workingNode(patch, wallMs) !== undefined;
    const isSameCommand = JSON.stringify(patch?.order.argv) === JSON.stringify(argv);
    if (patch?.order.id !== id && !(isRunning && isSameCommand)) return false;
    // A task is given up after three interruptions, so it must not be on the next node each time.
    if (patch?.order.id === id)
      await this.client.changeSection('patch', 'postpone', { node: self });
    this.logToStderr('this patch has begun already');
    return true;
  }

  async #cancel(): Promise<PatchResult> {
    const { patch, nodes } = await this.client.status();
    const { changed } = await this.client.changeSection('patch', 'cancel');
    if (patch === undefined) this.log('unchanged: no patch is unfinished');
    else if (patch.stopped === undefined) this.log(`the patch stops after ${patch.node}`);
    else {
      const { node, done, total } = patch;
      this.log(`the patch is cancelled, after ${done} of ${total} nodes`);
      if (nodes[node]?.standby) this.log(`${node} is on standby: holdfast node online ${node}`);
    }
    return resultOf(await newestPatch(this.client), changed);
  }

  async #follow(changed: boolean): Promise<PatchResult> {
    const interrupted = (): void => {
      process.stderr.write(`\n${continues}\n`);
      process.exit(130);
    };
    process.once('SIGINT', interrupted);
    try {
      return await this.#untilEnd(changed);
    } finally {
      process.off('SIGINT', interrupted);
    }
  }

  async #untilEnd(changed: boolean): Promise<PatchResult> {
    const said = new Set<string>();
    const say = (line: string): void => {
      if (!said.has(line)) this.logToStderr(line);
      said.add(line);
    };
    for (; ; await pause(PATCH_POLL_MS)) {
      const patch = await patiently(() => newestPatch(this.client), TIMEOUT_MS);
      if (patch === undefined) {
        this.log(`no patch is known; to begin one: ${example}`);
        return resultOf(patch, changed);
      }
      for (const warning of patch.warnings ?? []) say(`warning: ${printable(warning)}`);
      for (const node of patch.done) say(`${node}: is patched and healthy`);
      const [node] = patch.pending;
      if (node === undefined) {
        this.log(`patched ${listText(patch.done)}: ${shownCommand(patch.order.argv)}`);
        return resultOf(patch, changed);
      }
      const status = await patiently(() => this.client.status(), TIMEOUT_MS);
      const isDown = status.patch?.node === node && status.patch.isDown === true;
      const stop = stopOf(patch, Date.now());
      if (stop !== undefined) throw stopError(patch, node, stop, isDown);
      say(`${node}: ${isDown ? DOWN_TEXT : stepTexts[patch.step]}`);
      if (node === status.self && patch.order.reboot !== 'never') {
        say('if this node reboots, the patch continues; to follow it: holdfast cluster patch');
      }
    }
  }
}

function checkFlags(flags: Flags, argv: readonly string[]): void {
  const { resume, cancel, nodes, reboot, check, settle, timeout, stay } = flags;
  if ([resume, cancel, argv.length > 0].filter(Boolean).length > 1) {
    throw new UserError('bad-request', '--resume, --cancel and a command cannot be combined');
  }
  const hasValue = [nodes, reboot, check, settle, timeout].some((value) => value !== undefined);
  if (argv.length === 0 && (hasValue || stay || flags['allow-stop'] || flags['dry-run'])) {
    throw new UserError('bad-request', 'these flags need a command', example);
  }
}

function orderOf(flags: Flags, argv: readonly string[]): PatchOrder {
  const { check, stay, settle: settleMs = SETTLE_MS, timeout: timeoutMs = TIMEOUT_MS } = flags;
  const reboot = rebootChoices.find((choice) => choice === (flags.reboot ?? 'if-needed'));
  if (reboot === undefined) {
    throw new UserError('bad-request', `--reboot must be one of ${rebootChoices.join(', ')}`);
  }
  const { HOLDFAST_TASK: task, HOLDFAST_DUE: due } = process.env;
  const id = task === undefined || due === undefined ? randomUUID() : `${task} ${due}`;
  return { id, argv, check, reboot, timeoutMs, settleMs, stay, allowStop: flags['allow-stop'] };
}

/** The machine of a shared witness belongs to no cluster. */
function chosenNodes(status: StatusReport, named: readonly string[] = []): readonly NodeId[] {
  const all = named.length === 0;
  const nodes = chooseNodes(status, { all, nodes: named, where: undefined }).map(nodeId);
  const { members } = status.facts;
  const absent = members.flatMap(({ node, presence }) => (presence === 'absent' ? node : []));
  const others = new Set([...sharedWitnessesIn(members), ...absent]);
  const wrong = all ? undefined : nodes.find((node) => others.has(node));
  if (wrong !== undefined) {
    const message = `${wrong} is a shared witness, or has never joined: patch it by hand`;
    throw new UserError('bad-request', message);
  }
  const own = nodes.filter((node) => !others.has(node));
  return patchOrder(status, own);
}

function stopError(
  patch: Patch,
  node: NodeId,
  { reason, output }: PatchStop,
  isDown: boolean,
): UserError {
  const untouched = patch.pending.slice(1);
  const lines = [
    `the patch has stopped at ${node}${isDown ? ', which is down' : ''}: ${reason}`,
    ...(output ? [printable(output)] : []),
    ...(untouched.length > 0 ? [`not touched: ${listText(untouched)}`] : []),
  ];
  const look = isDown ? `holdfast status ${node}` : `on ${node}: journalctl -u ${PATCH_UNIT}`;
  const hint = `${look}; after a repair: holdfast cluster patch --resume`;
  return new UserError('unsatisfied', lines.join('\n'), hint);
}

function resultOf(patch: Patch | undefined, changed: boolean): PatchResult {
  return { changed, dryRun: false, patched: patch?.done ?? [], left: patch?.pending ?? [] };
}
