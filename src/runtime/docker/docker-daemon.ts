import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { findUnifiedMount } from '../gate/control-group.ts';
import { readText } from '../gate/proc.ts';
import { WorkQueue } from '../work-queue.ts';
import type { DockerContainer } from './claimed-containers.ts';

const SOCKET = '/run/docker.sock';
/** dockerd has this file while it runs. A connection at another time would make systemd start it. */
const PID_FILE = '/run/docker.pid';
const ANSWER_MS = 5000;
const AGAIN_MS = 500;
const changes = { type: ['container'], event: ['start', 'die', 'destroy', 'rename', 'update'] };

/** The containers of this host's Docker daemon, kept current by its events. While it does not answer, the last list stays. */
export class DockerDaemon {
  readonly #onChange: () => void;
  readonly #containers = new Map<string, DockerContainer>();
  readonly #end = new AbortController();
  /** Questions are asked one after the other, so that an old answer never replaces a newer one. */
  readonly #questions = new WorkQueue();

  constructor(onChange: () => void) {
    this.#onChange = onChange;
    void this.#listen();
  }

  get containers(): readonly DockerContainer[] {
    return [...this.#containers.values()];
  }

  /** Reads the containers whose state has changed without an event so far. */
  refresh(): Promise<void> {
    return this.#inTurn(async () => {
      const listed = (await this.#ask('GET', '/containers/json?all=1')) as readonly Listed[];
      const states = new Map(listed.map((it) => [it.Id, runningStates.includes(it.State)]));
      for (const id of new Set([...states.keys(), ...this.#containers.keys()])) {
        if (states.get(id) !== this.#containers.get(id)?.isRunning) await this.#inspect(id);
      }
    });
  }

  /**
   * Stops a container, so that its restart policy does not bring it back. The caller checks its cgroup afterwards.
   * @param timeoutMs 0: it is killed. Otherwise it has its own time to stop.
   */
  async stop({ id, isRemovedAtExit }: DockerContainer, timeoutMs: number): Promise<void> {
    const path = `/containers/${id}`;
    try {
      await this.#ask(
        'POST',
        `${path}/stop${timeoutMs === 0 ? '?t=0' : ''}`,
        timeoutMs || ANSWER_MS,
      );
      // Until then its name is taken, and the next start would fail.
      if (isRemovedAtExit) await this.#ask('POST', `${path}/wait?condition=removed`);
    } catch {
      return;
    }
    await this.#inTurn(() => this.#inspect(id));
  }

  close(): void {
    this.#end.abort();
  }

  async #listen(): Promise<void> {
    try {
      const path = `/events?filters=${encodeURIComponent(JSON.stringify(changes))}`;
      const input = await send('GET', path, this.#end.signal);
      void this.refresh();
      for await (const line of createInterface({ input })) {
        const id = (JSON.parse(line) as Record<'Actor', Record<'ID', string>>).Actor.ID;
        void this.#inTurn(() => this.#inspect(id));
      }
    } catch {
      // The daemon is not running, or has just stopped.
    }
    if (!this.#end.signal.aborted) setTimeout(() => void this.#listen(), AGAIN_MS).unref();
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    return this.#questions.run(work).catch(() => {});
  }

  async #inspect(id: string): Promise<void> {
    const found = (await this.#ask('GET', `/containers/${id}/json`)) as Inspected | undefined;
    if (found === undefined) this.#containers.delete(id);
    else this.#containers.set(id, containerOf(found, this.#containers.get(id)));
    this.#onChange();
  }

  /** Undefined: there is no such container, or the answer has no body. */
  async #ask(method: string, path: string, timeoutMs: number = ANSWER_MS): Promise<unknown> {
    const signal = AbortSignal.any([this.#end.signal, AbortSignal.timeout(Math.ceil(timeoutMs))]);
    const answer = await send(method, path, signal);
    const body = await text(answer);
    if (answer.statusCode === 404 || body === '') return undefined;
    if (answer.statusCode !== 200) throw new Error(body);
    return JSON.parse(body);
  }
}

function send(method: string, path: string, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    if (readText(PID_FILE) === undefined) throw new Error('Docker is not running');
    request({ socketPath: SOCKET, method, path, signal, agent: false }, resolve)
      .on('error', reject)
      .end();
  });
}

const runningStates: readonly string[] = ['running', 'paused', 'restarting'];

/** The fields of the Engine API that are used. */
type Listed = Readonly<Record<'Id' | 'State', string>>;
type Inspected = Record<'Id' | 'Name' | 'Created', string> &
  Record<'State', Record<'Status', string> & Record<'Pid' | 'ExitCode', number>> &
  Record<'Config', Record<'Image', string> & Record<'Labels', Record<string, string> | null>> &
  Record<
    'HostConfig',
    Record<'AutoRemove', boolean> & Record<'RestartPolicy', Record<'Name', string>>
  >;

function containerOf(found: Inspected, before: DockerContainer | undefined): DockerContainer {
  const policy = found.HostConfig.RestartPolicy.Name;
  return {
    id: found.Id,
    name: found.Name.replace(/^\//, ''),
    image: found.Config.Image,
    labels: found.Config.Labels ?? {},
    createdMs: Date.parse(found.Created),
    isRunning: runningStates.includes(found.State.Status),
    exitCode: found.State.ExitCode,
    restarts: policy === '' || policy === 'no' ? undefined : policy,
    isRemovedAtExit: found.HostConfig.AutoRemove,
    group: before?.group ?? groupOf(found.State.Pid, found.Id),
  };
}

/** With each of Docker's cgroup drivers, the group of a container has its id in its name. */
function groupOf(pid: number, id: string): string | undefined {
  const parts = /^0::(.*)$/m.exec(readText(`/proc/${pid}/cgroup`) ?? '')?.[1]?.split('/') ?? [];
  const at = parts.findIndex((part) => part.includes(id));
  const mount = at < 0 ? undefined : findUnifiedMount();
  return mount && join(mount, ...parts.slice(0, at + 1));
}
