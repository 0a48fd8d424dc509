import { type ChildProcess, spawn } from 'node:child_process';
import { ignoredRoutes, type Route, readRoute } from '../routes/route.ts';

/** A change of the addresses or devices of this host, reported by the kernel. */
export type KernelEvent =
  | {
      readonly kind: 'address-gone';
      readonly device: string;
      readonly address: string;
      /** The address is on the device with no other prefix length either. */
      readonly isCertain: boolean;
    }
  /** The device did not have it before. */
  | { readonly kind: 'address-new'; readonly device: string; readonly address: string }
  /** An address came, behind another one of its network. */
  | { readonly kind: 'address-second'; readonly device: string; readonly address: string }
  /** A device has a carrier again, or has lost it. */
  | { readonly kind: 'carrier'; readonly device: string; readonly isThere: boolean }
  | { readonly kind: 'renamed'; readonly device: string; readonly to: string }
  /** Events may have been missed, because the connection was opened again or was too slow: check the state. */
  | { readonly kind: 'missed' };

type RouteListener = (route: Route, isDeleted: boolean) => void;

/** Without lines that pass, nothing else would end it after a crash of the agent. */
const endsWithParent: readonly string[] = ['--pdeathsig', 'KILL'];
const restartMs = 100;
/** `ip` does not say when it has begun to listen, and on a busy host that is late: the state is checked at these times after its start. */
const checksMs: readonly number[] = [100, 1000, 5000];

/**
 * Runs its arguments, and drops the lines about floating addresses that only repeat an earlier one: each renewal would wake the
 * agent. Any other line makes all of them new again. It also drops the `ignoredRoutes`. Without Perl all lines pass.
 */
const withoutRenewals = `[ -x /usr/bin/perl ] || exec "$@"
exec /usr/bin/perl -e '
  if (open(my $lines, "|-") // die) { open(STDOUT, ">&", $lines); exec @ARGV; die }
  $| = 1; my %seen;
  while (<STDIN>) {
    next if /${ignoredRoutes}/;
    if (/^\\d.* valid_lft 1sec /) { next if $seen{$_}++ } else { %seen = () }
    print;
  }
' -- "$@"`;

/** Follows `ip monitor`: one long-lived process for everything that is watched on this host. */
export class KernelEvents {
  readonly #on: (event: KernelEvent) => void;
  readonly #command: readonly string[];
  readonly #onRoute: RouteListener | undefined;
  readonly #up = new Map<string, boolean>();
  /** The names of devices by their index: in lines about addresses, `ip monitor` keeps the name that it has seen first. */
  readonly #names = new Map<string, string>();
  /** The prefix lengths with which an address is on a device, as far as events have shown. */
  readonly #prefixes = new Map<string, Set<string>>();
  #child: ChildProcess | undefined;
  #closed = false;

  /**
   * @param command what runs `ip`, for tests in a network namespace
   * @param onRoute gets the changes of routes, in the kernel's order with the other events
   */
  constructor(
    on: (event: KernelEvent) => void,
    command: readonly string[] = ['ip'],
    onRoute?: RouteListener,
  ) {
    this.#onRoute = onRoute;
    this.#on = on;
    this.#command = command;
  }

