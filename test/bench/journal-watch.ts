import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';

const pollMs = 4;

/** A line of the journal of a host's agent or heart, and when it was seen. */
export interface JournalLine {
  readonly host: string;
  readonly text: string;
  readonly wallMs: number;
}

/** Begins now. The result ends the watch, and has the lines of the hosts that are on then, oldest first. */
export function watchJournals(lab: Lab): () => Promise<readonly JournalLine[]> {
  const isOn = ({ state }: Host): boolean => state === 'on';
  if (!lab.hasMachines) {
    const watch = new JournalWatch(lab.hosts);
    return async () => watch.stop().filter(({ host }) => isOn(lab.host(host)));
  }
  const sinceMs = Date.now();
  return async () => {
    const all = await Promise.all(lab.hosts.filter(isOn).map((host) => journalOf(host, sinceMs)));
    return all.flat().sort((a, b) => a.wallMs - b.wallMs);
  };
}

async function journalOf(host: Host, sinceMs: number): Promise<readonly JournalLine[]> {
  const wanted = ['--unit=holdfast', `--since=@${sinceMs / 1000}`];
  const all = await host.execOrThrow(['journalctl', '--quiet', '--output=short-unix', ...wanted]);
  return all
    .split('\n')
    .filter((text) => /^\d/.test(text))
    .map((text) => ({ host: host.name, text, wallMs: Number.parseFloat(text) * 1000 }));
}

/** Notes when lines come into the logs of hosts without systemd: those lines have no time. */
class JournalWatch {
  readonly #hosts: readonly Host[];
  readonly #seen = new Map<Host, number>();
  readonly #lines: JournalLine[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
    for (const host of hosts) this.#seen.set(host, host.unitLog('holdfast').length);
    this.#timer = setInterval(() => this.#look(), pollMs);
  }

  stop(): readonly JournalLine[] {
    clearInterval(this.#timer);
    this.#look();
    return this.#lines;
  }

  #look(): void {
    const wallMs = Date.now();
    for (const host of this.#hosts) {
      const log = host.unitLog('holdfast');
      const fresh = log.slice(this.#seen.get(host) ?? 0).split('\n');
      fresh.pop(); // Not yet whole.
      for (const text of fresh) this.#lines.push({ host: host.name, text, wallMs });
      const length = fresh.reduce((total, text) => total + text.length + 1, 0);
      this.#seen.set(host, (this.#seen.get(host) ?? 0) + length);
    }
  }
}
