import { shellWord } from '../../model/text/shell-words.ts';
import type { Check, Script, Track, Tracking } from './node-settings.ts';
import type { Statement } from './parse.ts';
import { invalidReason, readWeight } from './read-checks.ts';
import type { NetworkReader } from './read-network.ts';
import type { Remarks } from './remarks.ts';
import type { VirtualMacs } from './virtual-macs.ts';

/** The scripts and mail settings of the whole file. */
export interface Globals {
  readonly checks: Map<string, Check>;
  /** The keys of the checks that are left out. */
  readonly leftOut: ReadonlySet<string>;
  readonly network: NetworkReader;
  readonly macs: VirtualMacs;
  readonly scriptUser: string | undefined;
  readonly hasMail: boolean;
}

/** The script of conntrack-tools, and that of VyOS. */
const conntrackdScript = /^\S*\/(?:primary-backup|vyos-vrrp-conntracksync)\.sh(?:\s|$)/;

/** Reads what instances and sync groups have in common; `isKnown` is false for every other setting. */
export class TrackingReader {
  /** The path for remarks. */
  readonly path: readonly string[];
  readonly #owner: Statement;
  readonly #globals: Globals;
  readonly #remarks: Remarks;
  readonly #tracks: Track[] = [];
  readonly #scripts = new Map<string, Script>();
  #keepsConnections = false;
  #hasMail: boolean;

  constructor(owner: Statement, globals: Globals, remarks: Remarks) {
    this.#owner = owner;
    this.path = [owner.name, this.name];
    this.#globals = globals;
    this.#remarks = remarks;
    this.#hasMail = globals.hasMail;
  }

  get name(): string {
    return this.#owner.values[0] ?? 'unnamed';
  }

  take(statement: Statement): boolean {
    const { name, values } = statement;
    if (name.startsWith('track_') && statement.block.length > 0) {
      this.#remarks.use(statement.block);
      for (const item of statement.block) this.#track(name, item);
    } else if (/^notify(?:_(?:master|backup|fault|stop))?$/.test(name)) this.#script(statement);
    else if (name === 'smtp_alert') this.#hasMail = isOn(values[0]);
    else return false;
    this.#remarks.use([statement]);
    return true;
  }

  #script(statement: Statement): void {
    const key = statement.name.slice('notify_'.length) || 'any';
    const [command = '', user = this.#globals.scriptUser, group] = statement.values;
    if (command.trim() === '') this.#remarks.without(this.path, statement, invalidReason);
    else if (conntrackdScript.test(command)) {
      this.#keepsConnections = true;
      const text =
        'in place of the script for conntrackd, the cluster runs conntrackd with a file of its own. ' +
        'On each node: systemctl disable --now conntrackd (docs/guides/gateways.md)';
      this.#remarks.decide(this.path, statement.at, text);
    } else if (this.#scripts.has(key)) {
      this.#remarks.without(this.path, statement, 'keepalived ignores it, because it is repeated');
    } else this.#scripts.set(key, { command, user, group, at: statement.at });
  }

  #track(kind: string, item: Statement): void {
    const { name, values, at } = item;
    const key = `${kind} ${name}`;
    if (kind === 'track_interface') this.#globals.checks.set(key, linkCheck(item));
    const check = this.#globals.checks.get(key);
    if (check === undefined || check.order > item.order) {
      this.#remarks.leftOut(this.path, at, `${key}: ${this.#whyNot(kind, key)}`);
      return;
    }
    if (this.#tracks.some((it) => it.check === key)) {
      this.#remarks.leftOut(this.path, at, `${key}: keepalived ignores it, because it is repeated`);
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

  #whyNot(kind: string, key: string): string {
    if (kind === 'track_bfd') return 'BFD is not supported';
    if (this.#globals.leftOut.has(key)) return 'its check is left out';
    return this.#globals.checks.has(key)
      ? 'keepalived ignores it, because it is defined only later'
      : 'it is not defined';
  }

  /** @param priority the last argument of `notify` */
  read(kind: 'GROUP' | 'INSTANCE', priority: number): Tracking {
    const { name } = this;
    const scripts = Object.fromEntries(this.#scripts);
    if (scripts.any !== undefined) {
      const command = `${scripts.any.command} ${kind} ${shellWord(name)} $STATE ${priority}`;
      scripts.any = { ...scripts.any, command };
    }
    return {
      name,
      path: this.path,
      at: this.#owner.at,
      tracks: this.#tracks,
      scripts,
      keepsConnections: this.#keepsConnections,
      hasMail: this.#hasMail,
    };
  }
}

/** A setting without a value is on. */
export function isOn(value: string | undefined): boolean {
  return value === undefined || ['on', 'true', 'yes'].includes(value);
}

function linkCheck({ name, at, order }: Statement): Check {
  return {
    id: `link-${name}`,
    origin: `track_interface ${name}`,
    command: `grep -qsx 1 ${shellWord(`/sys/class/net/${name}/carrier`)}`,
    needsShell: false,
    user: undefined,
    everyMs: 1000,
    timeoutMs: 1000,
    rise: 1,
    fall: 1,
    weight: { points: 0, isReversed: false },
    at,
    order,
  };
}
