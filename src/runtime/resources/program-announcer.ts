import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import type { InstanceId } from '../../model/ids.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { localManager } from '../../model/package-manager/managers.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { arpFunctions } from './arping.ts';
import type { Launcher } from './launcher.ts';
import type { LaunchEnd } from './start-command.ts';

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
const neighbourPrograms: readonly string[] = [
  '/usr/libexec/heartbeat/send_ua',
  '/usr/lib/heartbeat/send_ua',
];

/** Exit code of sh(1) for a command that is not there. */
const notFound = 127;

/** Exit code of the script for a device that forwards IPv6. */
const forwards = 3;

/** Why an address was not announced. */
export interface AnnouncementFailure {
  readonly cause: string;
  /** The next try fails too, unless an administrator acts. */
  readonly isLasting: boolean;
}

export interface ProgramAnnouncerOptions {
  readonly launcher: Launcher;
  readonly onEnd: (held: HeldAddress, failure: AnnouncementFailure | undefined) => void;
  /** Put before each command, for tests in a network namespace. */
  readonly prefixCommand: readonly string[];
}

/**
 * Announces addresses with arping(8) and `send_ua` of resource-agents, on hosts without Perl and on devices other than Ethernet, such
 * as InfiniBand.
 */
export class ProgramAnnouncer {
  readonly #options: ProgramAnnouncerOptions;
  readonly #nowhere: number = openSync('/dev/null', 'w');
  #running = 0;
  #queue: Announcement[] = [];
  #isClosed = false;

  constructor(options: ProgramAnnouncerOptions) {
    this.#options = options;
  }

  /** Reminders go after everything else that waits, and leave out the addresses that wait already. */
  announce(held: readonly HeldAddress[], isReminder: boolean): void {
    const waiting = new Set(isReminder ? this.#queue.map(addressIdentity) : []);
    for (const item of held) {
      if (!waiting.has(addressIdentity(item))) this.#queue.push(announcementOf(item, isReminder));
    }
    this.#runNext();
  }

  cancel(instance: InstanceId): void {
    this.#queue = this.#queue.filter((item) => item.instance !== instance);
  }

  close(): void {
    this.#isClosed = true;
    this.#queue = [];
    closeSync(this.#nowhere); // The running programs end by themselves within seconds.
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
    const [file = '', ...others] = [...this.#options.prefixCommand, ...command];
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
        for (const item of batch) this.#options.onEnd(item, failureOf(item, end));
        this.#runNext();
      });
  }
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

/** `send_ua` cannot set the router flag, and clients delete their routes through a gateway that is announced without it. */
const announceByAdvertisement = `program=$1 flags=$2 prefix=$3 device=$4; shift 4
forwarding=$(cat "/proc/sys/net/ipv6/conf/$device/forwarding") || exit 1
[ "$forwarding" = 0 ] || exit ${forwards}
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

function failureOf(
  { kind, device }: Announcement,
  end: LaunchEnd,
): AnnouncementFailure | undefined {
  const code = end.kind === 'exited' ? end.code : undefined;
  if (code === 0) return undefined;
  const [program, source] =
    kind === 'advertisement' ? ['send_ua', 'resource-agents'] : ['arping', 'iputils-arping'];
  if (code === forwards) {
    const cause = `${device} forwards IPv6, and the announcement of a router needs Perl and an Ethernet device`;
    return { cause, isLasting: true };
  }
  return code === notFound
    ? {
        cause: `the command ${program} is missing: install ${localManager(readFileSync).nameOf(source)}`,
        isLasting: true,
      }
    : { cause: `${program} fails on ${device}`, isLasting: false };
}
