import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

/** Why a node cannot take part in a handover, in words that follow its name. */
export const troubleAttribute = 'handover-trouble';
/** The same for a node that can only hold clients back. */
export const passTroubleAttribute = 'handover-pass-trouble';

/**
 * `pass`: the server runs on both nodes, so the new owner passes the old connections on. `hold`: it runs only once, so new
 * clients wait while it finishes its requests and moves.
 */
export type HandoverMode = 'pass' | 'hold';

/** A node that gives a floating address away in a planned move. It is in the log from before the stop until the drain has ended. */
export interface Handover {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly incarnation: number;
  /** The stop order with which it has begun. */
  readonly order: number;
  readonly mode: HandoverMode;
  /** The node's own MAC address in the network of the address. */
  readonly mac: string;
  /** The end of the drain by the wall clock. It is for screens: the node goes by its own timer. */
  readonly untilMs: number;
  /** Number of the connections that the node waits for; undefined: not counted yet. */
  readonly left?: number | undefined;
  /** Another node has had the address since. */
  readonly hasArrived?: true | undefined;
  /** The drain has reached its limit. The server may be stopped now, and the node resets the connections that are left after that. */
  readonly isLate?: true | undefined;
}

export const featureModel: FeatureModel = {
  isRepeatedAttribute: (name) => name === troubleAttribute || name === passTroubleAttribute,
};
