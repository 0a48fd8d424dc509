import { existsSync } from 'node:fs';
import type { ApiResponse } from '../api/requests.ts';
import type { NodeId } from '../model/ids.ts';
import type { AuditRecord } from '../model/security/audit.ts';
import { auditText } from '../model/security/audit-text.ts';
import { withTexts } from '../model/security/mask-secrets.ts';
import { withoutSecrets } from '../model/security/redactor.ts';
import { journal } from '../runtime/journal.ts';
import { runProgram } from '../runtime/run-program.ts';
import type { AuditBook } from './audit-book.ts';
import { callerOf } from './caller.ts';
import type { Attempt } from './control-server.ts';

/** Refusals that are written down within a minute; more are counted. */
const REFUSALS_PER_MINUTE = 30;
const MINUTE_MS = 60_000;
/** The id of all lines of the audit: `journalctl MESSAGE_ID=…`. */
const MESSAGE_ID = '6a2f0d5e3b7c4e9c8d1f5b0a7e42c913';

/** A machine that is not a member has tried to join, or to connect as a member. */
export interface JoinAttempt {
  /** The newcomer's address. */
  readonly host: string;
  /** The name that it requests; undefined: none. */
  readonly node: NodeId | undefined;
  readonly what: string;
  /** Why it was refused; absent: it was admitted. */
  readonly refusal?: string;
  /** Index of the log entry by which it became known. */
  readonly index?: number | undefined;
}

/**
 * Records who has changed what on this node, and who was refused: in the audit file, and in the journal with fields.
 */
export class Audit {
  readonly #self: NodeId;
  readonly #book: AuditBook;
  #minute = { beganAt: 0, refusals: 0 };
  #leftOut = 0;

  constructor(self: NodeId, book: AuditBook) {
    this.#self = self;
    this.#book = book;
  }

  /** Call it while the connection is open. */
  attempt(attempt: Attempt): void {
    const outcome = outcomeOf(attempt);
    if (outcome === undefined) return;
    const before = this.#leftOutBefore(outcome);
    if (before === undefined) return;
    const { connection, role, by, command, what, caller: known } = attempt;
    const atMs = Date.now();
    const asked = known === undefined ? callerOf(connection) : Promise.resolve(known);
    void asked.then((caller) => {
      const user = caller?.user ?? by;
      this.#write({
        atMs,
        node: this.#self,
        user,
        uid: caller?.uid,
        ...(by === user || caller?.uid !== 0 ? {} : { behind: by }),
        role,
        what,
        command,
        ...outcome,
        ...before,
      });
    });
  }

  /** A newcomer was admitted, or turned away. */
  join({ host, node, what, refusal, index }: JoinAttempt): void {
    const outcome: Outcome =
      refusal === undefined
        ? { outcome: 'changed', ...(index === undefined ? {} : { index }) }
        : { outcome: 'refused', text: refusal };
    const before = this.#leftOutBefore(outcome);
    if (before === undefined) return;
    this.#write({
      atMs: Date.now(),
      node: this.#self,
      user: node ?? 'a stranger',
      uid: undefined,
      role: 'newcomer',
      from: host,
      what,
      command: undefined,
      ...outcome,
      ...before,
    });
  }

  /** An administrator who asked another node has ordered something here. */
  ordered({ by, from, what }: Pick<AuditRecord, 'what'> & { by: string; from: NodeId }): void {
    const common = { atMs: Date.now(), node: this.#self, uid: undefined, role: 'admin' } as const;
    this.#write({ ...common, user: by, from, what, command: undefined, outcome: 'changed' });
  }

  /** The newest records of this node. */
  newest(limit: number): Promise<readonly AuditRecord[]> {
    return this.#book.newest(limit);
  }

  settled(): Promise<void> {
    return this.#book.settled();
  }

  /** The journal often goes to another machine, and the role `view` reads the audit. */
  #write(whole: AuditRecord): void {
    const record = withTexts(whole, withoutSecrets);
    this.#book.write(record);
    writeToJournal(record);
  }

  /** How many refusals were left out just before this one; undefined: this is one of them. */
  #leftOutBefore({ outcome }: Outcome): Pick<AuditRecord, 'leftOut'> | undefined {
    if (outcome !== 'refused') return {};
    if (!this.#mayLogRefusal()) return undefined;
    const leftOut = this.#leftOut;
    this.#leftOut = 0;
    return leftOut === 0 ? {} : { leftOut };
  }

  /** Refusals in a loop must fill neither the disk nor the journal. */
  #mayLogRefusal(): boolean {
    const now = performance.now();
    if (now - this.#minute.beganAt > MINUTE_MS) this.#minute = { beganAt: now, refusals: 0 };
    this.#minute.refusals += 1;
    if (this.#minute.refusals <= REFUSALS_PER_MINUTE) return true;
    this.#leftOut += 1;
    return false;
  }
}

