import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { InstanceId } from '../../../model/ids.ts';
import { processStat, readText } from '../../../runtime/gate/proc.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';

export interface KnownProcess {
  readonly pid: number;
  readonly startTime: number;
}

/** A container that was started, recorded so that a restarted agent finds it without podman. */
export interface ContainerRecord {
  /** The id that podman has given it. */
  readonly id: string;
  /** Its first process. */
  readonly main: KnownProcess;
  /** The monitor of podman: it keeps the output and the ports, and removes the container after its end. */
  readonly conmon: KnownProcess;
  /** Its control group. */
  readonly group: string;
  /** The directory in the storage of podman that exists until the container is removed. */
  readonly bundle: string;
  /** Where conmon writes the exit code. */
  readonly exitDirectory: string;
  readonly stopSignal: number;
}

const SIGTERM = 15;

/**
 * The files of one container, in memory. Their directory exists from before `podman run` until podman has removed the
 * container, so it also stands for a start that was interrupted.
 */
export class ContainerFiles {
  readonly directory: string;
  readonly mainPidPath: string;
  readonly conmonPidPath: string;
  readonly #recordPath: string;

  constructor(above: string, instance: InstanceId) {
    this.directory = join(above, instance);
    this.mainPidPath = join(this.directory, 'main.pid');
    this.conmonPidPath = join(this.directory, 'conmon.pid');
    this.#recordPath = join(this.directory, 'record.json');
  }

  exist(): boolean {
    return existsSync(this.directory);
  }

  create(): void {
    this.remove();
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  record(): ContainerRecord | undefined {
    const text = readText(this.#recordPath);
    return text === undefined ? undefined : JSON.parse(text);
  }

  /** Records the container that `podman run` has just started; undefined: it has already ended. */
  writeRecord(id: string): ContainerRecord | undefined {
    const [main, conmon] = [this.mainPidPath, this.conmonPidPath].map(processIn);
    if (main === undefined || conmon === undefined) return undefined;
    const words = (readText(`/proc/${conmon.pid}/cmdline`) ?? '').split('\0');
    const [bundle, exitDirectory] = ['-b', '--exit-dir'].map((name) =>
      words.includes(name) ? words[words.indexOf(name) + 1] : undefined,
    );
    const path = /^0::(.*?\/libpod-payload-[^/\n]+|.*)/m.exec(
      readText(`/proc/${main.pid}/cgroup`) ?? '',
    )?.[1];
    if (bundle === undefined || exitDirectory === undefined || path === undefined) return undefined;
    const group = join('/sys/fs/cgroup', path);
    const record = { id, main, conmon, group, bundle, exitDirectory, stopSignal: signalIn(bundle) };
    replaceFile(this.#recordPath, JSON.stringify(record));
    return record;
  }
}

function processIn(pidPath: string): KnownProcess | undefined {
  const pid = Number(readText(pidPath) ?? 0);
  const startTime = pid > 0 ? processStat(pid)?.startTime : undefined;
  return startTime === undefined ? undefined : { pid, startTime };
}

/** podman resolves the signal of the image and of `--stop-signal`, and notes it in the configuration of the OCI runtime. */
function signalIn(bundle: string): number {
  const text = readText(join(bundle, 'config.json')) ?? '';
  return Number(/"org\.opencontainers\.image\.stopSignal":\s*"(\d+)"/.exec(text)?.[1]) || SIGTERM;
}
