import { canonicalJson } from '../../../../base/canonical-json.ts';
import { isSameData } from '../../../../base/same-data.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { listText } from '../../../../model/reason-text.ts';
import { journal } from '../../../../runtime/journal.ts';
import { WorkQueue } from '../../../../runtime/work-queue.ts';
import { admittedClients, HIDDEN_RULE_REMEDY, hiddenRuleText } from '../../model/access.ts';
import type { Goal, Offer, Source } from '../../model/replicas/protocol.ts';
import { ConfigFiles, PASSWORD_FILE } from './config-files.ts';
import { type Access, type Role, roleMark, standbyNames } from './config-texts.ts';
import { type DiskState, readDisk } from './disk-state.ts';
import { hiddenRule } from './hidden-rule.ts';
import { type Installation, output } from './installation.ts';
import type { Note, NoteFiles } from './note-file.ts';
import { endProcess } from './processes.ts';
import {
  createSlotsQuery,
  dropSlotsQuery,
  holdersQuery,
  type Live,
  liveQuery,
  type SourceState,
  sourceQuery,
  type WrongLine,
  wrongLinesQuery,
} from './queries.ts';
import type { RuleFiles } from './rule-texts.ts';
import { type PsqlLimits, psql, REPLICA_ROLE, Session } from './session.ts';
import { whileReleasing } from './shutdown.ts';
import type { Surroundings } from './surroundings.ts';
import { comesTrue } from './waiting.ts';

/** The longest time that a timer can have. */
export const ENDLESS_MS: number = 2 ** 31 - 1;
/** A reload that takes the first time may have failed. */
const DOUBT_MS = 200;
const RELOAD_MS = 5000;
/** Both ends notice a dead path within seconds, and the replica then tries the next address of its source. */
const patience =
  "connect_timeout=3 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1 options='-c tcp_user_timeout=5000 -c tcp_keepalives_idle=2 -c tcp_keepalives_interval=1 -c statement_timeout=0'";
/**
 * With channel binding, only a server that knows the password can end the TLS connection, whatever its certificate. libpq would
 * otherwise use the certificates in the home directory of postgres, which are meant for other servers.
 */
const secrecy =
  'sslmode=require channel_binding=require sslrootcert=/nonexistent sslcert=/nonexistent';

/** The single actions on the server of this host, of which steps and operations consist. */
export class Server {
  readonly installation: Installation;
  readonly around: Surroundings;
  readonly session: Session;
  readonly files: ConfigFiles;
  readonly #notes: NoteFiles;
  readonly #noting = new WorkQueue();
  #note: Note;
  /** The role in the files, if this agent has written or seen it. */
  #role: Role | undefined;
  /** Why the server has not answered the last time. */
  silence: unknown;
  #access: Access | undefined;
  #password: string | undefined;

  constructor(
    installation: Installation,
    around: Surroundings,
    notes: NoteFiles,
    note: Note | undefined,
  ) {
    this.installation = installation;
    this.around = around;
    this.session = new Session(installation);
    this.files = new ConfigFiles(installation);
    this.#notes = notes;
    this.#note = note ?? { format: 1, resource: around.resource, server: installation.name };
  }

  get note(): Note {
    return this.#note;
  }

  get role(): Role | undefined {
    return this.#role;
  }

  /** The note without what it says about other data. */
  noteFor(identity: string | undefined): Partial<Note> {
    return identity !== undefined && identity === this.#note.identity && !this.#note.isBroken
      ? this.#note
      : {};
  }

