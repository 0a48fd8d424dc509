import type { EtcdStore } from './etcd-store.ts';
import type { Message } from './message.ts';

/** A request whose client may make it. */
export interface Call {
  readonly request: Message;
  readonly store: EtcdStore;
  /** Throws an `EtcdError` if the client may only read. */
  readonly checkWrite: () => void;
  /** etcd's `ResponseHeader`. */
  readonly header: (revision: number) => object;
}

export type CallAnswer = Readonly<Record<string, unknown>>;
