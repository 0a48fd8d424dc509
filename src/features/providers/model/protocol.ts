import type { ResourceId } from '../../../model/ids.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { Destination } from '../model.ts';

/** An address, and the server of this node at its provider. */
export interface Target {
  readonly resource: ResourceId;
  readonly parameters: Texts;
  readonly server: string;
}

export type ApiCall =
  | { readonly kind: 'read' | 'assign' }
  | { readonly kind: 'progress'; readonly action: string };

export type ApiAnswer =
  | { readonly kind: 'read'; readonly destination: Destination }
  /** The provider works on an assignment, or has finished it. */
  | { readonly kind: 'running'; readonly action: string }
  | { readonly kind: 'done' }
  /** No assignment was sent, because the address is not on this host: not yet, or the end of the lease has removed it. */
  | { readonly kind: 'not-held' }
  | ({ readonly kind: 'failed' } & ApiFault);

export interface ApiFault {
  readonly text: string;
  /** It does not end by itself: a wrong token, an unknown server. */
  readonly isLasting?: boolean | undefined;
  /** The provider has asked for this pause. */
  readonly retryAfterMs?: number | undefined;
}

export interface ProviderCall {
  readonly id: number;
  readonly target: Target;
  readonly call: ApiCall;
}

export interface ProviderAnswer {
  readonly id: number;
  readonly resource: ResourceId;
  readonly answer: ApiAnswer;
}

/** The port answers each call within this time. */
export const CALL_MAX_MS = 60_000;

export const providerProtocol: PortProtocol<ProviderCall, ProviderAnswer> = new PortProtocol(
  'providers',
);
