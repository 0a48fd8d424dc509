import type { AddressWay } from '../../model/kinds/address-way.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { families, familyOf, sessionAttribute } from './model.ts';

export const addressWay: AddressWay = {
  names: ['bgp'],
  missesNeighbours: true,
  // A route for a network in which the host has its own address would never be withdrawn.
  problems: ({ device = 'lo' }) =>
    device === 'lo'
      ? []
      : [{ key: 'device', message: 'an address with `via: bgp` is on lo', hint: 'remove it' }],
  attributes: families.map(sessionAttribute),
  missing({ ip = '' }, attributes) {
    const list = readAddressList(ip);
    const needed = new Set(typeof list === 'string' ? [] : list.map(familyOf));
    const states = [...needed].map((family) => attributes[sessionAttribute(family)]);
    if (states.every((state) => state === 'up')) return undefined;
    const isDown = states.some((state) => state !== 'up' && state !== 'unsteady');
    return { state: isDown ? 'down' : 'unsteady', what: 'BGP session' };
  },
};
