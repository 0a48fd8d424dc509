import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { Live } from './queries.ts';
import type { Server } from './server.ts';
import { AGENT_ROLE, REPLICA_ROLE } from './session.ts';
import { rewindFunctions, type Vitals, vitalsQuery } from './vitals.ts';

/** Keeps the roles of holdfast on a primary as it needs them, even after an administrator has changed them. */
export class Roles {
  readonly #server: Server;
  #written:
    | { readonly password: string; readonly isSuperuser: boolean; readonly roles: Vitals['roles'] }
    | undefined;

  constructor(server: Server) {
    this.#server = server;
  }

  get exist(): boolean {
    return this.#written !== undefined;
  }

  async keep({ followers }: Live, { roles, isCrowded }: Vitals): Promise<void> {
    const { around, session, installation } = this.#server;
    const password = await around.password(true);
    if (password === undefined) throw new Error('it does not have the password of replication yet');
    // pg_rewind needs an ordinary connection, and the last ones are reserved for superusers.
    const isSuperuser =
      isCrowded &&
      Object.entries(around.set()?.copies ?? {}).some(
        ([node, { state }]) =>
          (state === 'waiting' || state === 'rewinding') &&
          !followers.some((it) => it.node === node),
      );
    const known = this.#written;
    if (known?.password === password && known.isSuperuser === isSuperuser && known.roles === roles)
      return;
    await session.ask(rolesQuery(password, isSuperuser));
    session.close();
    const after = await session.ask<Vitals>(vitalsQuery(installation.configDirectory));
    this.#written = { password, isSuperuser, roles: after.roles };
  }
}

/** The commit cannot wait for a replica, because none could log in before it. */
function rolesQuery(password: string, isSuperuser: boolean): string {
  const usable = "login inherit connection limit -1 valid until 'infinity'";
  return `do $$ begin
  set local synchronous_commit = local;
  set local lock_timeout = '1s';
  if to_regrole('${AGENT_ROLE}') is null then create role ${AGENT_ROLE}; end if;
  if to_regrole('${REPLICA_ROLE}') is null then create role ${REPLICA_ROLE}; end if;
  alter role ${AGENT_ROLE} superuser ${usable};
  alter role ${REPLICA_ROLE} ${isSuperuser ? '' : 'no'}superuser replication ${usable} password '${scramVerifier(password)}';
  if not pg_has_role('${REPLICA_ROLE}', 'pg_checkpoint', 'usage') then grant pg_checkpoint to ${REPLICA_ROLE}; end if;
  grant connect on database postgres to ${REPLICA_ROLE};
  grant execute on function ${rewindFunctions.join()} to ${REPLICA_ROLE}; end $$`;
}

/** RFC 5803. A statement may end up in the log of the server, so it must not contain the password. */
function scramVerifier(password: string): string {
  const salt = randomBytes(16);
  const rounds = 4096;
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, rounds, 32, 'sha256');
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const stored = createHash('sha256').update(key('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${rounds}:${salt.toString('base64')}$${stored}:${key('Server Key').toString('base64')}`;
}
