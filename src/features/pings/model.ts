import type { FeatureModel } from '../../model/feature-model.ts';
import { PortProtocol } from '../../model/port-protocol.ts';
import { itemsIn } from '../../model/readiness/lacks.ts';

/** `no-neighbour`: no answer to ARP or a neighbour solicitation. `unknown`: this node cannot ask, or pings may be dropped on purpose. */
export type Echo = 'answers' | 'unknown' | Silence;
export type Silence = 'no-neighbour' | 'no-ping';

/** What a node says of an address on another node, while one node finds it silent. */
export interface EchoReport {
  /** The address and its assignment: a report ends with a restart or a move. */
  readonly key: string;
  readonly echo: Echo;
}

export const echoAttribute = 'pinged-addresses';

/** The port follows the applied state by itself, so there are no calls. */
export const pingProtocol: PortProtocol<never, { readonly reports: readonly EchoReport[] }> =
  new PortProtocol('pings');

export function echoIn(
  key: string,
  attributes: Readonly<Record<string, string>> = {},
): Echo | undefined {
  return itemsIn<EchoReport>(attributes[echoAttribute]).find((it) => it.key === key)?.echo;
}

export function isSilence(echo: Echo | undefined): echo is Silence {
  return echo === 'no-neighbour' || echo === 'no-ping';
}

export const featureModel: FeatureModel = { isRepeatedAttribute: (name) => name === echoAttribute };
