import { closeSync, mkdirSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { DecisionSummary, KeptDecision } from '../../model/saved-state.ts';
import { applyDelta, type Delta, deltaOf } from './delta.ts';

const pack = promisify(gzip);
const unpack = promisify(gunzip);

export interface KeeperOptions {
  /** Created if it is missing. */
  readonly directory: string;
  /** Older decisions than this many newest ones go, by whole files. */
  readonly countMax?: number;
  readonly bytesMax?: number;
  /** Nothing can be recorded; reported once until it works again. */
  readonly onTrouble: (reason: string) => void;
}

const COUNT_MAX = 200;
const BYTES_MAX = 20 << 20;
/** Decisions in one file: it begins with a whole one, and each of the others needs all before it. */
const SEGMENT_RECORDS = 50;
/** More than this many wait only where the disk hangs; then the oldest are dropped. */
const WAITING_MAX = 200;
const SUMMARY_ACTIONS = 12;
/** Longest work without a break, about, in ms. */
const BREATH_MS = 5;

interface Segment {
  readonly path: string;
  bytes: number;
  readonly places: RecordPlace[];
}

/** A decision as it is stored: assignments are texts, because each plan creates them again and most are unchanged. */
interface DecisionForm {
  readonly decision: Omit<KeptDecision, 'plan'>;
  readonly plan: Readonly<Record<string, unknown>>;
  readonly assignments: readonly string[];
}

/** Lists longer than this are made into text piece by piece. */
const PIECE_ITEMS = 1000;

/*
 * A file of decisions: records of head length 4 (big-endian) | body length 4 | head | body. The head is the JSON of a
 * `RecordHead`, the body JSON packed with gzip: a whole `DecisionForm` in the first record, in the others what has
 * changed since the one before.
 */

interface RecordHead extends DecisionSummary {
  /** The body is whole, not a change of the one before. */
  readonly whole: boolean;
}

interface RecordPlace {
  readonly head: RecordHead;
  readonly bodyAt: number;
  readonly bodyBytes: number;
}

const LENGTHS_BYTES = 8;

/**
 * Keeps the newest decisions of this node's leadership on disk, in the background: they are converted to text in small
 * pieces between other work, and packed and written by other threads. A failing disk loses decisions, nothing else.
 */
export class DecisionKeeper {
  readonly #options: KeeperOptions;
  readonly #countMax: number;
  readonly #bytesMax: number;
  /** Oldest first. */
  #segments: Segment[] = [];
  /** The current file, and the form of its newest record. */
  #open: { readonly segment: Segment; form: DecisionForm } | undefined;
  readonly #waiting: KeptDecision[] = [];
  #work: Promise<void> | undefined;
  #isTroubled = false;

  /** Finds the files of earlier runs. */
  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#countMax = options.countMax ?? COUNT_MAX;
    this.#bytesMax = options.bytesMax ?? BYTES_MAX;
    try {
      mkdirSync(options.directory, { recursive: true, mode: 0o700 });
      this.#segments = segmentsIn(options.directory);
    } catch (error) {
      this.#trouble(error);
    }
  }

  /** Returns immediately; the decision and everything in it must not change afterwards. */
  keep(decision: KeptDecision): void {
    this.#waiting.push(decision);
    if (this.#waiting.length > WAITING_MAX) this.#waiting.shift();
    this.#work ??= this.#writeAll();
  }

  /** The kept ones, oldest first. */
  async list(): Promise<readonly DecisionSummary[]> {
    await this.settled();
    return this.#segments.flatMap(({ places }) =>
      places.map(({ head: { whole: _, ...summary } }) => summary),
    );
  }

  /** A kept one; undefined where it was never made here, or is no longer kept. */
  async find(decision: number): Promise<KeptDecision | undefined> {
    await this.settled();
    for (const segment of this.#segments) {
      const at = segment.places.findIndex(({ head }) => head.decision === decision);
      if (at >= 0) return decisionOf(await formAt(segment, at));
    }
    return undefined;
  }

  /** Resolves when all writes are done. */
  async settled(): Promise<void> {
    while (this.#work !== undefined) await this.#work;
  }

  async #writeAll(): Promise<void> {
    try {
      for (let next = this.#waiting.shift(); next; next = this.#waiting.shift()) {
        await breathe();
        await this.#write(next);
        this.#isTroubled = false;
      }
    } catch (error) {
      // The content of the open file is unknown: the next decision begins another.
      this.#open = undefined;
      this.#waiting.length = 0;
      this.#trouble(error);
    } finally {
      this.#work = undefined;
    }
  }

  async #write(kept: KeptDecision): Promise<void> {
    const form = formOf(kept);
    const open = this.#openFor();
    const body = open === undefined ? form : (deltaOf(open.form, form) ?? { o: {} });
    const packed = await pack(await textOf(body));
    const head = headOf(kept, open === undefined);
    const segment = open?.segment ?? this.#newSegment(kept.decision);
    const record = encodeRecord(head, packed);
    await appendFile(segment.path, record, { mode: 0o600 });
    const bodyAt = segment.bytes + record.length - packed.length;
    segment.places.push({ head, bodyAt, bodyBytes: packed.length });
    segment.bytes += record.length;
    if (open === undefined) this.#segments.push(segment);
    this.#open = { segment, form };
    await this.#dropOldest();
  }

  /** The file to which a change may be added; undefined: it is time for a new one. */
  #openFor(): { readonly segment: Segment; form: DecisionForm } | undefined {
    const open = this.#open;
    if (open === undefined || open.segment.places.length >= SEGMENT_RECORDS) return undefined;
    const [first] = open.segment.places;
    const changesBytes = open.segment.bytes - (first?.bodyBytes ?? 0);
    const isLong = open.segment.bytes > this.#bytesMax / 4;
    return isLong && changesBytes > (first?.bodyBytes ?? 0) ? undefined : open;
  }

  #newSegment(decision: number): Segment {
    const name = `${String(decision).padStart(12, '0')}-${Date.now()}.decisions`;
    return { path: join(this.#options.directory, name), bytes: 0, places: [] };
  }

  async #dropOldest(): Promise<void> {
    for (;;) {
      const count = sum(this.#segments, ({ places }) => places.length);
      const bytes = sum(this.#segments, (segment) => segment.bytes);
      const [oldest] = this.#segments;
      if (oldest === undefined || this.#segments.length < 2) return;
      const isSpare = count - oldest.places.length >= this.#countMax;
      if (!isSpare && bytes <= this.#bytesMax) return;
      await rm(oldest.path, { force: true });
      this.#segments.shift();
    }
  }

  #trouble(error: unknown): void {
    if (this.#isTroubled) return;
    this.#isTroubled = true;
    this.#options.onTrouble(error instanceof Error ? error.message : String(error));
  }
}

/** Files of former processes: never added to, for their newest record may be cut off. */
function segmentsIn(directory: string): Segment[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.decisions'))
    .sort()
    .map((name) => {
      const path = join(directory, name);
      const bytes = statSync(path).size;
      return { path, bytes, places: [...readHeads(path, bytes)] };
    });
}

async function formAt(segment: Segment, at: number): Promise<DecisionForm> {
  let form: unknown;
  for (const body of readBodies(segment.path, segment.places.slice(0, at + 1))) {
    const value = JSON.parse((await unpack(body)).toString('utf8')) as Delta;
    form = form === undefined ? value : applyDelta(form, value);
  }
  return form as DecisionForm;
}

async function textOf(value: unknown): Promise<Buffer> {
  const pieces: string[] = [];
  let since = performance.now();
  for (const piece of jsonPieces(value)) {
    pieces.push(piece);
    if (performance.now() - since < BREATH_MS) continue;
    await breathe();
    since = performance.now();
  }
  return Buffer.from(pieces.join(''));
}

function headOf({ decision, state, plan }: KeptDecision, whole: boolean): RecordHead {
  const doable = plan.actions.filter((action) => {
    return !action.inFlight && action.blockedBy === undefined && action.after.length === 0;
  });
  const actions = doable.slice(0, SUMMARY_ACTIONS).map(({ id }) => id);
  const more = doable.length - actions.length;
  if (more > 0) actions.push(`and ${more} more`);
  return { decision, wallMs: state.wallMs, actions, whole };
}

function sum<T>(items: readonly T[], value: (item: T) => number): number {
  return items.reduce((total, item) => total + value(item), 0);
}

function formOf({ plan, ...decision }: KeptDecision): DecisionForm {
  const { assignments, ...rest } = plan;
  const texts = assignments.map((item) => JSON.stringify(item));
  return { decision, plan: rest, assignments: texts };
}

function decisionOf({ decision, plan, assignments }: DecisionForm): KeptDecision {
  const items = assignments.map((text) => JSON.parse(text) as unknown);
  return { ...decision, plan: { ...plan, assignments: items } } as unknown as KeptDecision;
}

/** The JSON text of plain data in pieces, so that something else can be done between two of them. */
function* jsonPieces(value: unknown): Generator<string> {
  if (Array.isArray(value) && value.length > PIECE_ITEMS) {
    for (let at = 0; at < value.length; at += PIECE_ITEMS) {
      const piece = JSON.stringify(value.slice(at, at + PIECE_ITEMS)).slice(1, -1);
      yield (at === 0 ? '[' : ',') + piece;
    }
    yield ']';
    return;
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    yield JSON.stringify(value);
    return;
  }
  let before = '{';
  for (const [key, item] of Object.entries(value)) {
    if (item === undefined) continue;
    yield `${before}${JSON.stringify(key)}:`;
    yield* jsonPieces(item);
    before = ',';
  }
  yield before === '{' ? '{}' : '}';
}

function encodeRecord(head: RecordHead, body: Buffer): Buffer {
  const headBytes = Buffer.from(JSON.stringify(head));
  const lengths = Buffer.allocUnsafe(LENGTHS_BYTES);
  lengths.writeUInt32BE(headBytes.length, 0);
  lengths.writeUInt32BE(body.length, 4);
  return Buffer.concat([lengths, headBytes, body]);
}

/** The records of a file, without their bodies. What a crash left half-written at its end is passed over. */
function readHeads(path: string, bytes: number): readonly RecordPlace[] {
  const file = openSync(path, 'r');
  try {
    const found: RecordPlace[] = [];
    let at = 0;
    while (at + LENGTHS_BYTES <= bytes) {
      const lengths = readAt(file, at, LENGTHS_BYTES);
      const headBytes = lengths.readUInt32BE(0);
      const bodyBytes = lengths.readUInt32BE(4);
      const bodyAt = at + LENGTHS_BYTES + headBytes;
      if (bodyAt + bodyBytes > bytes) break;
      const head = parseHead(readAt(file, at + LENGTHS_BYTES, headBytes));
      if (head === undefined) break;
      found.push({ head, bodyAt, bodyBytes });
      at = bodyAt + bodyBytes;
    }
    return found;
  } finally {
    closeSync(file);
  }
}

function readBodies(path: string, places: readonly RecordPlace[]): readonly Buffer[] {
  const file = openSync(path, 'r');
  try {
    return places.map(({ bodyAt, bodyBytes }) => readAt(file, bodyAt, bodyBytes));
  } finally {
    closeSync(file);
  }
}

function readAt(file: number, at: number, bytes: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  readSync(file, buffer, 0, bytes, at);
  return buffer;
}

function parseHead(bytes: Buffer): RecordHead | undefined {
  try {
    const head = JSON.parse(bytes.toString('utf8')) as RecordHead;
    return typeof head.decision === 'number' && Array.isArray(head.actions) ? head : undefined;
  } catch {
    return undefined;
  }
}
