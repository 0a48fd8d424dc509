import { isSameData } from '../../../../base/same-data.ts';
import { processStat } from '../../../../runtime/gate/proc.ts';
import type { Label, Look, Step } from '../../model/replicas/protocol.ts';
import { roleMark } from './config-texts.ts';
import type { Examiner } from './examiner.ts';
import { output } from './installation.ts';
import { type Live, rolesQuery } from './queries.ts';
import { ENDLESS_MS, type Server } from './server.ts';
import { comesTrue } from './waiting.ts';

type Lead = Extract<Step, { readonly kind: 'lead' }>;

/** A longer promotion continues, and later looks show its end. */
const PROMOTION_MS = 2000;
/** A server that has written its last checkpoint waits this long for slow replicas and its archiver. */
const LINGER_MS = 1000;
const HANG_MS = 10_000;

/** The way of a server to the role of the primary, its steps there, and the way back. */
export class Leading {
  readonly #server: Server;
  readonly #examiner: Examiner;
  inForce: Look['inForce'];
  /** The term for which the server is ready for clients. */
  servedTerm: number | undefined;
  /** A checkpoint after the list of replicas of this version was read. */
  #guard: { readonly version: number; isDone: boolean } | undefined;
  #password: string | undefined;

  constructor(server: Server, examiner: Examiner) {
    this.#server = server;
    this.#examiner = examiner;
  }

  /** The first primary restarts once, to listen on the network and to log what a rewind needs. */
  async found(live: Live | undefined, label: Label): Promise<void> {
    const server = this.#server;
    if (live === undefined) return;
    await server.writeBase();
    await server.files.silence();
    await server.writeRole(
      live.timeline ? { kind: 'primary', waitsFor: undefined } : { kind: 'sealed' },
    );
    await server.allowAccess(live);
    await server.reload(live);
    if ((await this.#examiner.facts(0)).isRestartDue) await server.restart();
    await server.amend({
      identity: live.identity,
      label,
      isProven: true,
      leads: {},
      strayedAt: undefined,
    });
  }

  async lead(before: Live | undefined, step: Lead): Promise<void> {
    const server = this.#server;
    const { label, offer, waitsFor } = step;
    if (before === undefined) return;
    const isNewTerm = !isSameData(label, server.note.label);
    const isReplica = before.timeline === null;
    if (isReplica && label.lineage.length > 1 && before.position !== label.lineage.at(-1)?.start)
      throw new Error('its WAL no longer ends where it was elected');
    // A full disk or too few slots must keep neither the list of replicas nor the promotion back. Later steps report that.
    const offered = server.offer(before, offer);
    await Promise.all([
      offered.catch(() => {}),
      (isNewTerm || isReplica) &&
        server.amend({ label, isProven: true, leads: {}, strayedAt: undefined }),
      server.takeRole({ kind: 'primary', waitsFor }, before),
    ]);
    if (isReplica) {
      await server.session.ask('select to_json(pg_promote(false))');
      const isPromoted = (): Promise<boolean> =>
        server.session.ask('select to_json(not pg_is_in_recovery())');
      if (await comesTrue(isPromoted, PROMOTION_MS)) this.servedTerm = offer.key;
      return;
    }
    this.servedTerm = offer.key;
    this.#confirm(before, step);
    await server.allowAccess(before);
    await this.#setPassword();
    await offered;
  }

  /** Returns when the server takes no more commits. It starts again as a sealed replica, unless it was down. */
  async demote(timeoutMs: number): Promise<void> {
    const server = this.#server;
    const { installation, session } = server;
    [this.inForce, this.servedTerm] = [undefined, undefined];
    const hangs = await session.hangs(HANG_MS);
    const live = hangs ? undefined : await server.live();
    if (!server.noteFor((await server.disk()).identity).label) return;
    // Clients still work during this checkpoint, and it leaves little for the one of the shutdown.
    if (live !== undefined) await session.checkpoint(timeoutMs / 2).catch(() => {});
    await installation.sh(': >"$PGDATA/standby.signal"');
    await server.writeRole({ kind: 'sealed' });
    const { pid } = await server.disk();
    if (pid === undefined) return;
    if (hangs) await output(['systemctl', 'kill', '--signal=KILL', installation.unit]);
    else if (live === undefined) await server.signal('INT');
    else await output(['systemctl', 'try-restart', '--no-block', installation.unit]);
    const isGone = (): boolean => (processStat(pid)?.state ?? 'Z') === 'Z';
    const endsAtMs = performance.now() + timeoutMs / 2;
    let isClean = false;
    while (!(await comesTrue(isGone, LINGER_MS / 2))) {
      if (performance.now() > endsAtMs) throw new Error('PostgreSQL does not shut down');
      const disk = await server.disk();
      if (isClean && disk.pid === pid) await server.signal('QUIT');
      isClean = disk.cleanEnd !== undefined;
    }
  }

  /** D7. Senders read a new list each at its own time, and commits begin to wait only when the checkpointer has read one. */
  #confirm({ role, rivals, acknowledging }: Live, { version, waitsFor }: Lead): void {
    const { session, around } = this.#server;
    const isRead = role === roleMark({ kind: 'primary', waitsFor }) && rivals.length === 0;
    if (this.inForce?.version === version || !isRead) return;
    if (!acknowledging.every((name) => waitsFor?.some((node) => node === name))) return;
    if (waitsFor?.length && around.set()?.members.length === 1) {
      if (this.#guard?.version !== version) {
        const guard = { version, isDone: false };
        this.#guard = guard;
        session.checkpoint(ENDLESS_MS).then(
          () => Object.assign(guard, { isDone: true }),
          () => Object.assign(guard, { version: 0 }),
        );
      }
      if (!this.#guard.isDone) return;
    }
    // This position is read after all of the above.
    void this.#server.live().then((after) => {
      if (after?.timeline && after.role === role)
        this.inForce = { version, position: after.position };
    });
  }

  async #setPassword(): Promise<void> {
    const { around, session } = this.#server;
    const password = await around.password(true);
    if (password === undefined || password === this.#password) return;
    await session.ask(rolesQuery(password));
    session.close();
    this.#password = password;
  }
}
