import type { Texts } from '../../../model/kinds/parameters.ts';
import { networkOf, parseNetwork } from '../../../model/network/networks.ts';
import type { ApiFault } from '../model/protocol.ts';
import { type Destination, SERVER_ATTRIBUTE } from '../model.ts';

/** One address at its provider, for the server of this node. Each method rejects with a `ProviderError`. */
export interface Provider {
  read(signal: AbortSignal): Promise<Destination>;
  /** Returns the action to wait for; undefined: the provider has finished. */
  assign(signal: AbortSignal): Promise<string | undefined>;
  isDone(action: string, signal: AbortSignal): Promise<boolean>;
  /** Finds out as far as the API allows whether an assignment would work, without one. */
  test(signal: AbortSignal): Promise<void>;
}

export interface ProviderAround {
  readonly address: string;
  readonly server: string;
  /** With the values of secrets in place of their names. */
  readonly parameters: Texts;
  /** Called immediately before an assignment is sent; throws if it must not be. */
  readonly beforeAssign: () => void;
}

interface Details extends Omit<ApiFault, 'text'> {
  /** The remedy, for `doctor`. `token`: to replace the token. */
  readonly fix?: string | undefined;
}

export class ProviderError extends Error {
  readonly details: Details;

  constructor(text: string, details: Details = {}) {
    super(text);
    this.details = details;
  }
}

/** `count`: how many servers have this name. */
export function unknownServer(server: string, count = 0): ProviderError {
  const text = count === 0 ? 'the token finds no server' : `${count} servers have the name`;
  return new ProviderError(`${text} ${server}`, {
    isLasting: true,
    fix: `give the node the attribute ${SERVER_ATTRIBUTE} with the name or number of its server at the provider`,
  });
}

export function unknownAddress(address: string): ProviderError {
  return new ProviderError(`the token finds no floating address ${address}`, {
    isLasting: true,
    fix: 'check that the address and the token belong to the same project',
  });
}

/** `block`: an address, or a network with its prefix length. */
export function isIn(address: string, block: string): boolean {
  const [first = '', prefix = address.includes(':') ? '128' : '32'] = block.split('/');
  if (first.includes(':') !== address.includes(':')) return false;
  return parseNetwork(`${first}/${prefix}`) === networkOf(address, Number(prefix));
}
