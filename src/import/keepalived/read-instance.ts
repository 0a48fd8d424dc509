import { isAddress } from '../../model/ip-address.ts';
import type { Address, Instance, NetworkEntry } from './node-settings.ts';
import type { Statement } from './parse.ts';
import { type Globals, TrackingReader } from './read-tracking.ts';
import { reasonFor } from './reasons.ts';
import type { Remarks } from './remarks.ts';

const PRIORITY_DEFAULT = 100;
/** The priority of the node that owns the address. */
export const PRIORITY_OWNER = 255;

/** A `vrrp_instance`. */
export function readInstance(block: Statement, globals: Globals, remarks: Remarks): Instance {
  const tracking = new TrackingReader(block, globals, remarks);
  const { path } = tracking;
  const find = (name: string): Statement | undefined =>
    block.block.findLast((item) => item.name === name);
  const device = find('interface')?.values[0];
  const isMaster = find('state')?.values[0] === 'MASTER';
  const priority = readPriority(find('priority'), path, remarks);
  const addresses: Address[] = [];
  const network: NetworkEntry[] = [];
  for (const statement of block.block) {
    const { name } = statement;
    if (name === 'virtual_ipaddress' || name === 'virtual_ipaddress_excluded') {
      for (const item of statement.block) {
        const address = readAddress(item, device, path, remarks);
        if (address !== undefined) addresses.push(address);
      }
    } else if (name === 'virtual_routes' || name === 'virtual_rules') {
      const kind = name === 'virtual_routes' ? 'route' : 'rule';
      for (const item of statement.block) network.push(globals.network.read(kind, item, path));
    } else if (!tracking.take(statement) && !understood.has(name)) {
      remarks.without(path, statement, reasonFor(name));
    }
  }
  const fixed = find('nopreempt');
  const isIgnored = isMaster || priority === PRIORITY_OWNER;
  if (fixed !== undefined && isIgnored) {
    const why = isMaster ? 'state MASTER' : `priority ${PRIORITY_OWNER}`;
    remarks.leftOut(path, fixed.at, `nopreempt: keepalived ignores it with ${why}`);
  }
  const delay = find('preempt_delay');
  if (delay !== undefined) {
    const text = `preempt_delay ${delay.values[0]}: the address returns as soon as its node can have it`;
    remarks.leftOut(path, delay.at, text);
  }
  const devices = [device, ...addresses.map((address) => address.device)].filter(
    (name) => name !== device || find('dont_track_primary') === undefined,
  );
  const refresh = Number(find('garp_master_refresh')?.values[0] ?? 0);
  return {
    ...tracking.read('INSTANCE', priority),
    priority,
    isMaster,
    staysAfterRepair: fixed !== undefined && !isIgnored,
    routerId: find('virtual_router_id')?.values[0],
    addresses,
    devices: [...new Set(devices)].filter((name) => name !== undefined),
    network,
    announceS: refresh >= 1 && refresh <= 3600 ? refresh : undefined,
  };
}

/** keepalived also takes its default for a priority that is not valid. */
function readPriority(
  statement: Statement | undefined,
  path: readonly string[],
  remarks: Remarks,
): number {
  if (statement === undefined) return PRIORITY_DEFAULT;
  const [text = ''] = statement.values;
  const priority = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (priority >= 1 && priority <= PRIORITY_OWNER) return priority;
  const problem = `priority ${text} is not valid: ${PRIORITY_DEFAULT} counts`;
  remarks.adapted(path, statement.at, problem);
  return PRIORITY_DEFAULT;
}

/** Read by name above. */
const understood: ReadonlySet<string> = new Set(
  'interface state priority nopreempt preempt preempt_delay garp_master_refresh'.split(' '),
);

function readAddress(
  { name, values, at }: Statement,
  device: string | undefined,
  path: readonly string[],
  remarks: Remarks,
): Address | undefined {
  if (!isAddress(name)) {
    remarks.leftOut(path, at, `'${name}' is not an IP address`);
    return undefined;
  }
  const ip = name.includes('/') ? name : `${name}/${name.includes(':') ? 128 : 32}`;
  const rest = [...values];
  let own = device;
  const without: string[] = [];
  while (rest.length > 0) {
    const option = rest.shift() ?? '';
    const value = valued.has(option) ? (rest.shift() ?? '') : undefined;
    if (option === 'dev') own = value;
    else if (option !== 'scope' || value !== 'global') {
      without.push([option, ...(value === undefined ? [] : [value])].join(' '));
    }
  }
  if (without.length > 0)
    remarks.leftOut(path, at, `${without.join(', ')} of ${ip}: there is no counterpart`);
  return { ip, device: own };
}

/** Options of an address that have a value. */
const valued: ReadonlySet<string> = new Set(
  'dev label scope brd broadcast peer preferred_lft track_group'.split(' '),
);
