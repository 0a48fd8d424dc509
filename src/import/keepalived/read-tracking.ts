import { quotedWord } from '../quoted-word.ts';
import type { Check, Scripts, Track, Tracking } from './node-settings.ts';
import type { Statement } from './parse.ts';
import { groupReason, invalidReason, readWeight } from './read-checks.ts';
import type { NetworkReader } from './read-network.ts';
import type { Remarks } from './remarks.ts';

/** The scripts and mail settings of the whole file. */
export interface Globals {
  readonly checks: Map<string, Check>;
  readonly network: NetworkReader;
  readonly scriptUser: string | undefined;
  readonly hasMail: boolean;
}

/** Reads what instances and sync groups have in common; `isKnown` is false for every other setting. */
export class TrackingReader {
  readonly #owner: Statement;
  readonly #globals: Globals;
  readonly #remarks: Remarks;
  readonly #tracks: Track[] = [];
  readonly #scripts = new Map<string, string>();
  #user: string | undefined;
  #hasMail: boolean;

  constructor(owner: Statement, globals: Globals, remarks: Remarks) {
    this.#owner = owner;
    this.#globals = globals;
    this.#remarks = remarks;
    this.#user = globals.scriptUser;
    this.#hasMail = globals.hasMail;
  }

  get name(): string {
    return this.#owner.values[0] ?? 'unnamed';
  }

  /** The path for remarks. */
  get path(): readonly string[] {
    return [this.#owner.name, this.name];
  }

  take(statement: Statement): boolean {
    const { name, values } = statement;
    if (name.startsWith('track_') && statement.block.length > 0) {
      for (const item of statement.block) this.#track(name, item);
    } else if (['notify_master', 'notify_backup', 'notify'].includes(name)) {
      this.#scripts.set(name, values[0] ?? '');
      if (values[1] !== undefined) this.#user = values[1];
      if (values[2] !== undefined) this.#remarks.without(this.path, statement, groupReason);
    } else if (name.startsWith('notify_')) {
      const reason =
        'a node that gives the address up runs the script for BACKUP, whatever the reason';
      this.#remarks.without(this.path, statement, reason);
    } else if (name === 'smtp_alert') this.#hasMail = isOn(values[0]);
    else return false;
    return true;
  }

  #track(kind: string, item: Statement): void {
    const { name, values, at } = item;
    const key = `${kind} ${name}`;
    if (kind === 'track_interface') this.#globals.checks.set(key, linkCheck(item));
    const check = this.#globals.checks.get(key);
    if (check === undefined) {
      const reason = kind === 'track_bfd' ? 'BFD is not supported' : 'it is not defined';
      this.#remarks.leftOut(this.path, at, `${kind} ${name}: ${reason}`);
      return;
    }
    const invalid = (): void => this.#remarks.without(this.path, item, invalidReason);
    const weight =
      values[0] === 'weight' ? readWeight(values.slice(1), check.weight, invalid) : check.weight;
    if (kind === 'track_file' && weight.points !== 0) {
      const text = `track_file ${name}: every value but 0 counts as 1`;
      this.#remarks.adapted(this.path, at, text);
    }
    this.#tracks.push({ check: key, weight, at });
  }

  /** @param priority the last argument of `notify`, if that is not the same on each node */
  read(kind: 'GROUP' | 'INSTANCE', priority: number | undefined): Tracking {
    const { name } = this;
    const general = this.#scripts.get('notify');
    const commands = (state: 'master' | 'backup'): readonly string[] => {
      const own = this.#scripts.get(`notify_${state}`);
      const last = priority === undefined ? '0' : '$PRIORITY';
      const more = `${general} ${kind} ${quotedWord(name)} ${state.toUpperCase()} ${last}`;
      return [...(own === undefined ? [] : [own]), ...(general === undefined ? [] : [more])];
    };
    const scripts: Scripts = {
      master: commands('master'),
      backup: commands('backup'),
      user: this.#user,
      priority: general === undefined ? undefined : priority,
    };
    return { name, at: this.#owner.at, tracks: this.#tracks, scripts, hasMail: this.#hasMail };
  }
}

/** A setting without a value is on. */
export function isOn(value: string | undefined): boolean {
  return value === undefined || ['on', 'true', 'yes'].includes(value);
}

function linkCheck({ name, at }: Statement): Check {
  return {
    id: `link-${name}`,
    origin: `track_interface ${name}`,
    command: `grep -qsx 1 ${quotedWord(`/sys/class/net/${name}/carrier`)}`,
    needsShell: false,
    user: undefined,
    everyMs: 1000,
    timeoutMs: 1000,
    rise: 1,
    fall: 1,
    weight: { points: 0, isReversed: false },
    at,
  };
}
