import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { Machine } from '../../../base/machine.ts';
import type { BackEnd, BackEndState } from '../model/farm-status.ts';
import {
  type BalancerView,
  NO_STATES,
  readView,
  type SeenServer,
  viewCommands,
} from './balancer-view.ts';
import { type BalancerSettings, isFallback } from './haproxy-file.ts';
import { type MainQuestion, OldWorkers } from './old-workers.ts';
import { serverCommands } from './server-commands.ts';
import type { FarmServer } from './wanted-servers.ts';

/** What the file of the balancer says now: a process that is started later has the same. */
export interface WantedBalancer {
  readonly settings: BalancerSettings;
  readonly servers: readonly FarmServer[];
  /** Time for the open connections of a server that leaves. */
  readonly drainMs: number;
}

export type FarmInput =
  | { readonly kind: 'wanted'; readonly balancer: WantedBalancer }
  /** Undefined: no answer came, or not all of it. */
  | { readonly kind: 'answer'; readonly id: number; readonly text: string | undefined }
  /** The same for `ask-main`, which is always answered. */
  | { readonly kind: 'main-answer'; readonly text: string | undefined }
  | { readonly kind: 'wake' };

export type FarmEffect =
  /** Commands for HAProxy's socket, in one line; answered by `answer` with the same id. */
  | { readonly kind: 'ask'; readonly id: number; readonly commands: readonly string[] }
  | ({ readonly kind: 'ask-main' } & MainQuestion)
  /** Replaces the file from which a new process of HAProxy learns which back ends are down. */
  | { readonly kind: 'save-states'; readonly text: string }
  /** HAProxy reads its file again. The connections that it has go on. */
  | { readonly kind: 'reload' };

/** Between two looks: while nothing has to change, while something does, and while HAProxy does not answer. */
const CALM_MS = 2000;
const BUSY_MS = 250;
const SILENT_MS = 1000;
/** The port answers before that, or never. */
const ANSWER_MS = 10_000;
/** HAProxy refuses lines of 16 KiB. */
const LINE_MAX_CHARS = 12_000;
/** A reload takes effect within this time, unless HAProxy cannot use the file, such as a port that is in use. */
const RELOAD_MS = 10_000;
/** A reload without effect is repeated after this time, then each time after twice as long. */
const RELOAD_AGAIN_MS = 3000;
const RELOAD_LATEST_MS = 60_000;
/** The first versions of HAProxy that add back ends while they run, and that do so without a special mode. */
const ADDS_FROM = 204;
const PLAIN_FROM = 206;

/**
 * Keeps the back ends of a running HAProxy as they must be. It remembers no command: what comes next follows from what HAProxy
 * says of itself, so lost answers, restarts and reloads at any moment need no handling of their own.
 */
export class FarmController implements Machine<FarmInput, FarmEffect> {
  #wanted: WantedBalancer | undefined;
  /** Undefined: it does not run, or has not answered yet. */
  #view: BalancerView | undefined;
  /** The question without an answer. */
  #asked: { readonly id: number; readonly until: Instant } | undefined;
  #lastId = 0;
  readonly #oldWorkers = new OldWorkers();
  #lookAt: Instant | undefined;
  /** The last commands. If they are due again they had no effect, and are not repeated immediately. */
  #former = '';
  /** The times by server: when it was first seen although it is no longer wanted. */
  readonly #leavingSince = new Map<string, Instant>();
  /** The settings that HAProxy was to read, and does not have yet. */
  #reload: { readonly what: string; readonly since: Instant; readonly again: Instant } | undefined;

  deadline(): Instant | undefined {
    return this.#asked?.until ?? this.#lookAt;
  }

