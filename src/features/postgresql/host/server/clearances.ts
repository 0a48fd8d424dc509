import type { Clearance, Source, Step } from '../../model/replicas/protocol.ts';
import { lackOfRoom } from '../../model/room.ts';
import { layoutScript } from './copy-scripts.ts';
import { measureDisks } from './room.ts';
import type { Server } from './server.ts';
import { psql } from './session.ts';
import { comesTrue } from './waiting.ts';

type Check = Extract<Step, { readonly kind: 'check' }>;

/** A longer check continues beside the steps, because a seal must wait neither for a dead source nor for the size of a large database. */
const ANSWER_MS = 300;
const VALID_MS = 5000;
const SIZE_MS = 600_000;

const sizeQuery = `select to_json(sum(pg_database_size(oid))) from pg_database where has_database_privilege(oid, 'connect')`;

/** D9: finds out whether a repair can work, before anything is stopped or changed for it. */
export class Clearances {
  readonly #server: Server;
  #known:
    | { readonly value: Clearance; readonly isKept: boolean; readonly untilMs: number }
    | undefined;
  #checking: Promise<void> | undefined;

  constructor(server: Server) {
    this.#server = server;
  }

  get present(): Clearance | undefined {
    if (this.#known?.isKept !== this.#isKept) this.forget();
    return (
      this.#known && { ...this.#known.value, isStale: performance.now() > this.#known.untilMs }
    );
  }

  forget(): void {
    this.#known = undefined;
  }

  /** `onEnd` gets the error if the repair cannot work now. */
  async check(step: Check, onEnd: (error?: Error) => void): Promise<void> {
    this.#checking ??= this.#check(step)
      .then(
        () => onEnd(),
        (error: Error) => {
          this.forget();
          onEnd(error);
        },
      )
      .finally(() => {
        this.#checking = undefined;
      });
    await comesTrue(() => this.#checking === undefined, ANSWER_MS);
  }

  async #check({ repair, source }: Check): Promise<void> {
    const server = this.#server;
    const begunMs = performance.now();
    const isKept = this.#isKept;
    let lack: string | undefined;
    if (repair === 'copy') {
      const [disks, size] = await Promise.all([
        measureDisks(server.installation, isKept),
        server.askOf<number | null>(source, sizeQuery, { timeoutMs: SIZE_MS }),
      ]);
      lack = lackOfRoom(disks, size ?? 0);
    }
    await checkSource(server, repair, source);
    const atMs = performance.now();
    const untilMs = atMs + Math.max(VALID_MS, lack === undefined ? 0 : 20 * (atMs - begunMs));
    this.#known = { value: { repair, source, lack }, isKept, untilMs };
  }

  /** A person has asked for a new copy, and for the present data to be kept. */
  get #isKept(): boolean {
    const { self, set } = this.#server.around;
    return set()?.replaced?.includes(self) === true && !set()?.discarded?.includes(self);
  }
}

/** Throws unless the source is the primary of its term, and takes the connections of this repair. Returns its system identifier. */
export async function checkSource(
  server: Server,
  repair: Check['repair'],
  source: Source,
): Promise<string> {
  const { installation } = server;
  const { identity } = await server.askSource(source);
  const place = await server.placeOf(source);
  if (repair === 'rewind') await psql(installation, place, 'select 1');
  else
    await installation.sh(
      `${layoutScript}\nexec psql -Xqw -o /dev/null -d "$1 replication=true" -c IDENTIFY_SYSTEM`,
      [place],
    );
  return identity;
}
