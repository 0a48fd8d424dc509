import type { Fault } from '../../../provision/remote/fault.ts';
import type { Adoption } from '../model.ts';
import type { Handover } from './handover.ts';
import {
  cleanScript,
  endScript,
  pauseScript,
  prepareScript,
  unblockScript,
} from './unit-scripts.ts';
import {
  answerMs,
  type HandoverOptions,
  type HandoverReport,
  type NodeView,
  recovering,
  withHandover,
} from './with-handover.ts';

export interface FinishOptions extends HandoverOptions {
  readonly dryRun: boolean;
  /** Called before the first change; throws without a confirmation. */
  readonly onPlan: (handover: Handover, view: NodeView) => Promise<void>;
}

export interface FinishReport extends HandoverReport {
  readonly plan?: Adoption | undefined;
}

const armMs = 150_000;
const endMs = 60_000;

/**
 * Takes over from the former manager. It is suspended on all hosts before holdfast acts, and ended only afterwards, so that it
 * can continue if a step between fails.
 */
export function finishAdoption(options: FinishOptions): Promise<FinishReport> {
  return withHandover<FinishReport>(options, async (handover, unreached) => {
    const view = await handover.holdfast<NodeView>('adopt step plan', answerMs, 'read');
    const { manager, managed } = handover;
    if (view.status.facts.disarmed?.manager === undefined) {
      const changed = managed.some(
        (host) => host.manager !== 'off' || !host.isBlocked || host.isReturning,
      );
      if (options.dryRun) return { outcome: 'planned', changed, faults: unreached };
      if (changed) await handover.each(managed, () => prepareScript(manager), endMs);
      if (changed) await end(handover);
      return {
        outcome: handover.lost.length > 0 ? 'incomplete' : 'done',
        changed,
        faults: unreached,
      };
    }
    const faults = unreached.length > 0 ? unreached : await faultsOf(handover, view);
    if (faults.length > 0)
      return { outcome: 'unfit', changed: false, faults: [...faults, ...ifPaused(handover)] };
    await options.onPlan(handover, view);
    const report = { changed: true, faults: [], plan: view.adoption };
    if (options.dryRun) return { ...report, outcome: 'planned' };
    await takeOver(handover, view);
    await end(handover);
    return { ...report, outcome: handover.lost.length > 0 ? 'incomplete' : 'done' };
  });
}

async function faultsOf(
  { manager, managed, record }: Handover,
  { adoption, status }: NodeView,
): Promise<readonly Fault[]> {
  const fault = (host: string, text: string, fix: string): Fault => ({
    host,
    severity: 'fault',
    topic: 'leftover',
    text,
    fix,
  });
  const here = managed[0]?.host ?? '';
  if (!status.raft.quorate) return [fault(here, 'has no quorum', 'holdfast status')];
  if (adoption.away.length > 0) {
    const isArming = status.facts.disarmed?.phase === 'ending';
    const away = isArming
      ? 'holdfast adopt undo ends the takeover that has begun'
      : 'holdfast status';
    return adoption.away.map((node) => fault(node, 'is no member of the cluster now', away));
  }
  // An earlier run has checked this before it suspended the manager, which does not answer now.
  if (managed.some((host) => host.manager !== 'running')) return [];
  const read = await manager.read(managed);
  if ('faults' in read) return read.faults;
  if (read.digest === record.digest) return [];
  const text = `the configuration of ${manager.title} has changed since its import`;
  return [fault(here, text, `holdfast adopt ${manager.name} imports it again`)];
}

function ifPaused({ managed, manager }: Handover): readonly Fault[] {
  const text = `has its ${manager.title} suspended, so no manager acts`;
  const paused = managed.filter((host) => host.manager === 'paused');
  return paused.map(({ host }) => ({
    host,
    severity: 'warning',
    topic: 'leftover',
    text,
    fix: 'holdfast adopt undo',
  }));
}

async function takeOver(handover: Handover, { config }: NodeView): Promise<void> {
  const { manager } = handover;
  handover.say(`preparing the end of ${manager.title}`);
  const waves = await recovering(
    async () => {
      await handover.all(handover.managed, () => prepareScript(manager), endMs);
      await handover.look();
      return manager.waves(handover.managed, config);
    },
    () => letContinue(handover),
  );
  handover.say(`suspending ${manager.title}`);
  await recovering(
    async () => {
      if (handover.lost.length > 0) throw new Error(`${handover.lost.join(', ')} does not answer`);
      for (const { hosts, check } of waves)
        await handover.all(hosts, () => pauseScript(manager, check));
    },
    () => letContinue(handover),
  );
  handover.say('taking over');
  await recovering(
    () => handover.holdfast(`adopt step arm --manager ${manager.name} --yes`, armMs),
    async () => {
      try {
        await handover.holdfast(`adopt step disarm --manager ${manager.name} --yes`, armMs);
      } catch {
        return `It is not known whether holdfast has taken over, so ${manager.title} stays suspended. When all hosts run, repeat holdfast adopt finish. To let it continue now: holdfast adopt undo`;
      }
      return letContinue(handover);
    },
  );
}

/** Only while holdfast certainly watches. */
async function letContinue(handover: Handover): Promise<string> {
  const { manager } = handover;
  try {
    await handover.assertLostAreSilent();
    await handover.each(handover.managed, () => unblockScript(manager));
    await handover.each(handover.managed, () => cleanScript(manager), endMs);
    await handover.look();
    if (handover.managed.every((host) => host.manager === 'running')) {
      return `${manager.title} still acts, and holdfast watches. When all hosts run, repeat: holdfast adopt finish`;
    }
  } catch (error) {
    handover.say(error instanceof Error ? error.message : String(error));
  }
  return `${manager.title} may be suspended, and then no manager acts. Repeat holdfast adopt finish, or let it continue: holdfast adopt undo`;
}

async function end(handover: Handover): Promise<void> {
  const { manager } = handover;
  handover.say(`ending ${manager.title}`);
  await recovering(
    () => handover.each(handover.managed, () => endScript(manager), endMs),
    () => 'holdfast has taken over. Repeat: holdfast adopt finish',
  );
}
