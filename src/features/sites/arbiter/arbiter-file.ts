/*
 * The state of an arbiter is in two files with the same content and a checksum, so that it survives damage to either.
 * An answer leaves only after both are written. Format 1 is `arbiter.json` alone, without a checksum.
 */
import { CredentialError } from '../../../runtime/pki/secure-files.ts';
import { reasonOf } from '../host/site-wire.ts';
import type { TicketRecord } from '../model/records.ts';
import { hashOf, type Invitation, type SiteIdentity, type TrustedSite } from '../model/trust.ts';

/** All that an arbiter keeps. It knows nothing of the clusters but their names and public certificates. */
export interface ArbiterState {
  readonly identity: SiteIdentity;
  readonly trusted: readonly TrustedSite[];
  readonly invitations: readonly Invitation[];
  readonly records: readonly TicketRecord[];
}

/** The directory of an arbiter. Both methods throw if the disk fails. */
export interface ArbiterDisk {
  /** Undefined: there is no such file. */
  read(name: string): string | undefined;
  /** Replaces the file atomically and durably. */
  write(name: string, text: string): void;
}

/** If both are intact, the first one counts: it is written last, and a backup of format 1 has only that one. */
export const ARBITER_FILES = ['arbiter.json', 'arbiter-copy.json'] as const;
const FORMAT = 2;

export interface FoundState {
  /** Undefined: no file is intact. */
  readonly state: ArbiterState | undefined;
  /** What is wrong with each file that is not intact; empty for a new arbiter, which has none. */
  readonly faults: readonly string[];
  /** The files should be written again. */
  readonly isUneven: boolean;
}

export function writeState(disk: ArbiterDisk, state: ArbiterState): void {
  const text = textOf(state);
  for (const name of ARBITER_FILES.toReversed()) disk.write(name, text);
}

export function readState(disk: ArbiterDisk): FoundState {
  const files = ARBITER_FILES.map((name) => readFile(disk, name));
  const [main, copy] = files;
  const state = main?.state ?? copy?.state;
  const isNew = files.every(({ fault }) => fault === MISSING);
  const faults = files.flatMap(({ name, fault }) => {
    const isExpected = fault === MISSING && (isNew || main?.format === 1);
    return fault === undefined || isExpected ? [] : [`${name} ${fault}`];
  });
  return { state, faults, isUneven: main?.checksum !== copy?.checksum || main?.format !== FORMAT };
}

const MISSING = 'is missing';

interface ReadFile {
  readonly name: string;
  readonly fault?: string | undefined;
  readonly state?: ArbiterState | undefined;
  readonly format?: number | undefined;
  readonly checksum?: string | undefined;
}

function readFile(disk: ArbiterDisk, name: string): ReadFile {
  let text: string | undefined;
  try {
    text = disk.read(name);
  } catch (error) {
    if (error instanceof CredentialError && error.kind === 'exposed') throw error;
    return { name, fault: `cannot be read (${reasonOf(error)})` };
  }
  if (text === undefined) return { name, fault: MISSING };
  const { format, checksum, ...state } = parsed(text);
  const isFirstFormat = format === 1 && checksum === undefined && Array.isArray(state.records);
  if (isFirstFormat || textOf(state) === text) return { name, state, format, checksum };
  return { name, fault: 'is damaged or from a newer version' };
}

type Parsed = ArbiterState & { readonly format?: number; readonly checksum?: string };

function parsed(text: string): Parsed {
  try {
    return Object(JSON.parse(text)) as Parsed;
  } catch {
    return {} as Parsed;
  }
}

function textOf(state: ArbiterState): string {
  const checksum = hashOf(JSON.stringify(state));
  return `${JSON.stringify({ format: FORMAT, checksum, ...state })}\n`;
}
