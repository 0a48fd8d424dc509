import type { StatusReport } from '../../../api/requests.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { type Fault, faultText } from '../../../provision/remote/fault.ts';
import type { Adoption, Outlook } from '../model.ts';
import type { StatusOfHosts } from './adoption-status.ts';
import { brokenServices } from './aftermath.ts';
import { noteBootScript } from './boot-units.ts';
import { actionsOnBystanders } from './bystanders.ts';
import { hasFault, warning } from './faults.ts';
import { fenceFaults, hostFaults, outageFaults, stateFaults } from './finish-faults.ts';
import { type Handover, HandoverError } from './handover.ts';
import { removedHostFaults } from './removed-hosts.ts';
import { undoOn } from './undo.ts';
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
  /** It also takes over if holdfast survives less than the former manager, or stops a service. */
  readonly acceptsOutage: boolean;
  readonly onOutlook: (handover: Handover, outlook: Outlook) => void;
  /** Called before the first change; throws without a confirmation. */
  readonly onPlan: (handover: Handover, view: NodeView) => Promise<void>;
}

export interface FinishReport extends HandoverReport {
  readonly plan?: Adoption | undefined;
  readonly outlook?: Outlook | undefined;
  /** The services that have failed or stopped after the takeover. */
  readonly broken?: readonly string[];
}

const armMs = 150_000;
const endMs = 60_000;

/**
 * Takes over from the former manager. It is suspended on all hosts before holdfast acts, and ended only afterwards, so that it
 * can continue if a step between fails.
 */
export function finishAdoption(options: FinishOptions): Promise<FinishReport> {
  return withHandover<FinishReport>(options, async (handover, unreached) => {
    await handover.preferQuorate();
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
    const { faults, outlook } =
      unreached.length > 0
        ? { faults: [...unreached, ...removedHostFaults(handover, view.status)] }
        : await prove(handover, view, options);
    if (hasFault(faults))
      return {
        outcome: 'unfit',
        changed: false,
        faults: [...faults, ...ifPaused(handover)],
        outlook,
      };
    await options.onPlan(handover, view);
    const report = { changed: true, faults, plan: view.adoption, outlook };
    if (options.dryRun) return { ...report, outcome: 'planned' };
    await takeOver(handover, view);
    await end(handover);
    if (handover.lost.length > 0) return { ...report, outcome: 'incomplete' };
    const broken = await recovering(
      () => brokenServices(handover, view),
      () => 'holdfast has taken over. Check the services: holdfast status',
    );
    if (broken.length === 0) return { ...report, outcome: 'done' };
    return {
      ...report,
      outcome: 'incomplete',
      broken,
      failure: await giveBack(handover, view, broken),
    };
  });
}

/** Looks for all that would break after the takeover. It changes nothing but the results of the tests of fence devices. */
async function prove(
  handover: Handover,
  view: NodeView,
  { dryRun, acceptsOutage, onOutlook }: FinishOptions,
): Promise<Pick<FinishReport, 'faults' | 'outlook'>> {
  const unready = await stateFaults(handover, view);
  if (unready.length > 0) return { faults: unready };
  // An earlier run has come further, and a suspended manager does not answer.
  if (handover.managed.some((host) => host.manager === 'paused')) return { faults: [] };
  const { adoption } = await handover.holdfast<StatusOfHosts>('adopt status', armMs, 'read');
  const outlook = adoption?.outlook;
  if (outlook !== undefined)
    onOutlook(handover, { ...outlook, isOpen: outlook.isOpen && !acceptsOutage });
  const text =
    'cannot forecast the failure of a node or test fence devices: it lacks a member, or has an earlier release';
  const faults = [
    ...(acceptsOutage ? [] : outageFaults(view, outlook)),
    ...(outlook === undefined
      ? [warning(view.status.self, text, 'holdfast status')]
      : fenceFaults(dryRun ? view.status : await afterFenceTest(handover, view), !dryRun)),
    ...(await hostFaults(handover, view)),
  ];
  return { faults, outlook };
}

async function afterFenceTest(handover: Handover, { status }: NodeView): Promise<StatusReport> {
  const devices = status.fencing?.devices ?? [];
  if (devices.length === 0 || devices.some(({ disks }) => disks !== undefined)) return status;
  handover.say('testing the fence devices');
  await handover.each(handover.managed.slice(0, 1), () => 'holdfast fence test; true', armMs);
  return (await handover.holdfast<Pick<NodeView, 'status'>>('status', answerMs, 'read')).status;
}

function ifPaused({ managed, manager }: Handover): readonly Fault[] {
  const text = `has its ${manager.title} suspended, so no manager acts`;
  const paused = managed.filter((host) => host.manager === 'paused');
  return paused.map(({ host }) => warning(host, text, 'holdfast adopt undo'));
}

/** The way back would interrupt services that work, which only the user may decide. */
class HarmfulReturn extends Error {}

/** The result says which manager acts now. */
async function giveBack(
  handover: Handover,
  { config }: NodeView,
  broken: readonly ResourceId[],
): Promise<string> {
  const { title } = handover.manager;
  const cause = `${listText(broken)} failed or stopped after the end of ${title}`;
  handover.say(`${cause}: giving the services back`);
  try {
    await handover.look();
    const { outcome, faults } = await undoOn(handover, [], {
      dryRun: false,
      onPlan: async () => {},
      onDisturbances: async (_, actions) => {
        const harmful = actionsOnBystanders(actions, broken, config);
        if (harmful.length > 0) throw new HarmfulReturn(harmful.join('; '));
        handover.say(`${title} will: ${actions.join('; ')}`);
      },
    });
    if (outcome !== 'done')
      throw new HandoverError([...faults.map(faultText), 'next: holdfast adopt undo'].join('\n'));
    return `${cause}\n${title} has the services again, and holdfast watches. The cause: holdfast events`;
  } catch (error) {
    if (error instanceof HarmfulReturn) {
      return `${cause}
holdfast still acts, because ${title} would interrupt other services: ${error.message}
The cause: holdfast status. To give the services back despite that: holdfast adopt undo`;
    }
    if (!(error instanceof HandoverError)) throw error;
    return `${cause}, and the way back has failed\n${error.message}`;
  }
}

async function takeOver(handover: Handover, { config }: NodeView): Promise<void> {
  const { manager } = handover;
  handover.say(`preparing the end of ${manager.title}`);
  const waves = await recovering(
    async () => {
      const script = `${prepareScript(manager)}\n${noteBootScript(manager, config)}`;
      await handover.all(handover.managed, () => script, endMs);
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
