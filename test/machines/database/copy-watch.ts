import { existsSync, globSync, readdirSync, readFileSync, statfsSync } from 'node:fs';
import type { Host } from '../../lab/host.ts';
import { childrenOf } from '../../lab/processes.ts';
import { nowMs } from './answers.ts';
import { dataDirectory } from './servers.ts';

/** Where holdfast makes a new copy, inside the data directory. */
const staging = 'pgsql_tmp.holdfast';
/** A disk that was short of room this long ago may be the reason why a copy is cleared first. */
const shortageMs = 60_000;
/** A sample is not atomic, so a finding must be in so many of them in a row. */
const samples = 3;

/**
 * Reads the disks of nodes that have data. Their old data must stay until the new copy is complete, and only one may be
 * replaced at a time. pg_basebackup writes `global/pg_control` last, so that file marks a complete copy.
 */
export class CopyWatch {
  readonly #nodes: readonly Host[];
  readonly #find: (text: string) => void;
  readonly #shortAtMs = new Map<Host, number>();
  readonly #emptySamples = new Map<Host, number>();
  readonly #roots = new Map<Host, { readonly path: string | undefined; readonly atMs: number }>();
  #parallelSamples = 0;

  constructor(nodes: readonly Host[], find: (text: string) => void) {
    this.#nodes = nodes;
    this.#find = find;
  }

  sample(): void {
    for (const host of this.#nodes) this.#sampleDisk(host);
    const replaced = this.#nodes.filter((host) => this.isReplacing(host));
    this.#parallelSamples = replaced.length > 1 ? this.#parallelSamples + 1 : 0;
    if (this.#parallelSamples === samples)
      this.#find(`${replaced.map(({ name }) => name).join(' and ')} are replaced at the same time`);
  }

  /** The leftovers of an interrupted copy do not count. */
  isReplacing(host: Host): boolean {
    const root = this.#rootOf(host);
    if (root === undefined) return false;
    const data = `${root}${dataDirectory}`;
    return (existsSync(`${data}/${staging}`) || !isComplete(data)) && runsCopy(root);
  }

  #sampleDisk(host: Host): void {
    const root = this.#rootOf(host);
    const disk = root && attempt(() => statfsSync(`${root}/var/lib/postgresql`));
    if (!disk) return;
    if (disk.bavail * disk.bsize < 2 ** 30) this.#shortAtMs.set(host, nowMs());
    const count = hasData(root) ? 0 : (this.#emptySamples.get(host) ?? 0) + 1;
    this.#emptySamples.set(host, count);
    if (count !== samples) return;
    const others = this.#nodes.filter((it) => it !== host && hasData(this.#rootOf(it))).length;
    if (nowMs() - (this.#shortAtMs.get(host) ?? -Infinity) > shortageMs)
      this.#find(`${host.name} has deleted its data before it had a new copy, with room for both`);
    else if (others < 2)
      this.#find(`${host.name} has deleted its data while ${others} other copies were there`);
  }

  /** The files of a machine as its systemd sees them, once holdfast runs there. `diskPath` would miss a mounted disk. */
  #rootOf(host: Host): string | undefined {
    const isUp = (root: string): boolean => existsSync(`${root}/run/holdfast/agent.sock`);
    const { path: known, atMs = -Infinity } = this.#roots.get(host) ?? {};
    if (known !== undefined && isUp(known)) return known;
    // The search for a host that is off reads all processes.
    if (nowMs() - atMs < 250) return undefined;
    const { pid } = host;
    const inits = pid === undefined ? [] : childrenOf(pid).flatMap(childrenOf);
    const path = inits.map((it) => `/proc/${it}/root`).find(isUp);
    this.#roots.set(host, { path, atMs: nowMs() });
    return path;
  }
}

function isComplete(directory: string): boolean {
  return existsSync(`${directory}/global/pg_control`);
}

function hasData(root: string | undefined): boolean {
  if (root === undefined) return false;
  const data = `${root}${dataDirectory}`;
  if (isComplete(data)) return true;
  // `resource reinit` moves the data aside.
  const kept = globSync([`${data}.before-*`, `${data}.before/*`]);
  if (kept.some(isComplete)) return true;
  const inside = attempt(() => readdirSync(`${data}/${staging}`)) ?? [];
  return ['.', ...inside].some((name) => isComplete(`${data}/${staging}/${name}`));
}

/** The backups of the administrator have the label `nightly`. */
function runsCopy(root: string): boolean {
  return (attempt(() => readdirSync(`${root}/proc`)) ?? []).some((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    const words = attempt(() => readFileSync(`${root}/proc/${pid}/cmdline`, 'utf8').split('\0'));
    return words?.[0]?.endsWith('pg_basebackup') && !words.includes('nightly');
  });
}

/** Files vanish at any moment, with their process or their host. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
