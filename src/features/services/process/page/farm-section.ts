import type { StatusReport } from '../../../../api/requests.ts';
import type { Row } from '../../../../screen/table.ts';
import type { BackEnd } from '../../../farms/model/farm-status.ts';
import { addressPlaceText, hasNoNews, type SeenFarm, seenFarms } from '../../../farms/problems.ts';
import type { Html } from './html.ts';
import { section, tableHtml } from './page-parts.ts';

const FARMS_MAX = 100;

/** Load balancer farms: which node has their addresses, and how many of their back ends work. */
export function farmSection(status: StatusReport): Html | undefined {
  const farms = seenFarms(status);
  if (farms.length === 0) return undefined;
  const head = ['FARM', 'ADDRESS', 'BACK ENDS', 'NOT UP'];
  const rows = farms.slice(0, FARMS_MAX).map(farmRow);
  return section('farms', 'Farms', tableHtml({ head, rows }, 'Load balancer farms', []));
}

function farmRow(farm: SeenFarm): Row {
  const { name, addresses, balancers } = farm;
  const places = addresses.map(addressPlaceText).join(', ');
  if (hasNoNews(farm)) return [name, places, { text: 'unknown', mood: 'warn' }, '-'];
  // A back end works for clients if one balancer reaches it.
  const states = new Map<string, BackEnd>();
  for (const backEnd of balancers.flatMap(({ backEnds = [], isUnknown }) =>
    isUnknown ? [] : backEnds,
  )) {
    if (states.get(backEnd.address)?.state !== 'up') states.set(backEnd.address, backEnd);
  }
  const others = [...states.values()].filter(({ state }) => state !== 'up');
  const up = states.size - others.length;
  const mood = up === 0 ? 'bad' : others.length === 0 ? 'good' : 'warn';
  const texts = others.map(({ address, state }) => `${address} ${state}`);
  return [
    name,
    places,
    { text: `${up} of ${states.size} up`, mood },
    texts.length === 0 ? '-' : texts.join(', '),
  ];
}
