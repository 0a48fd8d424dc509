import { closeSync, existsSync, openSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import type { InstanceId } from '../../model/ids.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { arpFunctions } from './arping.ts';
import type { Launcher } from './launcher.ts';
import type { LaunchEnd } from './start-command.ts';

/**
 * When an address is announced again after the first time: some packets may be lost, some switches learn
 * late.
 */
const repeatsMs = [150, 1_000, 5_000] as const;

/** A link that is just coming up fails for a moment. Shorter than the second repeat. */
const toleratedMs = 900;

const processesMax = 8;
/** Reminders leave the other processes to addresses that have just moved. */
const remindingMax = processesMax / 2;

/** Addresses that one process announces: the two arping(8) of each live for a second after their packet, asleep. */
const batchMax = 64;

interface Announcement extends HeldAddress {
  readonly kind: 'arp' | 'advertisement';
  /** One of many rounds, so `send_ua` need not repeat it. */
  readonly isReminder: boolean;
}

/** Where the resource-agents package has it. */
export const neighbourPrograms: readonly string[] = [
  '/usr/libexec/heartbeat/send_ua',
  '/usr/lib/heartbeat/send_ua',
];

/** Exit code of sh(1) for a command that is not there. */
const notFound = 127;

export interface AnnouncementsOptions {
  readonly launcher: Launcher;
  /** An address could not be announced (`trouble`: why), or could again. */
  readonly onChange: (held: HeldAddress, trouble: string | undefined) => void;
  /** Put before each command, for tests in a network namespace. */
  readonly prefixCommand?: readonly string[];
}

/**
 * Announces the new place of an address to the neighbours. IPv4: gratuitous ARP, requests and replies, because some
 * systems accept only one of them, by arping(8). IPv6: unsolicited neighbour advertisements by `send_ua` of
 * resource-agents. All in the background.
 */
export class Announcements {
  readonly #options: AnnouncementsOptions;
  readonly #nowhere: number = openSync('/dev/null', 'w');
  /** The addresses by instance and address: those of one moment, which are announced together and again together. */
  readonly #together = new Map<string, readonly HeldAddress[]>();
  readonly #troubles = new Map<string, string>();
  /** Since when an address cannot be announced; without those that can. */
  readonly #failingSince = new Map<string, number>();
  #fresh: HeldAddress[] = [];
  #running = 0;
  #queue: Announcement[] = [];
  #isClosed = false;

  constructor(options: AnnouncementsOptions) {
    this.#options = options;
  }

  /** Announces immediately and a few times more. What is asked for in one moment goes together. */
  announce(held: readonly HeldAddress[]): void {
    if (this.#fresh.length === 0) setImmediate(() => this.#begin());
    this.#fresh.push(...held);
  }

  #begin(): void {
    const items = this.#fresh;
    this.#fresh = [];
    if (this.#isClosed) return;
    for (const item of items) this.#together.set(keyOf(item), items);
    this.announceOnce(items);
    for (const ms of repeatsMs) {
      // Addresses that were announced again meanwhile have repeats of their own.
      const left = (): readonly HeldAddress[] =>
        items.filter((item) => this.#together.get(keyOf(item)) === items);
      setTimeout(() => this.announceOnce(left()), ms).unref();
    }
  }

  announceOnce(held: readonly HeldAddress[]): void {
    for (const item of held) {
      if (item.isRouted) continue;
      if (!this.#together.has(keyOf(item))) this.#together.set(keyOf(item), held);
      this.#queue.push(announcementOf(item, false));
    }
    this.#runNext();
  }

  /** Announces once, after everything else that waits. An address that waits already is not queued again. */
  remind(held: readonly HeldAddress[]): void {
    const waiting = new Set(this.#queue.map(keyOf));
    for (const item of held) {
      if (!item.isRouted && !waiting.has(keyOf(item))) this.#queue.push(announcementOf(item, true));
    }
    this.#runNext();
  }

  /** Why the newest announcement of an address failed. */
  troubleOf(held: HeldAddress): string | undefined {
    return this.#troubles.get(keyOf(held));
  }

  /** Sends no more for an instance: its addresses are about to go. */
  cancel(instance: InstanceId): void {
    const isMeant = (item: HeldAddress): boolean => item.instance === instance;
    this.#queue = this.#queue.filter((item) => !isMeant(item));
    this.#fresh = this.#fresh.filter((item) => !isMeant(item));
    for (const key of [...this.#together.keys()]) {
      if (!key.startsWith(`${instance} `)) continue;
      this.#together.delete(key);
      this.#troubles.delete(key);
      this.#failingSince.delete(key);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#together.clear();
    this.#queue = [];
    closeSync(this.#nowhere); // What is being sent now ends by itself within a second.
  }

  /** All that one process can announce at a time: hundreds of addresses must not become hundreds of spawns. */
  #runNext(): void {
    while (this.#running < processesMax && !this.#isClosed) {
      const first = this.#queue.find(({ isReminder }) => !isReminder) ?? this.#queue[0];
      if (first === undefined || (first.isReminder && this.#running >= remindingMax)) return;
      const batch = this.#queue.filter((item) => isAlike(item, first)).slice(0, batchMax);
      const sent = new Set(batch);
      this.#queue = this.#queue.filter((item) => !sent.has(item));
      this.#run(
        batch,
        commandFor(
          first,
          batch.map(({ address }) => address),
        ),
      );
    }
  }

  #run(batch: readonly Announcement[], command: readonly string[]): void {
    const [file = '', ...others] = [...(this.#options.prefixCommand ?? []), ...command];
    this.#running += 1;
    void this.#options.launcher
      .launch({
        argv: [file, ...others],
        environment: { PATH: process.env.PATH ?? '' },
        stdout: this.#nowhere,
        stderr: this.#nowhere,
      })
      .then((launched) => launched.ended)
      .then((end) => {
        this.#running -= 1;
        for (const item of batch) this.#judge(item, this.#lasting(item, end));
        this.#runNext();
      });
  }

  /** The trouble with an announcement, unless it has only begun: then what was known before. */
  #lasting(item: Announcement, end: LaunchEnd): string | undefined {
    const key = keyOf(item);
    const trouble = troubleOf(item, end);
    if (trouble === undefined) {
      this.#failingSince.delete(key);
      return undefined;
    }
    const now = performance.now();
    const since = this.#failingSince.get(key) ?? now;
    this.#failingSince.set(key, since);
    return isMissing(end) || now - since >= toleratedMs ? trouble : this.#troubles.get(key);
  }

  #judge(item: Announcement, trouble: string | undefined): void {
    const key = keyOf(item);
    if (this.#troubles.get(key) === trouble || !this.#together.has(key)) return;
    if (trouble === undefined) this.#troubles.delete(key);
    else this.#troubles.set(key, trouble);
    this.#options.onChange(item, trouble);
  }
}

function keyOf({ instance, address }: HeldAddress): string {
  return `${instance} ${address}`;
}

function announcementOf(held: HeldAddress, isReminder: boolean): Announcement {
  return { ...held, kind: isIPv6(held.address) ? 'advertisement' : 'arp', isReminder };
}

function isAlike(a: Announcement, b: Announcement): boolean {
  const isSameKind = a.kind === b.kind && a.isReminder === b.isReminder;
  return isSameKind && a.device === b.device && a.prefix === b.prefix;
}

/** Fails if one of the announcements fails. */
const announceAll = `failed=0 pids=
for address; do announce "$address"; done
for pid in $pids; do wait "$pid" || failed=1; done
exit $failed`;

const announceByArp = `command -v arping > /dev/null || exit ${notFound}
${arpFunctions}
device=$1; shift
announce() {
  announce_arp request "$device" "$1" & pids="$pids $!"
  announce_arp reply "$device" "$1" & pids="$pids $!"
}
${announceAll}`;

const announceByAdvertisement = `program=$1 flags=$2 prefix=$3 device=$4; shift 4
[ -x "$program" ] || exit ${notFound}
announce() { "$program" $flags "$1" "$prefix" "$device" & pids="$pids $!"; }
${announceAll}`;

/** One shell that announces all addresses simultaneously. */
function commandFor(
  { kind, prefix, device, isReminder }: Announcement,
  addresses: readonly string[],
): readonly string[] {
  if (kind !== 'advertisement') {
    return ['sh', '-c', announceByArp, 'announce', device, ...addresses];
  }
  const program = neighbourPrograms.find((path) => existsSync(path)) ?? '';
  // By default it sends five packets, and lives for five seconds.
  const flags = isReminder ? '-c 1 -i 1' : '';
  const head = [announceByAdvertisement, 'announce', program, flags, String(prefix), device];
  return ['sh', '-c', ...head, ...addresses];
}

function isMissing(end: LaunchEnd): boolean {
  return end.kind === 'exited' && end.code === notFound;
}

function troubleOf({ kind, address, device }: Announcement, end: LaunchEnd): string | undefined {
  if (end.kind === 'exited' && end.code === 0) return undefined;
  const [packet, program, source] =
    kind === 'advertisement'
      ? ['neighbour advertisement', 'send_ua', 'resource-agents']
      : ['gratuitous ARP', 'arping', 'iputils-arping'];
  const cause = isMissing(end)
    ? `the command ${program} is missing: install ${source}`
    : `${program} fails on ${device}`;
  return `no ${packet} for ${address}, so other hosts may still use the old node for it: ${cause}`;
}
