import { isSameData } from '../../../../base/same-data.ts';
import type { NodeId } from '../../../../model/ids.ts';
import type { Label, Look, Step } from '../../model/replicas/protocol.ts';
import { type Role, roleMark, standbyNames, waitsOnlyFor } from './config-texts.ts';
import type { Examiner } from './examiner.ts';
import { output } from './installation.ts';
import type { Live } from './queries.ts';
import { setRestarts } from './restarts.ts';
import { ENDLESS_MS, type Server } from './server.ts';
import { awaitShutdown, holdArchiver, type Stragglers } from './shutdown.ts';
import { type Vitals, vitalsQuery } from './vitals.ts';
import { comesTrue } from './waiting.ts';

type Lead = Extract<Step, { readonly kind: 'lead' }>;

/** A longer promotion continues, and later looks show its end. */
const PROMOTION_MS = 2000;
const HANG_MS = 10_000;
const noStragglers: Stragglers = { behind: [], archiver: undefined };

/** The way of a server to the role of the primary, its steps there, and the way back. */
export class Leading {
  readonly #server: Server;
  readonly #examiner: Examiner;
  inForce: Look['inForce'];
  /** The term for which the server is ready for clients. */
  servedTerm: number | undefined;
  #lastingTerm: number | undefined;
  /** A checkpoint after the list of replicas of this version was read. */
  #guard: { readonly version: number; isDone: boolean } | undefined;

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
    await server.amend({ superusers: undefined });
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