/** The newest records of several nodes as one story. */
export function mergedAudit(answers: ReadonlyMap<NodeId, ApiResponse>, limit: number): ApiResponse {
  const records = [...answers.values()].flatMap((answer) =>
    answer.kind === 'audit' ? answer.records : [],
  );
  const silent = [...answers].flatMap(([node, answer]) => (answer.kind === 'audit' ? [] : [node]));
  const newest = records.toSorted((a, b) => a.atMs - b.atMs).slice(-limit);
  return { kind: 'audit', records: newest, silent };
}

type Outcome = Pick<AuditRecord, 'outcome' | 'text' | 'index'>;

/** Undefined for requests that changed nothing, and for the frequent requests of resource agents. */
function outcomeOf({ answer, role, what, command }: Attempt): Outcome | undefined {
  const isOfAgents =
    role === 'admin' && command === undefined && /^(?:set|forget) attribute /.test(what);
  if (isOfAgents) return undefined;
  if (answer.kind === 'error') {
    // Another change was faster: the command tries again by itself.
    return answer.code === 'conflict' ? undefined : { outcome: 'refused', text: answer.message };
  }
  return isChange(answer) ? { outcome: 'changed', ...indexOf(answer) } : undefined;
}

function isChange(answer: ApiResponse): boolean {
  return answer.kind !== 'done' || answer.changed;
}

function indexOf(answer: ApiResponse): { readonly index?: number } {
  return answer.kind === 'done' ? { index: answer.index } : {};
}

/** Written by `logger`, with fields if journald runs, because Node cannot connect to its socket. */
function writeToJournal(record: AuditRecord): void {
  const text = `audit: ${auditText(record)}`;
  const urgency = record.outcome === 'refused' ? 'warning' : 'notice';
  if (!existsSync('/run/systemd/journal/socket')) {
    journal(urgency, text);
    return;
  }
  const fields: Readonly<Record<string, string | number | undefined>> = {
    MESSAGE: text,
    MESSAGE_ID,
    PRIORITY: urgency === 'warning' ? 4 : 5,
    SYSLOG_IDENTIFIER: 'holdfast',
    // Has journald show it with the unit, although `logger` is gone before it looks.
    OBJECT_PID: process.pid,
    HOLDFAST_AUDIT: record.outcome,
    HOLDFAST_USER: record.user,
    HOLDFAST_UID: record.uid,
    HOLDFAST_BEHIND: record.behind,
    HOLDFAST_ROLE: record.role,
    HOLDFAST_FROM: record.from,
    HOLDFAST_WHAT: record.what,
    HOLDFAST_COMMAND: record.command,
    HOLDFAST_INDEX: record.index,
  };
  const lines = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${String(value).replace(/\p{Cc}+/gu, ' ')}`],
  );
  void runProgram(['logger', '--journald'], { input: `${lines.join('\n')}\n` }).then((end) => {
    if (end.exitCode !== 0) journal(urgency, text);
  });
}
