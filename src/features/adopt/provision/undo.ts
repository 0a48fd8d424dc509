import type { StatusReport } from '../../../api/requests.ts';
import { sortedTexts } from '../../../base/order.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { restoreBoot } from './boot-units.ts';
import { fault } from './faults.ts';
import type { Handover } from './handover.ts';
import { removedHostFaults } from './removed-hosts.ts';
import { absenceFaults } from './undo-faults.ts';
import { cleanScript, endScript, prepareScript, unblockScript } from './unit-scripts.ts';
import {
  answerMs,
  type HandoverOptions,
  type HandoverReport,
  type NodeView,
  recovering,
  withHandover,
} from './with-handover.ts';

interface UndoChoices {
  readonly dryRun: boolean;
  /** Called before the first change; throws without a confirmation. */
  readonly onPlan: (handover: Handover, view: NodeView) => Promise<void>;
  /** Called with what the former manager would do to running services, before it may; throws without a confirmation. */
  readonly onDisturbances: (handover: Handover, actions: readonly string[]) => Promise<void>;
}

const slowMs = 150_000;

/** Gives the running services back to the former manager. holdfast then watches again. */
export function undoAdoption(options: HandoverOptions & UndoChoices): Promise<HandoverReport> {
  return withHandover(options, (handover, unreached) => undoOn(handover, unreached, options));
}

export async function undoOn(
  handover: Handover,
  unreached: readonly Fault[],
  choices: UndoChoices,
): Promise<HandoverReport> {
  await handover.preferQuorate();
  const view = await handover.holdfast<NodeView>('adopt step plan', answerMs, 'read');
  const { disarmed } = view.status.facts;
  const isWatching = disarmed?.manager !== undefined && disarmed.phase === 'on';
  const changed =
    !isWatching || handover.managed.some((host) => host.isPrepared || host.manager !== 'running');
  if (!changed) {
    const left = [...unreached, ...removedHostFaults(handover, view.status)];
    return { outcome: unreached.length > 0 ? 'unfit' : 'done', changed, faults: left };
  }
  const isActing = disarmed?.manager === undefined;
  const faults = isActing ? await faultsOf(handover, view) : [];
  if (faults.length > 0)
    return { outcome: 'unfit', changed: false, faults: [...unreached, ...faults] };
  await choices.onPlan(handover, view);
  if (choices.dryRun) return { outcome: 'planned', changed, faults: unreached };
  await handover.assertLostAreSilent();
  if (isActing) await prepare(handover, choices);
  await recovering(
    async () => {
      const hasQuorum = view.status.raft.quorate || isActing;
      const hasMoved = hasQuorum && (await release(handover, view.status));
      if (!hasQuorum) await keepFromArming(handover);
      await handover.look();
      await giveBack(handover, view, hasMoved || !isActing);
      if (hasQuorum) await handover.each(handover.managed, () => 'systemctl start holdfast');
    },
    () =>
      `Perhaps no manager acts now. Repeat holdfast adopt undo, or let holdfast act: holdfast adopt finish`,
  );
  return { outcome: handover.lost.length > 0 ? 'incomplete' : 'done', changed, faults: unreached };
}

/** Examines each node before anything is released. */
async function faultsOf(
  { manager, managed, lost }: Handover,
  view: NodeView,
): Promise<readonly Fault[]> {
  const running = view.status.peers.filter(({ node, heard }) => heard && lost.includes(node));
  if (running.length > 0)
    return running.map(({ node }) => fault(node, 'is running', 'repair SSH, or switch it off'));
  const text = `has no ${manager.units[0]}.service, or that is masked`;
  return [
    ...absenceFaults(
      view,
      managed.map(({ node }) => node),
    ),
    ...managed.flatMap((it) =>
      it.isInstalled ? [] : fault(it.host, text, `install ${manager.title}`),
    ),
    ...(await manager.returnFaults(managed)),
  ];
}

async function prepare(handover: Handover, { onDisturbances }: UndoChoices): Promise<void> {
  const { manager } = handover;
  const endAgain = async (): Promise<string> => {
    await handover
      .each(handover.managed, () => endScript(manager), slowMs)
      .catch((error: Error) => handover.say(error.message));
    return 'holdfast still acts. When all hosts run, repeat: holdfast adopt undo';
  };
  const actions = await recovering(async () => {
    // Daemons that an interrupted command has left have an old picture of the cluster.
    const isLeft = handover.managed.some((host) => host.manager !== 'off' || !host.isBlocked);
    if (isLeft)
      await handover.all(
        handover.managed,
        () => `${prepareScript(manager)}\n${endScript(manager)}`,
        slowMs,
      );
    if (isLeft) await handover.look();
    const found = await manager.prepareReturn(handover);
    await handover.assertLostAreSilent();
    return found;
  }, endAgain);
  try {
    if (actions.length > 0) await onDisturbances(handover, actions);
  } catch (refusal) {
    await endAgain();
    throw refusal;
  }
}

/**
 * A lost voter may have committed the takeover of an interrupted `finish`, and would complete it at its return. It cannot while these
 * nodes do not run.
 */
async function keepFromArming(handover: Handover): Promise<void> {
  if (!handover.managed.some((host) => host.manager === 'paused')) return;
  handover.say('stopping holdfast, which has no quorum');
  await handover.all(handover.managed, () => 'systemctl stop holdfast', slowMs);
}

/** Whether an instance has started or stopped since `before`. */
async function release(handover: Handover, before: StatusReport): Promise<boolean> {
  handover.say('releasing the services');
  const words = `adopt step disarm --manager ${handover.manager.name} --yes`;
  const { status } = await handover.holdfast<NodeView>(words, slowMs);
  // A node that has returned meanwhile may have got a service, which the former manager would not see.
  await handover.assertLostAreSilent();
  return placesOf(status) !== placesOf(before);
}

function placesOf({ facts }: StatusReport): string {
  const active = facts.instances.filter(({ role }) => role !== 'stopped');
  return sortedTexts(
    active.map(({ instance, node, role }) => `${instance} ${node} ${role}`),
  ).join();
}

async function giveBack(handover: Handover, { config }: NodeView, isStale: boolean): Promise<void> {
  const { manager } = handover;
  const paused = handover.managed.filter((host) => host.manager === 'paused');
  if (paused.length > 0) {
    handover.say(`letting ${manager.title} continue`);
    await handover.each(paused, () => unblockScript(manager));
    await handover.look();
  }
  await restoreBoot(handover, config);
  await manager.resume(handover, config, isStale);
  handover.say('cleaning up');
  await handover.each(handover.managed, () => cleanScript(manager), slowMs);
}