  amend(change: Partial<Note>): Promise<void> {
    return this.#noting.run(async () => {
      const next = { ...this.#note, ...change, resource: this.around.resource };
      if (canonicalJson(next) !== canonicalJson(this.#note)) await this.#notes.write(next);
      this.#note = next;
    });
  }

  /** Undefined: the server does not answer. */
  live(): Promise<Live | undefined> {
    return this.session.ask<Live>(liveQuery).catch((error: unknown) => {
      this.silence = error;
      return undefined;
    });
  }

  disk(): Promise<DiskState> {
    return readDisk(this.installation);
  }

  /**
   * Returns when the server has read its files again. One that is starting only gets the signal. PostgreSQL applies nothing while
   * one line is wrong, so if `insists`, such lines are commented out.
   */
  async reload(live: Live | undefined, insists = false): Promise<void> {
    if (live === undefined) return await this.signal('HUP');
    const time = 'select to_json(pg_conf_load_time())';
    const before = await this.session.ask(`${time} from pg_reload_conf()`);
    const isLoaded = async (): Promise<boolean> => (await this.session.ask(time)) !== before;
    if (await comesTrue(isLoaded, DOUBT_MS)) return;
    const wrong = await this.session.ask<readonly WrongLine[]>(wrongLinesQuery);
    const mayEdit = insists && !this.around.isLeftAlone();
    for (const { file, line } of mayEdit ? wrong : []) {
      journal(
        'warning',
        `agent: ${this.around.resource}: commenting out ${file}:${line}, which PostgreSQL rejects`,
      );
      await this.files.commentOut(file, line, 'rejected by PostgreSQL, and disabled by holdfast');
    }
    // The server finds unknown names only once the syntax is right.
    if (mayEdit && wrong.length > 0) return await this.reload(live, true);
    if (wrong.length === 0 && (await comesTrue(isLoaded, RELOAD_MS))) return;
    throw new Error(
      `PostgreSQL rejects its configuration: ${(await this.files.fault()) ?? 'see its log'}`,
    );
  }

  async signal(name: 'HUP' | 'INT' | 'QUIT'): Promise<void> {
    const { pid } = await this.disk();
    if (pid !== undefined)
      await this.installation.sh('kill -s "$1" "$2" || true', [name, String(pid)]);
  }

  async writeRole(role: Role): Promise<void> {
    this.#role = undefined;
    await this.files.writeRole(role);
    this.#role = role;
  }

  /** Throws unless the role is in effect afterwards, on a server that answers. */
  async takeRole(role: Role, live: Live | undefined): Promise<void> {
    const mark = roleMark(role);
    const holds = (it: Live | undefined): boolean =>
      it?.role === mark && it.rivals.length === 0 && it.standbyNames === standbyNames(role);
    const written = this.#role && roleMark(this.#role);
    if (live ? holds(live) && (written ?? mark) === mark : written === mark) {
      this.#role = role;
      return;
    }
    let present = live;
    // A template may have removed the line that includes the role, or brought settings that override it.
    for (const isFirst of [true, false]) {
      await this.writeRole(role);
      if (present && (!isFirst || !present.role)) await this.writeBase();
      if (present?.rivals.length && !this.around.isLeftAlone() && (present.role || !isFirst))
        await this.files.silence(present.rivals);
      await this.reload(live, true);
      present = live && (await this.live());
      if (live === undefined || holds(present)) return;
    }
    throw new Error(
      present?.rivals.length
        ? `${listText(present.rivals)} overrides the settings of replication`
        : 'PostgreSQL has not applied the settings of replication',
    );
  }

  /** Writes the last good settings, with the limits that the WAL on this disk and the primary demand. Returns whether a file has changed. */
  async writeBase(): Promise<boolean> {
    const applied = this.#note.applied ?? (await this.#firstGoal());
    const disk = await this.disk();
    const { copies, primary } = this.around.set() ?? {};
    const needed = disk.isStandby
      ? [disk.limits, copies?.[primary?.node ?? '']?.server?.limits]
      : [];
    const { written, isChanged } = await this.files.writeBase({
      ...applied,
      limits: highest([applied.limits, ...needed]),
    });
    const isRaised = !isSameData(written.limits, applied.limits ?? {});
    await this.amend({ applied: isRaised ? { ...written, id: 0 } : written });
    return isChanged;
  }

  /** The other settings come in a later step, but the first restart must admit no strangers either. Throws if it would. */
  async #firstGoal(): Promise<Goal> {
    const addresses = this.around.database()?.settings.listen_addresses;
    if (addresses !== undefined) return { id: 0, settings: { listen_addresses: addresses } };
    const rule = await hiddenRule(this.installation);
    if (rule !== undefined) throw new Error(`it ${hiddenRuleText(rule)}; ${HIDDEN_RULE_REMEDY}`);
    return { id: 0, settings: {} };
  }