  step(input: FarmInput, now: Instant): readonly FarmEffect[] {
    if (input.kind === 'main-answer') return askMain(this.#oldWorkers.answered(input.text));
    if (input.kind === 'wanted') {
      this.#wanted = input.balancer;
      this.#former = '';
    }
    if (input.kind === 'answer') {
      if (input.id !== this.#asked?.id) return [];
      this.#answered(input.text, now);
    }
    if (this.#asked !== undefined && this.#asked.until <= now) this.#answered(undefined, now);
    return this.#asked === undefined ? [...this.#next(now), ...this.#lookAtOld(now)] : [];
  }

  #lookAtOld(now: Instant): readonly FarmEffect[] {
    if (this.#view === undefined) return [];
    const overdue = [...this.#leaving()].filter((name) => this.#isOverdue(name, now));
    return askMain(this.#oldWorkers.look(this.#view.pid, overdue, now));
  }

  #isOverdue(server: string, now: Instant): boolean {
    return addMs(this.#leavingSince.get(server) ?? now, this.#wanted?.drainMs ?? 0) <= now;
  }

  /** Back ends at which old workers have clients; undefined: that is not known yet. */
  get #busyInOld(): ReadonlySet<string> | undefined {
    return this.#view && this.#oldWorkers.busyServers(this.#view.pid);
  }

  #answered(text: string | undefined, now: Instant): void {
    this.#asked = undefined;
    this.#view = text === undefined ? undefined : readView(text);
    this.#lookAt = addMs(now, this.#view === undefined ? SILENT_MS : CALM_MS);
    this.#noteLeaving(now);
  }

  #next(now: Instant): readonly FarmEffect[] {
    const wanted = this.#wanted;
    if (wanted === undefined) return [];
    const view = this.#view;
    const all = view === undefined ? [] : this.#commands(wanted, view, now);
    const isOld = view !== undefined && view.release < ADDS_FROM;
    // Old versions read the list of back ends only from the file.
    const commands = isOld ? all.filter((command) => !changesList(command)) : all;
    const reload =
      view === undefined
        ? []
        : this.#reloadIfNeeded(wanted, view, commands.length < all.length, now);
    const line = commands.join(';');
    const isNew = line !== '' && line !== this.#former;
    if (line === '') this.#former = '';
    if (line !== '' || this.#reload !== undefined) this.#hurry(now);
    const isDue = this.#lookAt === undefined || this.#lookAt <= now;
    if (!isNew && !isDue) return reload;
    this.#former = line;
    this.#lastId += 1;
    this.#asked = { id: this.#lastId, until: addMs(now, ANSWER_MS) };
    const mode = (view?.release ?? 0) < PLAIN_FROM && line !== '' ? ['experimental-mode on'] : [];
    const ask = [...mode, ...commands, ...viewCommands];
    return [...reload, { kind: 'ask', id: this.#lastId, commands: ask }];
  }

  /** Something is not yet as it must be. */
  #hurry(now: Instant): void {
    const soon = addMs(now, BUSY_MS);
    if (this.#lookAt !== undefined && this.#lookAt > soon) this.#lookAt = soon;
  }

  #commands(
    { settings, servers }: WantedBalancer,
    view: BalancerView,
    now: Instant,
  ): readonly string[] {
    const isOverdue = (server: string): boolean => this.#isOverdue(server, now);
    const all = serverCommands({ settings, servers, view, isOverdue });
    let length = 0;
    // The rest follows after the answer.
    const end = all.findIndex((command) => {
      length += command.length + 1;
      return length > LINE_MAX_CHARS;
    });
    return end < 0 ? all : all.slice(0, end);
  }

  #noteLeaving(now: Instant): void {
    const leaving = this.#leaving();
    // Until the old workers are known, one of them may still have it.
    const isKnown = this.#busyInOld !== undefined;
    for (const name of this.#leavingSince.keys()) {
      const isWanted = this.#wanted?.servers.some((server) => server.name === name) === true;
      if (isWanted || (isKnown && !leaving.has(name))) this.#leavingSince.delete(name);
    }
    for (const name of leaving) {
      if (!this.#leavingSince.has(name)) this.#leavingSince.set(name, now);
    }
  }

  #leaving(): ReadonlySet<string> {
    const servers = this.#wanted?.servers ?? [];
    if (servers.length === 0) return new Set();
    const wanted = new Set(servers.map(({ name }) => name));
    const seen = [...(this.#view?.sections.values() ?? [])].flatMap((section) => [
      ...section.keys(),
    ]);
    return new Set(
      [...seen, ...(this.#busyInOld ?? [])].filter(
        (name) => !wanted.has(name) && !isFallback(name),
      ),
    );
  }

  #reloadIfNeeded(
    { settings: { version }, servers }: WantedBalancer,
    view: BalancerView,
    hasOldList: boolean,
    now: Instant,
  ): readonly FarmEffect[] {
    if (view.settings === version && !hasOldList) {
      const isDone = this.#reload !== undefined;
      this.#reload = undefined;
      // A later start must not find these states.
      return isDone ? [{ kind: 'save-states', text: NO_STATES }] : [];
    }
    const what = hasOldList ? [version, ...servers.map(({ name }) => name)].join(' ') : version;
    const former = this.#reload?.what === what ? this.#reload : undefined;
    if (former !== undefined && former.again > now) return [];
    const since = former?.since ?? now;
    const waitMs = Math.min(Math.max(RELOAD_AGAIN_MS, msBetween(since, now)), RELOAD_LATEST_MS);
    this.#reload = { what, since, again: addMs(now, waitMs) };
    return [{ kind: 'save-states', text: view.downStates }, { kind: 'reload' }];
  }

  /** Whether HAProxy still has its former settings, long after it was to read the new ones. */
  isStuck(now: Instant): boolean {
    return this.#reload !== undefined && addMs(this.#reload.since, RELOAD_MS) <= now;
  }

  /** Undefined: HAProxy does not answer. */
  backEnds(): readonly BackEnd[] | undefined {
    const section = this.#wanted?.settings.sections[0]?.name ?? '';
    const seen = this.#view?.sections.get(section);
    if (seen === undefined) return undefined;
    const leaving = this.#leaving();
    const busy = this.#busyInOld;
    const present = [...seen.values()]
      .filter(({ name }) => !isFallback(name))
      .map((server) => {
        const { name, works, reason } = server;
        const state = stateOf(server, leaving.has(name), busy?.has(name) ?? true);
        return { address: name, state, ...(works || reason === undefined ? {} : { reason }) };
      });
    const former = [...leaving].filter((name) => !seen.has(name));
    return [...present, ...former.map((address): BackEnd => ({ address, state: 'leaves' }))];
  }
}

function stateOf(
  { isOut, works, share, clients }: SeenServer,
  isLeaving: boolean,
  mayHaveOldClients: boolean,
): BackEndState {
  if (isLeaving) return 'leaves';
  if (isOut || !works) return 'down';
  if (share > 0) return 'up';
  return clients > 0 || mayHaveOldClients ? 'drains' : 'drained';
}

function askMain(question: MainQuestion | undefined): readonly FarmEffect[] {
  return question === undefined ? [] : [{ kind: 'ask-main', ...question }];
}

function changesList(command: string): boolean {
  return /^(?:add|del) server /.test(command);
}
