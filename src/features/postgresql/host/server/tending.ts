import { isSameData } from '../../../../base/same-data.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Look } from '../../model/replicas/protocol.ts';
import type { Examiner } from './examiner.ts';
import { Hangs } from './hangs.ts';
import { LastingError } from './lasting-error.ts';
import { tendSlots } from './logical-slots.ts';
import { offerTls } from './own-certificate.ts';
import type { Live } from './queries.ts';
import { Roles } from './roles.ts';
import type { Server } from './server.ts';
import { shareRules } from './shared-rules.ts';
import { type Vitals, vitalsQuery } from './vitals.ts';

const ROUND_MS = 800;
/** A server that does not let holdfast in cannot say that its files have changed. */
const BLIND_MS = 3000;

/** `leads`: the server is the primary of the present term. `follows`: it is a replica of that primary. */
export type Duty = 'leads' | 'follows' | undefined;

/** Undoes what happens to a server between two steps: replaced files, changed roles, and processes that hang. */
export class Tending {
  readonly #server: Server;
  readonly #examiner: Examiner;
  readonly #hangs: Hangs;
  readonly #roles: Roles;
  readonly #error: LastingError;
  #atMs = -Infinity;
  #files: string | undefined;
  /** What has last been acted on. */
  #tls: string | undefined;
  #rules: unknown;

  constructor(server: Server, examiner: Examiner) {
    this.#server = server;
    this.#examiner = examiner;
    this.#hangs = new Hangs(server);
    this.#roles = new Roles(server);
    this.#error = new LastingError(server.around.resource);
  }

  /** Call it after each step on data of the set. */
  async tend(live: Live | undefined, duty: Duty): Promise<void> {
    const atMs = performance.now();
    const isFirst = duty === 'leads' && !this.#roles.exist;
    if (atMs - this.#atMs < (live ? ROUND_MS : BLIND_MS) && !isFirst) return;
    this.#atMs = atMs;
    await (live ? this.#tendServer(live, duty, atMs) : this.#tendFiles()).then(
      () => this.#error.clear(),
      (error: Error) => this.#error.failed(error),
    );
  }

  /** The look with what was found. */
  amended(look: Look): Look {
    const { commitsHang, stalled, trouble } = this.#hangs;
    if (look.server === 'stopped') return look;
    const found = { ...look, trouble: look.trouble ?? this.#error.text };
    if (look.server === 'starting') return found;
    if (look.server === 'replica') return { ...found, trouble: trouble ?? found.trouble };
    const followers = look.followers?.map((it) => ({
      ...it,
      isStalled: stalled.includes(it.node),
    }));
    return { ...found, followers, commitsHang, isPreparing: !this.#roles.exist };
  }

  async #tendServer(live: Live, duty: Duty, atMs: number): Promise<void> {
    const server = this.#server;
    const vitals = await server.session.ask<Vitals>(
      vitalsQuery(server.installation.configDirectory),
    );
    this.#hangs.see(live, vitals, atMs);
    const isElecting = server.around.set()?.election !== undefined;
    // Replicas connect as soon as the roles exist, so TLS comes first. Its failure must not keep the other repairs back.
    const tls = this.#tendTls(live, vitals, isElecting);
    await tls.catch(() => {});
    if (duty === 'leads') await this.#roles.keep(live, vitals);
    const files = `${live.startedAt} ${vitals.files}`;
    // The files are left alone during an election, because clients are waiting for its end.
    if (isElecting) return await tls;
    if (files !== this.#files) {
      await server.restoreFiles(live);
      // A server that has started without our settings gets them with a restart, when it is its turn.
      const { applied } = server.note;
      if (applied && (await this.#examiner.facts(0)).isRestartDue)
        await server.amend({ applied: { ...applied, id: 0 } });
      this.#files = files;
    }
    await tendSlots(server, live, vitals, await this.#examiner.facts());
    if (duty !== undefined) await this.#tendAccess(live, vitals, duty);
    await tls;
  }

  async #tendTls(
    live: Live,
    { loadedAt, files, hasTls }: Vitals,
    isElecting: boolean,
  ): Promise<void> {
    const mark = `${loadedAt} ${files}`;
    if (mark === this.#tls || (isElecting && hasTls)) return;
    if (await offerTls(this.#server, live)) await this.#examiner.facts(0);
    this.#tls = mark;
  }

  /** A new replica admits clients only once it has the rules by which its primary refuses some of them. */
  async #tendAccess(live: Live, vitals: Vitals, duty: Duty): Promise<void> {
    const server = this.#server;
    const { around, note } = server;
    const { loadedAt, files, rules, superusers } = vitals;
    const term = lastTerm(note.label?.lineage ?? []);
    const mark = [
      loadedAt,
      files,
      rules,
      superusers,
      note.superusers,
      duty,
      term,
      around.isStrict(),
      await around.password(false),
    ];
    if (isSameData(mark, this.#rules)) return;
    try {
      if (around.isStrict()) await shareRules(server, live, duty === 'leads');
    } finally {
      await server.amend({ superusers });
      await server.allowAccess(live);
    }
    await this.#examiner.facts(0);
    this.#rules = mark;
  }

  async #tendFiles(): Promise<void> {
    const server = this.#server;
    if (server.around.set()?.election === undefined && (await server.disk()).pid !== undefined)
      await server.restoreFiles(undefined);
  }
}
