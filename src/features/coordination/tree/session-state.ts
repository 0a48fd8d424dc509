import type { Identity, Session } from './contract.ts';

/** A session in the state, with its ephemeral nodes. */
export class SessionState implements Session {
  readonly id: number;
  readonly password: string;
  timeoutMs = 0;
  server = '';
  run = 0;
  attachment = 0;
  identities: readonly Identity[] = [];
  readonly ephemerals: Set<number> = new Set();

  constructor(id: number, password: string) {
    this.id = id;
    this.password = password;
  }
}
