import type { StatusReport } from '../api/requests.ts';
import type { ResourceView } from '../api/view/resource-view.ts';
import { sightsOf } from '../api/view/seen-status.ts';
import type { PrimitiveConfig } from '../model/config.ts';
import { isFloatingAddress } from '../model/config-file/checks/check-addresses.ts';
import { addressIdentity } from '../model/network/address-identity.ts';
import { listText } from '../model/reason-text.ts';
import { allPrimitives } from '../model/resources/resources.ts';
import { attributeOfCheck } from '../model/rules/check-attribute.ts';

/** Which node of a stateless pair has each floating address, and whether the other one could take it over. */
export function addressTexts(
  status: StatusReport,
  views: readonly ResourceView[],
): readonly string[] {
  const placeOf = ({ id }: PrimitiveConfig): string => {
    const { runningOn = [], state } = views.find(({ name }) => name === id) ?? {};
    if (runningOn.length > 0) return `on ${listText(runningOn)}${takeoverText(status, id)}`;
    return state === 'stopped' ? 'on no node' : `not on ${status.self}`;
  };
  const addresses = allPrimitives(status).filter(isFloatingAddress);
  return [...Map.groupBy(addresses, placeOf)].map(([place, some]) => {
    const names = some.flatMap(({ id, parameters: { ip = id, device } }) =>
      ip
        .replace(/\/\d+/g, '')
        .split(/[\s,]+/)
        .map((address) => addressIdentity({ address, device })),
    );
    return `${listText(names)} ${names.length === 1 ? 'is' : 'are'} ${place}`;
  });
}

function takeoverText(status: StatusReport, id: string): string {
  const { pair, options } = status;
  if (options.maintenance) return '';
  const sights = [...sightsOf(status).values()];
  if (sights.includes('gone')) return '; no other node could take over';
  const takeover = pair?.takeovers.find(({ resource }) => resource === id);
  if (takeover === undefined || sights.includes('unknown')) return '';
  const { to, obstacle, failedChecks } = takeover;
  if (obstacle !== undefined) return `; ${to} could not take over: ${obstacle}`;
  if (failedChecks === undefined) return `; ${to} could take over`;
  const verb = failedChecks.length === 1 ? 'fails' : 'fail';
  return `; ${listText(failedChecks)} ${verb} on ${to}, which would take over despite that`;
}

/** A clone of a check that runs. Its result says more than its two rows of the table. */
export interface FoldedCheck {
  readonly rows: readonly string[];
  readonly text: string;
}

export function foldedChecks(
  status: StatusReport,
  views: readonly ResourceView[],
): readonly FoldedCheck[] {
  return status.resources.flatMap((clone) => {
    if (clone.kind !== 'clone' || clone.of?.kind !== 'primitive') return [];
    const attribute = attributeOfCheck(clone.of);
    const view = views.find(({ name }) => name === clone.id);
    const rows = [clone.id, clone.of.id];
    if (attribute === undefined || view === undefined) return [];
    if (view.state === 'stopped' && status.facts.disarmed?.manager !== undefined)
      return { rows, text: `${clone.of.id} waits` };
    if (view.state !== 'running') return [];
    const results = Map.groupBy(
      status.facts.members.filter(({ node }) => view.runningOn.includes(node)),
      ({ attributes }) => attributes?.[attribute] ?? 'unknown',
    );
    results.delete('ok');
    const faults = [...results].map(
      ([result, members]) => `${result} on ${listText(members.map(({ node }) => node))}`,
    );
    return { rows, text: `${clone.of.id} ${faults.join(' and ') || 'ok'}` };
  });
}
