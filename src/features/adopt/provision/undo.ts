import type { StatusReport } from '../../../api/requests.ts';
import { sortedTexts } from '../../../base/order.ts';
import type { Handover } from './handover.ts';
import { cleanScript, endScript, prepareScript, unblockScript } from './unit-scripts.ts';
import {
  answerMs,
  type HandoverOptions,
  type HandoverReport,
  type NodeView,
  recovering,
  withHandover,
} from './with-handover.ts';

export interface UndoOptions extends HandoverOptions {
  readonly dryRun: boolean;
  /** Called before the first change; throws without a confirmation. */
  readonly onPlan: (handover: Handover, view: NodeView) => Promise<void>;
  /** Called with what the former manager would do to running services, before it may; throws without a confirmation. */
  readonly onDisturbances: (handover: Handover, actions: readonly string[]) => Promise<void>;
}

const slowMs = 150_000;

/** Gives the running services back to the former manager. holdfast then watches again. */
export function undoAdoption(options: UndoOptions): Promise<HandoverReport> {
  return withHandover<HandoverReport>(options, async (handover, unreached) => {
    const { managed } = handover;
    const view = await handover.holdfast<NodeView>('adopt step plan', answerMs, 'read');
    const { disarmed } = view.status.facts;
    const isWatching = disarmed?.manager !== undefined && disarmed.phase === 'on';
    const changed =
      !isWatching || managed.some((host) => host.isPrepared || host.manager !== 'running');
    // While holdfast acts, the services are protected, and the return can wait for all hosts.
    const mustWait = disarmed?.manager === undefined || !changed;
    if (unreached.length > 0 && mustWait)
      return { outcome: 'unfit', changed: false, faults: unreached };
    if (!changed) return { outcome: 'done', changed, faults: [] };
    await options.onPlan(handover, view);
    if (options.dryRun) return { outcome: 'planned', changed, faults: unreached };
    await handover.assertLostAreSilent();
    const isPrepared = disarmed?.manager === undefined;
    if (isPrepared) await prepare(handover, options);
    await recovering(
      async () => {
        const hasQuorum = view.status.raft.quorate || isPrepared;
        const hasMoved = hasQuorum && (await release(handover, view.status));
        if (!hasQuorum) await keepFromArming(handover);
        await handover.look();
        await giveBack(handover, view, hasMoved || !isPrepared);
        if (hasQuorum) await handover.each(handover.managed, () => 'systemctl start holdfast');
      },
      () =>
        `Perhaps no manager acts now. Repeat holdfast adopt undo, or let holdfast act: holdfast adopt finish`,
    );
    return {
      outcome: handover.lost.length > 0 ? 'incomplete' : 'done',
      changed,
      faults: unreached,
    };
  });
}

async function prepare(handover: Handover, { onDisturbances }: UndoOptions): Promise<void> {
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
    return manager.prepareReturn(handover);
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
  await manager.resume(handover, config, isStale);
  handover.say('cleaning up');
  await handover.each(handover.managed, () => cleanScript(manager), slowMs);
}
