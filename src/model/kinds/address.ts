import { didYouMean } from '../../base/nearest-word.ts';
import type { AgentSpecs } from '../agents/agent-spec.ts';
import { shown } from '../config-file/shown.ts';
import { readAddressList } from '../network/address-list.ts';
import { readReachTargets } from '../network/reach-targets.ts';
import { deviceParameters, deviceProblems } from './address-device.ts';
import { addressWays, wayOf } from './address-way.ts';
import type { ResourceKind } from './kind.ts';
import type { ParameterProblem, Texts } from './parameters.ts';

const wayNames: readonly string[] = addressWays.flatMap(({ names }) => names);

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
    ...deviceParameters,
    {
      name: 'via',
      summary: 'How packets find the node, where ARP does not reach',
      type: 'select',
      values: wayNames,
      public: true,
      level: 16,
    },
    ...addressWays.flatMap(({ parameters = [] }) => parameters),
  ],
  problems: (parameters) => [
    ...ipProblems(parameters),
    ...deviceProblems(parameters),
    ...wayProblems(parameters),
  ],
  needs(parameters) {
    const { ip = '', device, prefix, via } = parameters;
    if (via === undefined) return [{ kind: 'address', what: ip, device, prefix }];
    const ofWay = wayOf(parameters)?.needs?.(parameters) ?? [];
    return device === undefined ? ofWay : [{ kind: 'device', what: device }, ...ofWay];
  },
  hostNeeds({ config }) {
    const targets = readReachTargets(config.options.reach ?? '');
    if (typeof targets === 'string' || targets.every(({ port }) => port !== undefined)) return [];
    return [{ kind: 'program', program: 'ping', grade: 'risk', effect: 'reach is not checked' }];
  },
  expiresInKernel: true,
  isInstant: true,
  hasLightMonitor: () => true,
  setsAddresses: true,
};

function ipProblems({ ip }: Texts): readonly ParameterProblem[] {
  const list = ip === undefined ? undefined : readAddressList(ip);
  if (ip === undefined || typeof list !== 'string') return [];
  if (/[\s,-]/.test(ip)) {
    const hint = 'several with commas, ranges such as 192.0.2.10-192.0.2.59/24';
    return [{ key: 'ip', message: shown(list), hint }];
  }
  const hint = 'such as 192.0.2.10/24 or 2001:db8::10/64';
  return [{ key: 'ip', message: `'${shown(ip)}' is not an IP address`, hint }];
}

function wayProblems(parameters: Texts): readonly ParameterProblem[] {
  const { via, announce } = parameters;
  const way = wayOf(parameters);
  if (via !== undefined && way === undefined) {
    const hint = didYouMean(via, wayNames) ?? `use one of: ${wayNames.join(', ')}`;
    return [{ key: 'via', message: `'${shown(via)}' is not known`, hint }];
  }
  const foreign = addressWays.flatMap((other) =>
    (other === way ? [] : (other.parameters ?? []))
      .filter(({ name }) => Object.hasOwn(parameters, name))
      .map(({ name }) => ({ key: name, message: `needs \`via: ${other.names.join(' | ')}\`` })),
  );
  if (way === undefined) return foreign;
  const hint = 'remove it: a routed address is not announced by ARP';
  return [
    ...foreign,
    ...(announce === undefined
      ? []
      : [{ key: 'announce', message: 'has no effect with `via`', hint }]),
    ...loopbackProblems(parameters),
    ...(way.problems?.(parameters) ?? []),
  ];
}

/** With an IPv4 address on the loopback device the host answers for the whole network of that address. */
function loopbackProblems({ ip = '', prefix, device = 'lo' }: Texts): readonly ParameterProblem[] {
  const list = readAddressList(ip);
  if (device !== 'lo' || typeof list === 'string') return [];
  const lengthOf = (text: string): string => text.split('/')[1] ?? prefix ?? '32';
  const wide = list.find((text) => !text.includes(':') && lengthOf(text) !== '32');
  if (wide === undefined) return [];
  const key = wide.includes('/') ? 'ip' : 'prefix';
  const hint = `write ip: ${wide.split('/')[0]}/32`;
  return [{ key, message: 'a routed IPv4 address has the prefix length 32', hint }];
}