  /** Lets the agent, the other nodes and the clients log in. Unless `isDoubted`, the files are taken to be as they were left. */
  async allowAccess(live: Live | undefined, isDoubted = false, rules?: RuleFiles): Promise<void> {
    const { around } = this;
    const database = around.database();
    const access: Access = {
      peers: around.hosts().flatMap(({ addresses }) => addresses.map(({ host }) => host)),
      clients: database ? admittedClients(database, around.set()) : [],
      isStrict: around.isStrict(),
      superusers: this.#note.superusers,
    };
    if (isSameData(access, this.#access) && !isDoubted) return;
    if (await this.files.writeAccess(access, rules)) {
      await this.reload(live);
      this.session.close();
    }
    this.#access = access;
  }

  /** Puts back what a configuration manager has removed. */
  async restoreFiles(live: Live | undefined): Promise<void> {
    const role = this.#role;
    const lacksRole = role !== undefined && !(await this.files.hasRole(role));
    if (lacksRole) await this.writeRole(role);
    const lackedBase = await this.writeBase();
    if (lackedBase || lacksRole) await this.reload(live);
    if (role?.kind === 'replica') await this.#writePassword(true);
    await this.allowAccess(live, true);
  }

  /** No receiver can log in afterwards, whatever source it has in mind. */
  async forgetPassword(): Promise<void> {
    this.#password = undefined;
    await this.files.removePassword();
  }

  async #writePassword(isDoubted: boolean): Promise<void> {
    const password = await this.around.password(false);
    if (password === undefined) throw new Error('it does not have the password of replication yet');
    if (isDoubted || password !== this.#password) await this.files.writePassword(password);
    this.#password = password;
  }

  /** The slots of holdfast are exactly those of this offer afterwards. */
  async offer({ slots, lostSlots }: Live, offer: Offer | undefined): Promise<void> {
    const wanted = offer?.nodes.map((node) => this.slotOf(offer.key, node)) ?? [];
    const old = slots.filter((name) => !wanted.includes(name) || lostSlots.includes(name));
    const missing = wanted.filter((name) => !slots.includes(name) || old.includes(name));
    if (old.length > 0) {
      for (const pid of await this.session.ask<number[]>(holdersQuery(old)))
        endProcess(this.installation, pid);
      await this.session.ask(dropSlotsQuery(old));
    }
    if (missing.length > 0) await this.session.ask(createSlotsQuery(missing));
  }

  slotOf(key: number, node: NodeId = this.around.self): string {
    return `holdfast_${key}_${this.around.hosts().find((it) => it.node === node)?.number ?? 0}`;
  }

  /** The connection string for a source. Its acknowledgements count only under the plain name of this node. */
  async placeOf({ node }: Source, acknowledges = false): Promise<string> {
    const { around, installation } = this;
    await this.#writePassword(false);
    const hosts = around
      .hosts()
      .find((it) => it.node === node)
      ?.addresses.map(({ host }) => host);
    const port = around.set()?.copies[node]?.server?.port ?? installation.port;
    const name = acknowledges ? around.self : `new ${around.self}`;
    return `host=${hosts?.join()} port=${port} user=${REPLICA_ROLE} dbname=postgres passfile='${installation.configDirectory}/${PASSWORD_FILE}' application_name='${name}' gssencmode=disable ${patience}${around.isStrict() ? ` ${secrecy}` : ''}`;
  }

  /** Asks over a connection of replication, which `max_connections` does not limit. */
  async askOf<Value>(source: Source, sql: string, limits: PsqlLimits = {}): Promise<Value> {
    const place = `${await this.placeOf(source)} replication=database`;
    return await psql<Value>(this.installation, place, sql, limits);
  }

  /** Throws unless the source is the primary of that term. */
  async askSource(source: Source): Promise<SourceState & { readonly position: number }> {
    const { installation } = this;
    // The server may have been created again, without the file.
    this.#password = undefined;
    const state = await this.askOf<SourceState>(source, sourceQuery(this.slotOf(source.key)));
    const { position, version } = state;
    if (version !== installation.version)
      throw new Error(
        `it has PostgreSQL ${installation.version}, and ${source.node} has ${version}`,
      );
    if (position === null) throw new Error(`${source.node} does not send it WAL yet`);
    return { ...state, position };
  }

  /** Returns when the server answers again, and throws if it has exited. A unit that is down stays down. */
  async restart(signal?: AbortSignal): Promise<void> {
    await this.session.checkpoint(ENDLESS_MS).catch(() => {});
    const { installation } = this;
    await whileReleasing(installation, (await this.disk()).pid, () =>
      output(['systemctl', 'try-restart', installation.unit], {
        timeoutMs: ENDLESS_MS,
        ...(signal && { signal }),
      }),
    );
    await comesTrue(async () => {
      signal?.throwIfAborted();
      if ((await this.disk()).pid === undefined)
        throw new Error('PostgreSQL has not started again');
      return (await this.live()) !== undefined;
    }, ENDLESS_MS);
  }
}

export function highest(all: readonly (Goal['limits'] | null)[]): Readonly<Record<string, number>> {
  const pairs = all.flatMap((limits) => Object.entries(limits ?? {}));
  return Object.fromEntries(pairs.toSorted(([, a], [, b]) => a - b));
}
