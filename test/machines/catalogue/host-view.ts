import { type Dirent, readdirSync } from 'node:fs';
import type { Host } from '../../lab/host.ts';
import { canRun, commandLine, kernelText } from '../../lab/running-processes.ts';
import type { Row } from './row.ts';

/** A look at a host through the kernel's files. It starts no process, and works while the host's systemd hangs. */
export class HostView {
  readonly host: Host;
  readonly #root: string;
  readonly #processes: readonly { readonly pid: string; readonly words: string }[];

  constructor(host: Host) {
    this.host = host;
    this.#root = `/proc/${host.pid}/root`;
    this.#processes = entries(`${this.#root}/proc`)
      .filter(({ name }) => /^\d+$/.test(name))
      .map(({ name }) => ({ pid: name, words: commandLine(`${this.#root}/proc/${name}`) }));
  }

  /** The processes of a row's server, even if they are frozen. */
  pids({ server }: Row): readonly string[] {
    return this.#processes.filter(({ words }) => server?.test(words)).map(({ pid }) => pid);
  }

  /** The same without workers, which come and go. */
  mainPids(row: Row): readonly string[] {
    const pids = this.pids(row);
    return pids.filter((pid) => {
      const parent = /^PPid:\t(\d+)/m.exec(kernelText(`${this.#root}/proc/${pid}/status`))?.[1];
      return parent !== undefined && !pids.includes(parent);
    });
  }

  holds(row: Row): boolean {
    return this.#hasMount(row) || this.pids(row).length > 0;
  }

  /** Whether the row is at work at the time of this call: a frozen or killed process is not. */
  runs(row: Row): boolean {
    return this.#hasMount(row) || this.pids(row).some((pid) => canRun(`${this.#root}/proc/${pid}`));
  }

  /** Whether a socket at this port takes what is sent to an IPv4 address. */
  listens(protocol: 'tcp' | 'udp', address: string, port: number): boolean {
    const hex = (value: number, digits: number): string =>
      value.toString(16).toUpperCase().padStart(digits, '0');
    const bytes = address.split('.').map((part) => hex(Number(part), 2));
    const local = `(?:0+|(?:0+FFFF0000)?${bytes.toReversed().join('')}):${hex(port, 4)}`;
    const socket = new RegExp(`: ${local} 0+:0000 `);
    return ['', '6'].some((it) =>
      socket.test(kernelText(`${this.#root}/proc/1/net/${protocol}${it}`)),
    );
  }

  frozenGroups(group = ''): readonly string[] {
    const path = `${this.#root}/sys/fs/cgroup${group}`;
    if (kernelText(`${path}/cgroup.freeze`) === '1\n') return [group];
    const children = entries(path).filter((entry) => entry.isDirectory());
    return children.flatMap(({ name }) => this.frozenGroups(`${group}/${name}`));
  }

  #hasMount({ mountPoint }: Row): boolean {
    if (mountPoint === undefined) return false;
    return kernelText(`${this.#root}/proc/1/mountinfo`).includes(` ${mountPoint} `);
  }
}

/** Empty if the directory is gone, as it is on a host that is off. */
function entries(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}
