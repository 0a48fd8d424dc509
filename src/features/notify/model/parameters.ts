import type { Texts } from '../../../model/kinds/parameters.ts';
import { plainAddress } from '../../../model/network/address-identity.ts';
import { isAddress } from '../../../model/network/ip-address.ts';
import type { State } from './states.ts';

/** The parameters of a resource of the kind `notify`. */
export interface NotifyParameters {
  /** The floating address without its prefix length. */
  readonly address: string | undefined;
  /** Its device; undefined: any. */
  readonly device?: string | undefined;
  /** The resource of the kind `process` that is followed in place of an address. */
  readonly process: string | undefined;
  readonly devices: readonly string[];
  readonly checks: readonly { readonly resource: string; readonly isReversed: boolean }[];
  readonly user: string | undefined;
}

export function readNotifyParameters(texts: Texts): NotifyParameters {
  const { follows = '' } = texts;
  return {
    address: isAddress(follows) ? plainAddress(follows) : undefined,
    device: texts['follows-device'],
    process: isAddress(follows) ? undefined : follows,
    devices: listOf(texts.devices),
    checks: listOf(texts.checks).map((word) => ({
      resource: word.replace(/^!/, ''),
      isReversed: word.startsWith('!'),
    })),
    user: texts.user,
  };
}

/** The parameters with a line for a shell. */
export const scriptNames: readonly string[] = ['master', 'backup', 'fault', 'stop', 'any'];

/** The lines for a shell that belong to a state, in their order. */
export function scriptsOf(texts: Texts, state: State): readonly string[] {
  return [texts[state.toLowerCase()], texts.any].flatMap((line) => line || []);
}

function listOf(text: string = ''): readonly string[] {
  return text.split(/[\s,]+/).filter((word) => word !== '');
}
