import type { Instance, NetworkEntry } from './node-settings.ts';
import type { Statement } from './parse.ts';
import { readAddresses } from './read-addresses.ts';
import { type Globals, TrackingReader } from './read-tracking.ts';
import { reasonFor } from './reasons.ts';
import type { Remarks } from './remarks.ts';

const PRIORITY_DEFAULT = 100;
const DELAY_MAX_S = 1000;
/** The priority of the node that owns the address. */
export const PRIORITY_OWNER = 255;

/** A `vrrp_instance`. */
export function readInstance(block: Statement, globals: Globals, remarks: Remarks): Instance {
  const tracking = new TrackingReader(block, globals, remarks);
  const { path } = tracking;
  const find = (name: string): Statement | undefined => remarks.last(block, name);
  const device = find('interface')?.values[0];
  const isMaster = find('state')?.values[0] === 'MASTER';
  const priority = readPriority(find('priority'), path, remarks);
  const addresses = readAddresses(block, globals.macs, path, remarks);
  const network: NetworkEntry[] = [];
  for (const statement of block.block) {
    const { name } = statement;
    if (name === 'virtual_routes' || name === 'virtual_rules') {
      const kind = name === 'virtual_routes' ? 'route' : 'rule';
      remarks.use([statement, ...statement.block]);
      for (const item of statement.block) network.push(...globals.network.read(kind, item, path));
    } else if (!tracking.take(statement) && !understood.has(name)) {
      remarks.without(path, statement, reasonFor(name));
    }
  }
  // It is the default.
  find('preempt');
  const fixed = find('nopreempt');
  const isIgnored = isMaster || priority === PRIORITY_OWNER;
  const delay = find('preempt_delay');
  for (const { name, at } of isIgnored ? [fixed ?? [], delay ?? []].flat() : []) {
    const why = isMaster ? 'state MASTER' : `priority ${PRIORITY_OWNER}`;
    remarks.leftOut(path, at, `${name}: keepalived ignores it with ${why}`);
  }
  const delayS = isIgnored || fixed !== undefined ? 0 : Number(delay?.values[0]);
  const devices = [device, ...addresses.map((address) => address.device)].filter(
    (name) => name !== device || !block.block.some((it) => it.name === 'dont_track_primary'),
  );
  const refresh = Number(find('garp_master_refresh')?.values[0] ?? 0);
  return {
    ...tracking.read('INSTANCE', priority),
    priority,
    isMaster,
    staysAfterRepair: fixed !== undefined && !isIgnored,
    returnMs:
      delayS > 0 ? Math.round(Math.min(Math.max(delayS, 1), DELAY_MAX_S) * 1000) : undefined,
    failbackAt: isIgnored ? undefined : (fixed ?? delay)?.at,
    device,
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

/** Read by their names. */
const understood: ReadonlySet<string> = new Set(
  `interface state priority nopreempt preempt preempt_delay garp_master_refresh virtual_ipaddress
   virtual_ipaddress_excluded use_vmac use_vmac_addr`.split(/\s+/),
);
