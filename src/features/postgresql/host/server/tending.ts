import type { Look } from '../../model/replicas/protocol.ts';
import type { Examiner } from './examiner.ts';
import { Hangs } from './hangs.ts';
import { LastingError } from './lasting-error.ts';
import { tendSlots } from './logical-slots.ts';
import type { Live } from './queries.ts';
import { Roles } from './roles.ts';
import type { Server } from './server.ts';
import { type Vitals, vitalsQuery } from './vitals.ts';

const ROUND_MS = 800;
/** A server that does not let holdfast in cannot say that its files have changed. */
const BLIND_MS = 3000;

/** Undoes what happens to a server between two steps: replaced files, changed roles, and processes that hang. */
export class Tending {
  readonly #server: Server;
  readonly #examiner: Examiner;
  readonly #hangs: Hangs;
  readonly #roles: Roles;
  readonly #error: LastingError;
  #atMs = -Infinity;
  #files: string | undefined;

  constructor(server: Server, examiner: Examiner) {
    this.#server = server;
    this.#examiner = examiner;
    this.#hangs = new Hangs(server);
    this.#roles = new Roles(server);
    this.#error = new LastingError(server.around.resource);
  }

  /** Call it after each step on data of the set. `leads`: the server is the primary of the present term. */
  async tend(live: Live | undefined, leads: boolean): Promise<void> {
    const [atMs, isFirst] = [performance.now(), leads && !this.#roles.exist];
    if (atMs - this.#atMs < (live ? ROUND_MS : BLIND_MS) && !isFirst) return;
    this.#atMs = atMs;
    await (live ? this.#tendServer(live, leads, atMs) : this.#tendFiles()).then(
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

  async #tendServer(live: Live, leads: boolean, atMs: number): Promise<void> {
    const server = this.#server;
    const vitals = await server.session.ask<Vitals>(
      vitalsQuery(server.installation.configDirectory),
    );
    this.#hangs.see(live, vitals, atMs);
    if (leads) await this.#roles.keep(live, vitals);
    const files = `${live.startedAt} ${vitals.files}`;
    // The files are left alone during an election, because clients are waiting for its end.
    if (server.around.set()?.election !== undefined) return;
    if (files !== this.#files) {
      await server.restoreFiles(live);
      // A server that has started without our settings gets them with a restart, when it is its turn.
      const { applied } = server.note;
      if (applied && (await this.#examiner.facts(0)).isRestartDue)
        await server.amend({ applied: { ...applied, id: 0 } });
      this.#files = files;
    }
    await tendSlots(server, live, vitals, await this.#examiner.facts());
  }

  async #tendFiles(): Promise<void> {
    const server = this.#server;
    if (server.around.set()?.election === undefined && (await server.disk()).pid !== undefined)
      await server.restoreFiles(undefined);
  }
}
