import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { canRun } from '../lab/running-processes.ts';
import type { Single } from './chaos-config.ts';
import { Freezes, monotonicMs } from './freezes.ts';
import { isDraining, kernelAddresses } from './kernel-addresses.ts';

const everyMs = 250;

/** What may exist once, and what of it is looked for. */
export interface Watched {
  readonly singles: readonly Single[];
  readonly addresses: readonly string[];
  /** Gets the programs that each look has found. */
  readonly onLook?: (running: readonly Running[]) => void;
}

/** A program that ran on two hosts simultaneously, or an address that two had. */
export interface Double {
  readonly what: string;
  readonly hosts: readonly string[];
  readonly atMs: number;
  /** One of them had been frozen as a whole. */
  readonly isExcused: boolean;
}

/** One running program that was looked for. */
export interface Running {
  readonly argument: string;
  readonly host: string;
  readonly pid: number;
  /** It exists and cannot run, as after the end of a lease. */
  readonly isPaused: boolean;
}

/** Looks from outside at all hosts: each single program and each address must be on one of them at most. */
export class ProcessWatch {
  readonly doubles: Double[] = [];
  readonly freezes: Freezes = new Freezes();
  looks = 0;
  readonly #lab: Lab;
  readonly #watched: Watched;
  readonly #timer: NodeJS.Timeout;
  /** Arguments by process id; each is read once and looked at again before it is held against anybody. */
  #known = new Map<number, string>();

  constructor(lab: Lab, watched: Watched) {
    this.#lab = lab;
    this.#watched = watched;
    this.#timer = setInterval(() => this.#look(), everyMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** What runs now of all programs that the cluster keeps. */
  running(): readonly Running[] {
    const hosts = new Map(
      this.#lab.hosts.flatMap(({ name, pid }) => {
        const network = pid === undefined ? undefined : networkOf(pid);
        return network === undefined ? [] : [[network, name] as const];
      }),
    );
    return [...this.#find()].flatMap(([argument, pids]) =>
      pids.flatMap((pid) => {
        // Looked at once more: what was just forked has its parent's name until it takes one of its own.
        if (argumentOf(pid) !== argument) return [];
        const host = hosts.get(networkOf(pid) ?? '');
        return host === undefined
          ? []
          : [{ argument, host, pid, isPaused: !canRun(`/proc/${pid}`) }];
      }),
    );
  }

  #look(): void {
    this.looks += 1;
    for (const { name, state } of this.#lab.hosts) this.freezes.look(name, state === 'frozen');
    this.#lookAtPrograms();
    this.#lookAtAddresses();
  }

  #lookAtPrograms(): void {
    const running = this.running();
    this.#watched.onLook?.(running);
    const atMs = monotonicMs();
    for (const { resource, argument } of this.#watched.singles) {
      const found = running.filter((one) => one.argument === argument && !one.isPaused);
      if (new Set(found.map(({ host }) => host)).size < 2) continue;
      // Looked at once more, for the first may have ended while the others were read.
      const still = found.filter(
        ({ pid }) => argumentOf(pid) === argument && canRun(`/proc/${pid}`),
      );
      const hosts = [...new Set(still.map(({ host }) => host))];
      if (hosts.length < 2) continue;
      const isExcused = hosts.some((host) => this.freezes.excuses(host, atMs));
      this.doubles.push({ what: `${resource} ran`, hosts, atMs, isExcused });
    }
  }

  #lookAtAddresses(): void {
    const holders = this.#holders(this.#lab.hosts);
    for (const address of this.#watched.addresses) {
      const found = holders.get(address) ?? [];
      if (found.length < 2) continue;
      const atMs = monotonicMs();
      const owners = found.filter(({ pid }) => pid !== undefined && !isDraining(pid, address));
      // Looked at once more, for the first may have given it up while the others were read.
      const hosts = (this.#holders(owners).get(address) ?? []).map(({ name }) => name);
      if (hosts.length < 2) continue;
      const isExcused = hosts.some((host) => this.freezes.excusesAddress(host, atMs, atMs));
      this.doubles.push({ what: `${address} was`, hosts, atMs, isExcused });
    }
  }

  /** Who has which address. */
  #holders(hosts: readonly Host[]): ReadonlyMap<string, readonly Host[]> {
    const holders = new Map<string, Host[]>();
    for (const host of hosts) {
      for (const address of host.pid === undefined ? [] : kernelAddresses(host.pid)) {
        holders.set(address, [...(holders.get(address) ?? []), host]);
      }
    }
    return holders;
  }

  #find(): ReadonlyMap<string, number[]> {
    const found = new Map<string, number[]>();
    const known = new Map<number, string>();
    for (const name of readdirSync('/proc')) {
      if (!/^\d+$/.test(name)) continue;
      const pid = Number(name);
      const argument = this.#known.get(pid) ?? argumentOf(pid);
      if (argument === undefined) continue;
      // A fork has its parent's arguments until it becomes another program: only what is settled is remembered.
      if (argument === '') continue;
      known.set(pid, argument);
      found.set(argument, [...(found.get(argument) ?? []), pid]);
    }
    this.#known = known;
    return found;
  }
}

/** What a program is found by; empty for any other program, undefined for one that is gone. */
function argumentOf(pid: number): string | undefined {
  try {
    const [program = '', argument = ''] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    if (program === 'sleep') return argument;
    if (program === 'perl' && argument.endsWith('/ledger.pl')) return 'ledger';
    // A web server is found by its configuration, which its first process shows in its title.
    return /^nginx: master .* -c (\S+)/.exec(program)?.[1] ?? '';
  } catch {
    return undefined;
  }
}

function networkOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}
