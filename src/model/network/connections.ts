import { sortedBy } from '../../base/order.ts';
import type { PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { addressWays, wayOf } from '../kinds/address-way.ts';
import type { MemberStatus } from '../status.ts';

/**
 * The connections that a floating address needs, as each node reports them in its own attributes. An attribute is set
 * only while a connection is missing, so a node that cannot report counts as connected.
 *
 *     carrier-eth1    down        eth1 has no carrier
 *     addresses-eth1  ip,shop-ip  the resources whose addresses are on eth1, or would be
 *     reach           down        no address of the option `reach` answers
 *
 * `unsteady` stands for a connection that has just gone or come back. An address does not leave such a node, and does not
 * move to it: when a switch restarts, the nodes lose their carriers, and get them back, at slightly different times.
 */
export type ConnectionState = 'unsteady' | 'down';

/** A connection that a node lacks. */
export interface MissingConnection {
  readonly state: ConnectionState;
  /** The device without a carrier; undefined: the addresses of `reach` do not answer. */
  readonly device: string | undefined;
  /** The resources that need it; undefined: all floating addresses. */
  readonly resources: readonly ResourceId[] | undefined;
  /** In place of a device: what the way of an address (`via`) needs, such as `BGP session`. */
  readonly what?: string | undefined;
}

/**
 * A connection that is gone this long is down. The other nodes have a second to report that they are unsteady too, and the
 * move has as long again until clients have waited for 3 s.
 */
export const DOWN_MS = 1500;

export const reachAttribute = 'reach';
const carrierPrefix = 'carrier-';
const addressesPrefix = 'addresses-';

type Attributes = Readonly<Record<string, string>>;

/** Whether a change of this attribute means that a connection has gone or come back. */
export function isConnectionAttribute(name: string): boolean {
  const isOfWay = addressWays.some(({ attributes }) => attributes?.includes(name));
  return name === reachAttribute || name.startsWith(carrierPrefix) || isOfWay;
}

/** When a member has last reported a change of a connection, by the wall clock; 0: that is not known. */
export function connectionChangedMs(
  member: Pick<MemberStatus, 'changes'> | undefined,
  { device, what }: Pick<MissingConnection, 'device' | 'what'>,
): number {
  const own = device === undefined ? reachAttribute : `${carrierPrefix}${device}`;
  const names = what === undefined ? [own] : addressWays.flatMap((way) => way.attributes ?? []);
  return Math.max(0, ...names.map((name) => member?.changes?.[name]?.atMs ?? 0));
}

export function connectionAttributes(missing: readonly MissingConnection[]): Attributes {
  return Object.fromEntries(
    missing.flatMap(({ device, state, resources = [] }) =>
      device === undefined
        ? [[reachAttribute, state]]
        : [
            [`${addressesPrefix}${device}`, resources.join(',')],
            [`${carrierPrefix}${device}`, state],
          ],
    ),
  );
}

/**
 * The missing connections in the attributes of a node, the clearest cause first: without a carrier it also reaches
 * nothing. Attributes that a user has set under similar names are ignored.
 */
export function missingConnections(attributes: Attributes = {}): readonly MissingConnection[] {
  const missing = Object.entries(attributes).flatMap(
    ([name, state]): readonly MissingConnection[] => {
      if (state !== 'unsteady' && state !== 'down') return [];
      if (name === reachAttribute) return [{ state, device: undefined, resources: undefined }];
      if (!name.startsWith(carrierPrefix)) return [];
      const device = name.slice(carrierPrefix.length);
      const resources = attributes[`${addressesPrefix}${device}`]?.split(',') as ResourceId[];
      return [{ state, device, resources: resources ?? [] }];
    },
  );
  return sortedBy(missing, ({ state, device }) =>
    device === undefined ? `${state} 2` : `${state} 1 ${device}`,
  );
}

/** The same for what the ways of these floating addresses need. */
export function missingWays(
  addresses: readonly Pick<PrimitiveConfig, 'id' | 'parameters'>[],
  attributes: Attributes,
): readonly MissingConnection[] {
  return addresses.flatMap(({ id, parameters }) => {
    const missing = wayOf(parameters)?.missing?.(parameters, attributes);
    return missing === undefined ? [] : [{ ...missing, device: undefined, resources: [id] }];
  });
}
