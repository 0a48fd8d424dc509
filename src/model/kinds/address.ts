import { readAddressList } from '../address-list.ts';
import type { AgentSpecs } from '../agent-spec.ts';
import { shown } from '../config-file/shown.ts';
import type { ResourceKind } from './kind.ts';

export const address: ResourceKind<AgentSpecs['address']> = {
  name: 'address',
  summary: 'Floating IP address, IPv4 or IPv6',
  parameters: [
    {
      name: 'ip',
      summary: 'Address, also as ADDRESS/PREFIX; several with commas; ranges as FIRST-LAST/PREFIX',
      requiredLike: '192.0.2.10/24',
      uniqueGroup: 'ip',
      public: true,
    },
    {
      name: 'prefix',
      summary: 'Length of the network prefix; found from the network',
      type: 'integer',
      public: true,
    },
    { name: 'device', summary: 'Network device; found from the network', public: true },
    {
      name: 'announce',
      summary:
        'Time between repeated announcements (gratuitous ARP), in addition to those at each change',
      public: true,
    },
  ],
  problems({ ip }) {
    const list = ip === undefined ? undefined : readAddressList(ip);
    if (ip === undefined || typeof list !== 'string') return [];
    if (/[\s,-]/.test(ip)) {
      const hint = 'several with commas, ranges such as 192.0.2.10-192.0.2.59/24';
      return [{ key: 'ip', message: shown(list), hint }];
    }
    const hint = 'such as 192.0.2.10/24 or 2001:db8::10/64';
    return [{ key: 'ip', message: `'${shown(ip)}' is not an IP address`, hint }];
  },
  needs: ({ ip = '', device, prefix }) => [{ kind: 'address', what: ip, device, prefix }],
  expiresInKernel: true,
  isInstant: true,
  hasLightMonitor: () => true,
  setsAddresses: true,
};
