import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';

export const perlProgram = '/usr/bin/perl';

const restartMs = 100;
/** The delay before the next start doubles up to this time while no helper answers. */
const restartMaxMs = 60_000;
/** A helper that owes an answer for this time is replaced. */
const answerMs = 5_000;

/**
 * Reads lines `DEVICE STATE ADDRESS:FRAME …`, with addresses and frames in hexadecimal, and answers each with the present state of
 * the device. If that is `STATE`, it sends the frames and appends the error number of each, or 0.
 *
 * A state is `ether,MAC,FORWARDING`, `silent` (the device resolves no neighbours), `other` (no Ethernet, or no packet socket) or
 * `absent`. No frame is sent for an address that the host has lost: it would take the clients from the next owner. The test for
 * IPv4 is IP_MULTICAST_IF, because bind(2) accepts any address with `ip_nonlocal_bind`.
 *
 * The sockets stay open, because the kernel needs tens of milliseconds to close one. They receive nothing. Each device has its own, so
 * that a stuck device does not fill the buffer of the others. The numbers are those of Linux on amd64 and arm64: modules cost memory.
 */
const script = String.raw`$0 = 'holdfast-announce'; $| = 1; my %sockets;
socket(my $inet, 2, 2, 0) or exit 1;
sub text { open(my $file, '<', $_[0]) or return ''; local $/; scalar <$file> }
sub ask { my $data = pack('Z16 x24', $_[1]); ioctl($inet, $_[0], $data) ? substr($data, 16) : undef }
sub state_of {
  my ($device) = @_;
  my ($flags, $hardware) = map { ask($_, $device) // return 'absent' } 0x8913, 0x8927;
  return 'silent' if unpack('S', $flags) & 0x88;
  my ($type, $mac) = unpack('S H12', $hardware);
  return 'other' if $type != 1;
  if (!$sockets{$device}) { socket(my $socket, 17, 3, 0) or return 'other'; $sockets{$device} = $socket }
  "ether,$mac," . (text("/proc/sys/net/ipv6/conf/$device/forwarding") != 0 ? 1 : 0);
}
while (my $line = <STDIN>) {
  my ($device, $expected, @items) = split ' ', $line;
  my ($state, $six) = state_of($device);
  my $index = unpack('i', ask(0x8933, $device));
  print join(' ', $state, map {
    my ($address, $frame) = split /:/; $frame = pack('H*', $frame);
    my $isHere = length $address == 8 ? setsockopt($inet, 0, 32, pack('H*', $address))
      : ($six //= { map { $_ => 1 } text('/proc/net/if_inet6') =~ /^(\w+) .* \Q$device\E$/mg })->{$address};
    my $place = pack('S a2 i x12', 17, substr($frame, 12, 2), $index);
    !$isHere ? 99 : send($sockets{$device}, $frame, 0x40, $place) ? 0 : $! + 0;
  } $state eq $expected ? @items : ()), "\n";
}`;

type Child = ChildProcessByStdio<Writable, Readable, null>;

/**
 * A long-lived process of Perl that sends Ethernet frames: Node.js has no packet sockets, and the start of a program would be the
 * longest part of a fast failover. It ends with this process, whose end closes its input.
 */
export class FrameHelper {
  readonly #prefixCommand: readonly string[];
  readonly #perl: string;
  readonly #waiting: ((answer: string | undefined) => void)[] = [];
  #child: Child | undefined;
  #restart: NodeJS.Timeout | undefined;
  #restartMs = restartMs;
  #deadline: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** @param prefixCommand put before Perl, for tests in a network namespace */
  constructor(prefixCommand: readonly string[] = [], perl: string = perlProgram) {
    this.#prefixCommand = prefixCommand;
    this.#perl = perl;
  }

  /** Keeps the helper running from now on, if the host has Perl. */
  start(): void {
    if (this.#child !== undefined || this.#isClosed || !existsSync(this.#perl)) return;
    clearTimeout(this.#restart);
    const [file = '', ...argv] = [...this.#prefixCommand, this.#perl, '-e', script];
    try {
      const env = { PATH: process.env.PATH ?? '' };
      this.#follow(spawn(file, argv, { env, stdio: ['pipe', 'pipe', 'ignore'] }));
    } catch {
      this.#ended(); // The host has no memory or no files for a process now.
    }
  }

  /** Gives the helper a line. Undefined: no helper runs, or it has ended before its answer. */
  ask(line: string): Promise<string | undefined> {
    this.start();
    const child = this.#child;
    if (child === undefined) return Promise.resolve(undefined);
    child.stdin.write(`${line}\n`);
    this.#deadline ??= setTimeout(() => child.kill('SIGKILL'), answerMs).unref();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#restart);
    this.#child?.stdin.end();
  }

  #follow(child: Child): void {
    const ended = (): void => {
      if (this.#child === child) this.#ended();
    };
    this.#child = child;
    child.on('error', ended).on('close', ended).unref();
    let partial = '';
    child.stdout.setEncoding('latin1').on('data', (text: string) => {
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) this.#answer(line);
      this.#restartMs = restartMs;
    });
    child.stdin.on('error', () => {}); // Its end follows.
    for (const stream of [child.stdin, child.stdout]) (stream as Socket).unref();
  }

  #answer(line: string | undefined): void {
    this.#waiting.shift()?.(line);
    if (this.#waiting.length > 0) this.#deadline?.refresh();
    else {
      clearTimeout(this.#deadline);
      this.#deadline = undefined;
    }
  }

  #ended(): void {
    this.#child = undefined;
    while (this.#waiting.length > 0) this.#answer(undefined);
    this.#restart = setTimeout(() => this.start(), this.#restartMs).unref();
    this.#restartMs = Math.min(2 * this.#restartMs, restartMaxMs);
  }
}
