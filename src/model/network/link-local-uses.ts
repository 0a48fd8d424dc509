import { canonicalJson } from '../../base/canonical-json.ts';
import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import type { Texts } from '../kinds/parameters.ts';
import { allPrimitives } from '../resources/resources.ts';
import { isLinkLocal, mayBeSameAddress, plainAddress } from './address-identity.ts';
import { readAddressList } from './address-list.ts';
import { deviceOfAddresses } from './virtual-mac.ts';

/** A link-local address of a resource of the kind `address`. */
export interface LinkLocalUse {
  readonly id: string;
  readonly address: string;
  readonly device: string | undefined;
}

/** The uses of the link-local addresses that are in several resources. */
export function repeatedLinkLocals(config: ClusterConfig): readonly LinkLocalUse[] {
  const uses = allPrimitives(config).flatMap(({ id, agent, parameters: { ip = '', device } }) => {
    const list = kindOf(agent).setsAddresses && device !== 'lo' ? readAddressList(ip) : [];
    if (typeof list === 'string') return [];
    return list.filter(isLinkLocal).map((text) => ({ id, address: plainAddress(text), device }));
  });
  const byAddress = Map.groupBy(uses, ({ address }) => address);
  return [...byAddress.values()].filter((same) => same.some(({ id }) => id !== same[0]?.id)).flat();
}

/** Whether an address of two resources is another one in each, also under the conditions of their variants. */
export function areApart(address: string, a: PrimitiveConfig, b: PrimitiveConfig): boolean {
  // Other agents look for their address on all devices.
  if (![a, b].every(({ agent }) => kindOf(agent).setsAddresses)) return false;
  const conditions = [a, b].flatMap(({ variants = [] }) =>
    variants.map(({ when }) => canonicalJson(when)),
  );
  return ['', ...conditions].every((condition) =>
    [({ device }: Texts) => device, deviceOfAddresses].every(
      (deviceOf) =>
        !mayBeSameAddress(
          { address, device: deviceOf(parametersUnder(condition, a)) },
          { address, device: deviceOf(parametersUnder(condition, b)) },
        ),
    ),
  );
}

function parametersUnder(condition: string, { parameters, variants }: PrimitiveConfig): Texts {
  const variant = variants?.find(({ when }) => canonicalJson(when) === condition);
  return { ...parameters, ...variant?.parameters };
}
