import type { Place } from '../notes.ts';
import type { Texts } from './pairs.ts';
import { table } from './table.ts';

/** How a fence plugin of cluster-glue is written with an agent of the fence-agents packages. */
interface Successor {
  readonly agent: string;
  /** The agent's parameters, by the names of the plugin; `list` and `map` say which nodes it can fence. */
  readonly names: Readonly<Record<string, string>>;
  /** Steps that must be done by hand. */
  readonly rest?: string;
}

const list = 'pcmk_host_list';
const map = 'pcmk_host_map';

/** The successors, from the plugins of cluster-glue 1.0 and the metadata of fence-agents 4. */
const successors: ReadonlyMap<string, Successor> = table({
  'external/sbd': { agent: 'fence_sbd', names: { sbd_device: 'devices' } },
  'external/ipmi': {
    agent: 'fence_ipmilan',
    names: {
      hostname: list,
      ipaddr: 'ip',
      userid: 'username',
      passwd: 'password',
      priv: 'privlvl',
      ipmitool: 'ipmitool_path',
    },
  },
  'external/libvirt': {
    agent: 'fence_virsh',
    names: { hostlist: map },
    rest: 'it logs in to the host of the virtual machines by SSH: name `ip`, `username` and `identity_file`',
  },
  'external/vcenter': {
    agent: 'fence_vmware_soap',
    names: { VI_SERVER: 'ip', VI_PORTNUMBER: 'ipport', HOSTLIST: map },
    rest: 'name `username`, and `password` under `secrets`',
  },
  'external/ec2': {
    agent: 'fence_aws',
    names: { region: 'region' },
    rest: 'name `region`, and the instance of each node under `nodes`',
  },
  'external/drac5': {
    agent: 'fence_drac5',
    names: { hostname: list, ipaddr: 'ip', userid: 'username' },
    rest: 'name `identity_file`, or `password` under `secrets`',
  },
  'external/riloe': {
    agent: 'fence_ilo',
    names: {
      hostlist: list,
      ilo_hostname: 'ip',
      ilo_user: 'username',
      ilo_password: 'password',
    },
  },
  'external/rackpdu': {
    agent: 'fence_apc_snmp',
    names: { hostlist: list, pduip: 'ip', community: 'community' },
    rest: 'name the outlet of each node under `nodes`',
  },
  'external/ibmrsa-telnet': {
    agent: 'fence_rsa',
    names: { nodename: list, ip_address: 'ip', username: 'username', password: 'password' },
  },
});

/** The agent and parameters of a device whatever package it came from; undefined: it has no successor here. */
export function fenceAgentFrom(
  type: string,
  parameters: Texts,
  place: Place,
): { readonly agent: string; readonly parameters: Texts } | undefined {
  if (/^fence_[\w.-]{1,60}$/.test(type)) return { agent: type, parameters };
  const successor = successors.get(type);
  if (successor === undefined) return undefined;
  const { agent, names, rest } = successor;
  const more = rest === undefined ? 'check its parameters' : rest;
  place.adapted(`was ${type} of cluster-glue: ${agent} does the same; ${more}`);
  const entries = Object.entries(parameters).flatMap(([name, value]) => {
    if (name.startsWith('pcmk_')) return [[name, value] as const];
    if (type === 'external/ipmi' && name === 'interface') {
      return value === 'lanplus' ? [['lanplus', 'true'] as const] : [];
    }
    const renamed = Object.hasOwn(names, name) ? names[name] : undefined;
    if (renamed === undefined) place.leftOut(`${name}=${value} of ${type} has no counterpart`);
    return renamed === undefined
      ? []
      : [[renamed, renamed === map ? mapText(value) : value] as const];
  });
  return { agent, parameters: Object.fromEntries(entries) };
}

/** `node:machine,other` or `node=machine;other=…`: a node without a machine of another name is called like it. */
function mapText(text: string): string {
  const pairs = text.split(/[\s,;]+/).filter((pair) => pair !== '');
  return pairs.map((pair) => (/[:=]/.test(pair) ? pair : `${pair}:${pair}`)).join(';');
}
