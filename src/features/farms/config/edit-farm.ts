import { changeSettings, setNames } from '../../../model/config-file/edits/edit-parts.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import type { FarmConfig } from '../model.ts';

/** The settings of a farm that commands change. */
type FarmLists = Pick<FarmConfig, 'to' | 'drained' | 'shares'>;

/** Whether two texts name the same back end. */
export function isSameBackEnd(one: string, other: string): boolean {
  const a = readAddressPort(one);
  const b = readAddressPort(other);
  return a !== undefined && a.port === b?.port && a.address === b.address;
}

export function withBackEnd(
  { to, drained, shares }: FarmLists,
  address: string,
  share: number | undefined,
): FarmLists {
  const isKnown = to.some((item) => isSameBackEnd(item, address));
  return {
    to: isKnown ? to : [...to, address],
    drained,
    shares: share === undefined ? shares : { ...withoutShare(shares, address), [address]: share },
  };
}

export function withoutBackEnd({ to, drained, shares }: FarmLists, address: string): FarmLists {
  const isOther = (item: string): boolean => !isSameBackEnd(item, address);
  return {
    to: to.filter(isOther),
    drained: drained.filter(isOther),
    shares: withoutShare(shares, address),
  };
}

export function withDrained(farm: FarmLists, address: string, isDrained: boolean): FarmLists {
  const others = farm.drained.filter((item) => !isSameBackEnd(item, address));
  const isSame = isDrained && others.length < farm.drained.length;
  return isSame ? farm : { ...farm, drained: isDrained ? [...others, address] : others };
}

function withoutShare(shares: FarmLists['shares'], address: string): FarmLists['shares'] {
  return Object.fromEntries(
    Object.entries(shares).filter(([item]) => !isSameBackEnd(item, address)),
  );
}

/** Writes changed settings of a farm; every other line of the text stays as it is. */
export function changeFarm(text: string, farm: FarmConfig, lists: FarmLists): string {
  const place = ['farms', farm.name];
  let edited = text;
  for (const key of ['to', 'drained'] as const) {
    if (lists[key].join(' ') === farm[key].join(' ')) continue;
    edited = setNames(edited, [...place, key], lists[key]);
  }
  const addresses = new Set([...Object.keys(farm.shares), ...Object.keys(lists.shares)]);
  const changed = [...addresses].filter((item) => farm.shares[item] !== lists.shares[item]);
  const settings = changed.map((item) => ({
    key: item,
    path: ['weights', item],
    value: lists.shares[item],
  }));
  return settings.length === 0 ? edited : changeSettings(edited, place, settings);
}