  /** `resume` restarts a replica as the primary that it was, in place of a promotion. */
  async lead(before: Live | undefined, step: Lead, resume: () => Promise<void>): Promise<void> {
    const server = this.#server;
    const { label, offer } = step;
    if (before === undefined) return;
    const isNewTerm = !isSameData(label, server.note.label);
    const isReplica = before.timeline === null;
    if (isReplica && label.lineage.length > 1 && before.position !== label.lineage.at(-1)?.start)
      throw new Error('its WAL no longer ends where it was elected');
    const role = this.#roleFor(before, step);
    // After a forced term, the archive may have a later timeline, which a restore would take for the current one.
    const resumes = !label.lineage.at(-1)?.isForced && (await this.#examiner.keepsUnlogged(before));
    const leads = resumes ? server.note.leads : {};
    const noted = { label, isProven: true, leads, strayedAt: undefined, lapsedIn: undefined };
    // A full disk or too few slots must keep neither the list of replicas nor the promotion back. Later steps report that.
    const offered = server.offer(before, offer);
    const results = await Promise.allSettled([
      (isNewTerm || isReplica) && server.amend(noted),
      !isReplica && this.#judge(before, step),
      server.takeRole(role, before),
      offered.catch(() => {}),
    ]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    if (resumes) {
      await resume();
      // Replicas count as current once they have a record of this term, and a plain start writes none.
      void server.session.checkpoint(ENDLESS_MS).catch(() => {});
      return;
    }
    if (isReplica) {
      await server.session.ask('select to_json(pg_promote(false))');
      const isPromoted = (): Promise<boolean> =>
        server.session.ask('select to_json(not pg_is_in_recovery())');
      if (await comesTrue(isPromoted, PROMOTION_MS)) this.servedTerm = offer.key;
      return;
    }
    this.servedTerm = offer.key;
    this.#confirm(before, role, step);
    await server.allowAccess(before);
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
    const stragglers = live ? await this.#windDown(live, timeoutMs / 2) : noStragglers;
    // The server may have been started by an earlier release.
    await setRestarts(installation, true);
    await installation.sh(': >"$PGDATA/standby.signal"');
    await server.writeRole({ kind: 'sealed' });
    const { pid } = await server.disk();
    if (pid === undefined) return;
    if (hangs) await output(['systemctl', 'kill', '--signal=KILL', installation.unit]);
    else if (live === undefined) await server.signal('INT');
    else await output(['systemctl', 'try-restart', '--no-block', installation.unit]);
    if (!(await awaitShutdown(installation, pid, stragglers, timeoutMs / 2)))
      throw new Error('PostgreSQL does not shut down');
  }

  /** Clients still work during this checkpoint, and it leaves little for the one of the shutdown. */
  async #windDown({ position }: Live, timeoutMs: number): Promise<Stragglers> {
    const { installation, session, around } = this.#server;
    const vitals = (): Promise<Vitals | undefined> =>
      session.ask<Vitals>(vitalsQuery(installation.configDirectory)).catch(() => undefined);
    await session.checkpoint(timeoutMs).catch(() => {});
    const { senders = [], workers = [] } = (await vitals()) ?? {};
    // Only if the log knows what is not archived does another node make up for it.
    const archiver = around.set()?.archive && workers.find(({ type }) => type === 'archiver')?.pid;
    if (archiver !== undefined) await holdArchiver(installation, archiver);
    return {
      archiver,
      behind: senders.flatMap((it) => ((it.position ?? 0) < position ? it.pid : [])),
    };
  }

  #roleFor(live: Live, step: Lead): Role {
    const { around } = this.#server;
    const { waitsFor, offer } = step;
    const hasConsumers = around.set()?.copies[around.self]?.server?.slots?.length;
    // PostgreSQL rejects the name of a slot that does not exist yet.
    const standbySlots = waitsFor
      ?.map((node) => this.#server.slotOf(offer.key, node))
      .filter((name) => live.slots.includes(name));
    return {
      kind: 'primary',
      waitsFor,
      ...(hasConsumers && standbySlots?.length && { standbySlots }),
      ...(around.set()?.archive && !this.#isLasting(live, step) && { holdsArchive: true }),
    };
  }

  /** W8: whether every later primary will descend from this one, unless a person forces it. */
  #isLasting({ followers }: Live, { label, members, offer }: Lead): boolean {
    const { self, set } = this.#server.around;
    const start = label.lineage.at(-1)?.start ?? 0;
    const hasRecord = (node: NodeId): boolean =>
      set()?.copies[node]?.term === offer.key ||
      followers.some((it) => it.node === node && it.position > start);
    if (members.length === 1 || members.some((node) => node !== self && hasRecord(node)))
      this.#lastingTerm = offer.key;
    return this.#lastingTerm === offer.key;
  }

  /** D10. The note outlasts the repair of the list, until the log counts on the primary alone. */
  async #judge({ standbyNames: names, namesakes }: Live, step: Lead): Promise<void> {
    const server = this.#server;
    const { members, version, waitsFor = [] } = step;
    const isPromised =
      members.length > 1 || (waitsFor.length > 0 && this.inForce?.version === version);
    if (!waitsOnlyFor(names, [...members, ...waitsFor]) || namesakes.length > 0) {
      this.#guard = undefined;
      if (isPromised) {
        this.inForce = undefined;
        return await server.amend({ lapsedIn: version });
      }
    }
    if (members.length === 1 && version > (server.note.lapsedIn ?? Infinity))
      await server.amend({ lapsedIn: undefined });
  }

  /** D7. Senders read a new list each at its own time, and commits begin to wait only when the checkpointer has read one. */
  #confirm(live: Live, wanted: Role, { version, waitsFor, members }: Lead): void {
    const { session } = this.#server;
    const holds = (it: Live): boolean =>
      it.role === roleMark(wanted) &&
      it.standbyNames === standbyNames(wanted) &&
      it.rivals.length + it.namesakes.length === 0;
    if (this.inForce?.version === version || !holds(live)) return;
    if (!live.acknowledging.every((name) => waitsFor?.some((node) => node === name))) return;
    if (waitsFor?.length && members.length === 1) {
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
      if (after?.timeline && holds(after)) this.inForce = { version, position: after.position };
    });
  }
}
