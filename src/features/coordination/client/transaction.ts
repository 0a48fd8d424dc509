import { code, op } from '../tree/operations.ts';
import { byteStringOf, textOf, type WireReader, type WireWriter } from '../tree/wire.ts';
import { openAcl, readStat, type TreeClient, type TreeStat, writeAcl } from './tree-client.ts';
import { TreeError } from './tree-error.ts';

/** One change of a transaction. Data is undefined where a node has none; `version` -1 is any. */
export type TreeStep =
  | {
      readonly kind: 'create';
      readonly path: string;
      readonly data?: Buffer | undefined;
      /** `container`: it goes after its last child. `ttlMs`: it goes when it has rested for this time. */
      readonly lifetime?: 'container' | { readonly ttlMs: number } | undefined;
    }
  | {
      readonly kind: 'set';
      readonly path: string;
      readonly data?: Buffer | undefined;
      readonly version: number;
    }
  /** `check`: the others are done only if the node exists in this version. */
  | { readonly kind: 'delete' | 'check'; readonly path: string; readonly version: number };

/** Flag of a node with a time to live. */
const ttlFlag = 5;
/** Flag of a container, which has an operation of its own. */
const containerFlag = 4;

/** Refusals because the tree is not as the client believed. */
const conflicts: ReadonlySet<number> = new Set([
  code.noNode,
  code.exists,
  code.wrongVersion,
  code.hasChildren,
]);

/** Makes all changes as one, or none: false if a node is not as a step expects. Rejects as `ask` does. */
export async function transact(
  { connection }: TreeClient,
  steps: readonly TreeStep[],
): Promise<boolean> {
  const write = (out: WireWriter): void => {
    for (const step of steps) writeStep(step, out);
    writeHeader(out, -1, true);
  };
  const [first] = steps;
  const refusal = await connection.ask(op.multi, first?.path ?? '/', write, firstRefusal);
  if (refusal === undefined) return true;
  if (conflicts.has(refusal.error)) return false;
  throw new TreeError(refusal.error, steps[refusal.at]?.path ?? '/');
}

export interface TreeNodeData {
  readonly data: Buffer | undefined;
  readonly stat: TreeStat;
}

/** The nodes as they are at one moment; undefined where there is none that the client may read. */
export function readTogether(
  { connection }: TreeClient,
  paths: readonly string[],
): Promise<readonly (TreeNodeData | undefined)[]> {
  const write = (out: WireWriter): void => {
    for (const path of paths) {
      writeHeader(out, op.getData, false);
      out.data(byteStringOf(path));
      out.bool(false);
    }
    writeHeader(out, -1, true);
  };
  return connection.ask(op.multiRead, paths[0] ?? '/', write, (record) =>
    paths.map(() => {
      const isError = record.int() === -1;
      record.skip(5);
      if (!isError) return readNode(record);
      record.skip(4);
      return undefined;
    }),
  );
}

export function readNode(record: WireReader): TreeNodeData {
  const data = record.data();
  return {
    data: data === undefined ? undefined : Buffer.from(data, 'latin1'),
    stat: readStat(record),
  };
}

export interface TreeFolder {
  readonly names: readonly string[];
  readonly stat: TreeStat;
  /** The last change that this answer takes into account. */
  readonly zxid: number;
}

/** The names of the children in no order, with the `Stat` of the node itself. */
export function readFolder({ connection }: TreeClient, path: string): Promise<TreeFolder> {
  const write = (out: WireWriter): void => {
    out.data(byteStringOf(path));
    out.bool(false);
  };
  return connection.ask(op.getChildren2, path, write, (record, zxid) => {
    const names = Array.from({ length: record.int() }, () => textOf(record.text()));
    return { names, stat: readStat(record), zxid };
  });
}

function writeHeader(out: WireWriter, operation: number, isEnd: boolean): void {
  out.int(operation);
  out.bool(isEnd);
  out.int(-1);
}

function writeStep(step: TreeStep, out: WireWriter): void {
  const path = byteStringOf(step.path);
  switch (step.kind) {
    case 'create': {
      const { data, lifetime } = step;
      const isContainer = lifetime === 'container';
      const ttlMs = typeof lifetime === 'object' ? lifetime.ttlMs : undefined;
      const timed = ttlMs === undefined ? op.create : op.createTtl;
      writeHeader(out, isContainer ? op.createContainer : timed, false);
      out.data(path);
      out.data(data?.toString('latin1'));
      writeAcl(out, openAcl);
      out.int(isContainer ? containerFlag : ttlMs === undefined ? 0 : ttlFlag);
      if (ttlMs !== undefined) out.long(ttlMs);
      return;
    }
    case 'set':
      writeHeader(out, op.setData, false);
      out.data(path);
      out.data(step.data?.toString('latin1'));
      out.int(step.version);
      return;
    default:
      writeHeader(out, op[step.kind], false);
      out.data(path);
      out.int(step.version);
  }
}

/** After a refusal every step has a code: 0 before the refused one, and "not tried" behind it. Undefined: all were made. */
function firstRefusal(
  record: WireReader,
): { readonly at: number; readonly error: number } | undefined {
  for (let at = 0; ; at += 1) {
    const operation = record.int();
    const isEnd = record.bool();
    const error = record.int();
    // The answers of steps that were made have other lengths, and say nothing that is needed here.
    if (isEnd || operation !== -1) return undefined;
    record.skip(4);
    if (error !== code.ok) return { at, error };
  }
}
