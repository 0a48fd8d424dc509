import type { StatusReport } from '../../../../api/requests.ts';
import { isOutdated, seenStatus, sightsOf } from '../../../../api/seen-status.ts';
import { primitiveOf } from '../../../../model/ids.ts';
import type { Row } from '../../../../screen/table.ts';
import type { BackEnd } from '../../../farms/model/farm-status.ts';
import type { FarmReport } from '../../../farms/problems.ts';
import type { Html } from './html.ts';
import { section, tableHtml } from './page-parts.ts';

const FARMS_MAX = 100;

/** Load balancer farms: which node has their addresses, and how many of their back ends work. */
export function farmSection(status: StatusReport): Html | undefined {
  const { farms = [] } = status;
  if (farms.length === 0) return undefined;
  const head = ['FARM', 'ADDRESS', 'BACK ENDS', 'NOT UP'];
  const rows = farms.slice(0, FARMS_MAX).map((farm) => farmRow(farm, seenStatus(status)));
  return section('farms', 'Farms', tableHtml({ head, rows }, 'Load balancer farms', []));
}

function farmRow({ name, addresses, balancers }: FarmReport, status: StatusReport): Row {
  const sights = sightsOf(status);
  const places = addresses.map(({ address, resource }) => {
    const owner = status.facts.instances.find(
      ({ instance, role, node }) =>
        primitiveOf(instance) === resource && role !== 'stopped' && sights.get(node) === 'known',
    );
    return `${address} on ${owner?.node ?? (isOutdated(status) ? 'an unknown node' : 'no node')}`;
  });
  // A back end works for clients if one balancer reaches it.
  const states = new Map<string, BackEnd>();
  for (const backEnd of balancers.flatMap(({ backEnds = [] }) => backEnds)) {
    if (states.get(backEnd.address)?.state !== 'up') states.set(backEnd.address, backEnd);
  }
  const others = [...states.values()].filter(({ state }) => state !== 'up');
  const up = states.size - others.length;
  const mood = up === 0 ? 'bad' : others.length === 0 ? 'good' : 'warn';
  const texts = others.map(({ address, state }) => `${address} ${state}`);
  return [
    name,
    places.join(', '),
    { text: `${up} of ${states.size} up`, mood },
    texts.length === 0 ? '-' : texts.join(', '),
  ];
}