  start(): void {
    if (this.#child !== undefined || this.#closed) return;
    const argv = [
      '-c',
      withoutRenewals,
      'sh',
      ...this.#command,
      '-o',
      'monitor',
      'address',
      'link',
      ...(this.#onRoute === undefined ? [] : ['route']),
    ];
    let child: ChildProcess;
    try {
      child = spawn('setpriv', [...endsWithParent, '/bin/sh', ...argv], {
        stdio: ['ignore', 'pipe', 'pipe'],
      });
    } catch {
      this.#startLater(); // No memory for it now (ENOMEM).
      return;
    }
    this.#child = child;
    child.unref();
    let partial = '';
    child.stdout?.setEncoding('latin1');
    child.stdout?.on('data', (text: string) => {
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) this.#read(line);
    });
    // `ip monitor` reports here that the kernel dropped events, and continues (`rtnl_listen` of iproute2).
    child.stderr?.on('data', () => this.#missed());
    this.#prefixes.clear();
    this.#names.clear();
    for (const ms of checksMs) {
      setTimeout(() => this.#closed || this.#on({ kind: 'missed' }), ms).unref();
    }
    child.once('error', () => this.#ended());
    child.once('close', () => this.#ended());
  }

  close(): void {
    this.#closed = true;
    this.#child?.kill();
  }

  #ended(): void {
    if (this.#child === undefined || this.#closed) return;
    this.#child = undefined;
    this.#startLater();
  }

  #startLater(): void {
    setTimeout(() => this.start(), restartMs).unref();
  }

  #read(line: string): void {
    const found = addressPattern.exec(line)?.groups;
    if (found !== undefined) {
      const { deleted, index = '', address = '', prefix = '' } = found;
      const device = this.#names.get(index) ?? found.device ?? '';
      this.#names.set(index, device);
      if (deleted === undefined) this.#readAddress(device, address, prefix, line);
      else this.#readDeleted(device, address, prefix);
      return;
    }
    const link = readLink(line);
    if (link === undefined) return this.#readRoute(line);
    const { index, device, hasCarrier } = link;
    const former = this.#names.get(index) ?? device;
    this.#names.set(index, device);
    if (former !== device) this.#on({ kind: 'renamed', device: former, to: device });
    const hadCarrier = this.#up.get(device) ?? true;
    this.#up.set(device, hasCarrier);
    if (hasCarrier !== hadCarrier) this.#on({ kind: 'carrier', device, isThere: hasCarrier });
  }

  #readRoute(line: string): void {
    if (ignoredRoutePattern.test(line)) return;
    const route = readRoute(line.replace(/^(?:Deleted|Replaced) /, ''));
    if (route !== undefined) this.#onRoute?.(route, line.startsWith('Deleted '));
  }

  /** An address came, or was renewed. */
  #readAddress(device: string, address: string, prefix: string, line: string): void {
    const key = `${device} ${address}`;
    const known = this.#prefixes.get(key);
    if (known === undefined) {
      this.#prefixes.set(key, new Set([prefix]));
      this.#on({ kind: 'address-new', device, address });
    } else known.add(prefix);
    const isSecondary = !address.includes(':') && / secondary /.test(line);
    if (isSecondary) this.#on({ kind: 'address-second', device, address });
  }

  #readDeleted(device: string, address: string, prefix: string): void {
    const key = `${device} ${address}`;
    const known = this.#prefixes.get(key);
    known?.delete(prefix);
    if (known !== undefined && known.size > 0) return;
    this.#prefixes.delete(key);
    this.#on({ kind: 'address-gone', device, address, isCertain: known !== undefined });
  }

  #missed(): void {
    this.#prefixes.clear();
    this.#on({ kind: 'missed' });
  }
}

const ignoredRoutePattern = new RegExp(ignoredRoutes);

/** The form in which `ip -o monitor` prints an address. */
const addressPattern =
  /^(?<deleted>Deleted )?(?<index>\d+): (?<device>\S+)\s+inet6? (?<address>[^\s/]+)(?: peer [^\s/]+)?\/(?<prefix>\d+)/;

/** A device, as `ip -o link` has it; undefined: the line is about something else. */
function readLink(
  line: string,
): { readonly index: string; readonly device: string; readonly hasCarrier: boolean } | undefined {
  const [, index = '', device, flags] =
    /^(\d+): ([^\s:@]+)(?:@[^\s:]+)?: <([^>]*)>/.exec(line) ?? [];
  if (device === undefined || flags === undefined) return undefined;
  return { index, device, hasCarrier: flags.split(',').includes('LOWER_UP') };
}
