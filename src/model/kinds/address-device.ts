import { shown } from '../config-file/shown.ts';
import { readAddressList } from '../network/address-list.ts';
import { macFault } from '../network/virtual-mac.ts';
import type { KindParameter, ParameterProblem, Texts } from './parameters.ts';

/** The parameters by which a floating address looks the same on each node, for its clients and for the firewall. */
export const deviceParameters: readonly KindParameter[] = [
  {
    name: 'mac',
    summary: 'MAC address that moves with it, or virtual to derive one from the address',
    public: true,
    level: 16,
  },
  {
    name: 'mac-device',
    summary: 'Name of the macvlan device that has this MAC address',
    public: true,
    level: 16,
  },
  { name: 'label', summary: 'Label of an IPv4 address, such as eth0:gw', public: true, level: 16 },
];

export function deviceProblems(parameters: Texts): readonly ParameterProblem[] {
  const { ip = '', mac, 'mac-device': name, label, via, device } = parameters;
  const problems: ParameterProblem[] = [];
  const add = (key: string, message: string, hint?: string): void => {
    problems.push({ key, message, hint });
  };
  const fault = mac === undefined || mac === 'virtual' ? undefined : macFault(mac);
  if (fault !== undefined) {
    add(
      'mac',
      `'${shown(mac ?? '')}' ${fault}`,
      'write virtual, or one such as "00:00:5e:00:01:33"',
    );
  } else if (mac !== undefined && (via !== undefined || device === 'lo')) {
    add('mac', 'has no effect for an address that is not reached by ARP', 'remove it');
  }
  if (name !== undefined && mac === undefined) add('mac-device', 'needs `mac`');
  else if (name !== undefined && (!/^[a-z][\w.-]{0,14}$/i.test(name) || name === device)) {
    add('mac-device', 'must be the name of a new device', 'at most 15 characters, such as gw-lan');
  }
  if (label === undefined) return problems;
  const list = readAddressList(ip);
  if (!/^\w[\w.:-]{0,14}$/.test(label)) {
    add('label', `'${shown(label)}' is not a label`, 'at most 15 characters, such as eth0:gw');
  } else if (typeof list !== 'string' && list.every((text) => text.includes(':'))) {
    add('label', 'Linux has no labels for IPv6 addresses', 'remove it');
  }
  return problems;
}
