import { presentChecks } from '../../../api/fencing-problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { listText, reasonText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { endedServices, servicesIn } from '../../../model/resources/services-in.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import type { Outlook } from '../model.ts';
import type { AdoptedHost } from './adopted-host.ts';
import { managedUnits } from './boot-units.ts';
import { dependentFaults } from './dependent-units.ts';
import { fault, warning } from './faults.ts';
import type { Handover } from './handover.ts';
import { bootFaults } from './next-boot.ts';
import type { NodeView } from './with-handover.ts';

/** Why holdfast cannot take over now, whatever its configuration is. */
export async function stateFaults(
  { manager, managed, record }: Handover,
  { adoption, status }: NodeView,
): Promise<readonly Fault[]> {
  const here = managed[0]?.host ?? '';
  if (!status.raft.quorate) return [fault(here, 'has no quorum', 'holdfast status')];
  if (adoption.away.length > 0) {
    const isArming = status.facts.disarmed?.phase === 'ending';
    const away = isArming
      ? 'holdfast adopt undo ends the takeover that has begun'
      : 'holdfast status';
    return adoption.away.map((node) => fault(node, 'is no member of the cluster now', away));
  }
  const removed = managed.filter(
    (host) => !status.facts.members.some(({ node }) => node === host.node),
  );
  if (removed.length > 0)
    return removed.map(({ host }) =>
      fault(
        host,
        'was removed from the cluster',
        `clear it as its holdfast status says, then: holdfast adopt ${manager.name}`,
      ),
    );
  // An earlier run has checked this before it suspended the manager, which does not answer now.
  if (managed.some((host) => host.manager !== 'running')) return [];
  const read = await manager.read(managed);
  if ('faults' in read) return read.faults;
  if (read.digest === record.digest) return [];
  const text = `the configuration of ${manager.title} has changed since its import`;
  return [fault(here, text, `holdfast adopt ${manager.name} imports it again`)];
}

/** What would break at the end of the former manager, or at the next boot. */
export async function hostFaults(
  { manager, managed, reached }: Handover,
  { config, status }: NodeView,
): Promise<readonly Fault[]> {
  const found = await Promise.all([
    ...managed.map((host) => dependentFaults(host, manager, managedUnits(config))),
    ...reached.map((host) => bootFaults(host, status.facts.members)),
  ]);
  const text = `does not run ${manager.title}, so a change of its configuration since the import is not noticed`;
  const fix = ({ isBlocked }: AdoptedHost): string =>
    isBlocked ? 'holdfast adopt undo' : `systemctl start ${manager.units[0]}`;
  const idle = managed.filter((host) => host.manager === 'off');
  return [...found.flat(), ...idle.map((it) => warning(it.host, text, fix(it)))];
}

/** The devices whose last test has not passed on every node that may have to run them. `isFresh`: periodic tests do not count. */
export function fenceFaults(
  { fencing, facts, self }: StatusReport,
  isFresh: boolean,
): readonly Fault[] {
  if (fencing === undefined) return [];
  const hasDisk = fencing.devices.some(({ disks }) => disks !== undefined);
  return fencing.devices.flatMap(({ id, runners, checkEveryMs }) => {
    if (hasDisk || checkEveryMs === undefined)
      return [
        warning(
          self,
          `cannot test the fence device ${id} now`,
          'holdfast fence test, after the takeover',
        ),
      ];
    const checks = presentChecks(fencing, id, facts).filter(
      ({ asked }) => !isFresh || asked >= fencing.status.checkAsked,
    );
    return runners.flatMap((runner) => {
      const check = checks.find((it) => it.runner === runner);
      const text = `has no passed test of the fence device ${id}${check ? `: ${check.reason}` : ''}`;
      return check?.succeeded ? [] : fault(runner, text, 'repair it, then holdfast fence test');
    });
  });
}

/** The services that the plan stops, and starts on no other node. */
export function plannedEnds({
  config,
  adoption: { found, actions },
}: NodeView): readonly ResourceId[] {
  const stays = found.filter(
    ({ instance, node }) =>
      !actions.some((it) => it.action === 'stop' && it.instance === instance && it.node === node),
  );
  const starts = actions.filter(({ action, blockedBy }) => action === 'start' && !blockedBy);
  const running = (items: readonly { readonly instance: string }[]) =>
    servicesIn(
      config,
      items.map(({ instance }) => ({ instance, role: 'started' })),
    );
  return endedServices(running(found), running([...stays, ...starts]));
}

/** The outages that need the choice of the user: one at the takeover, and one at the failure of a node. */
export function outageFaults(view: NodeView, outlook: Outlook | undefined): readonly Fault[] {
  const accept = 'holdfast adopt finish --accept-outage';
  const ends = plannedEnds(view).filter(
    (id) => settingsOf(view.config, id).targetRole !== 'stopped',
  );
  const immediate = view.adoption.actions
    .filter(({ action, instance }) => action === 'stop' && ends.includes(primitiveOf(instance)))
    .map(({ instance, node, reason }) =>
      fault(
        node,
        `runs ${instance}, which holdfast would stop: ${reasonText(reason)}`,
        `holdfast config edit, or ${accept}`,
      ),
    );
  const later = (outlook?.isOpen ? outlook.losses : [])
    .filter(({ worse }) => worse.length > 0)
    .map(({ node, worse }) =>
      fault(
        node,
        `would become a single point of failure for ${listText(worse)}`,
        `one of the ways above, or ${accept}`,
      ),
    );
  return [...immediate, ...later];
}
