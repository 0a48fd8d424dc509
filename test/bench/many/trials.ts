import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { LabError } from '../../lab/lab-error.ts';
import { memoryAloneKb, unitProcessesOf } from '../node-processes.ts';
import type { Answer, Client } from './client.ts';
import type { Figures } from './figures.ts';
import { journalSince, processorMs } from './host-records.ts';
import type { Manager } from './manager.ts';
import { electionsIn, outcomeOf } from './outcome.ts';
import type { Service } from './services.ts';

const HICCUP_MS = 2000;
/** A restart that a hiccup causes can come after the first answers. */
const AFTERMATH_MS = 3000;

export interface Stage {
  readonly lab: Lab;
  readonly client: Client;
  readonly manager: Manager;
  readonly services: readonly Service[];
  /** How long anything is waited for. */
  readonly limitMs: number;
}

export interface Result {
  readonly figures: Figures;
  readonly journal: readonly string[];
}

interface Course {
  /** Comes directly before the clock starts. */
  readonly before?: () => Promise<unknown>;
  readonly act: () => Promise<unknown>;
  /** The services whose answers are timed; all by default. */
  readonly awaited?: readonly Service[];
  readonly notFrom?: string;
  readonly staying?: readonly Answer[];
}

/** The events for one set of services. Each makes the state that it needs, so they can come in any order. */
export class Trials {
  readonly #stage: Stage;
  /** Empty while the services are not applied. */
  #placed: readonly Answer[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async apply(): Promise<Result> {
    const { lab, manager } = this.#stage;
    await this.clear();
    await manager.steady(lab.host('alpha'));
    let printed = '';
    const act = async (): Promise<void> => {
      printed = await manager.apply();
    };
    const { figures, journal } = await this.#observe({ act });
    return { figures: { ...figures, 'lines printed': printed.split('\n').length - 1 }, journal };
  }

  async idle(afterSeconds: number, seconds: number): Promise<Result> {
    const { lab } = this.#stage;
    await this.#spread();
    await pause(afterSeconds * 1000);
    const used = this.#processorWatch();
    await pause(seconds * 1000);
    const percent = Math.max(...used()) / seconds / 10;
    const sizesKb = await Promise.all(
      lab.hosts.map(async (host) => {
        const processes = await unitProcessesOf(host, 'holdfast');
        return processes.length > 0 ? memoryAloneKb(host, processes) : 0;
      }),
    );
    const figures = {
      'processor of the busiest node': percent,
      'memory of the largest node': Math.max(...sizesKb) / 1024,
    };
    return { figures, journal: [] };
  }

  async hiccup(): Promise<Result> {
    const { lab } = this.#stage;
    await this.#spread();
    const before = (): Promise<void> =>
      lab.partition([...lab.plan.hosts, 'client'].map((name) => [name]));
    const act = async (): Promise<void> => {
      await pause(HICCUP_MS);
      await lab.heal();
      await pause(AFTERMATH_MS);
    };
    return this.#observe({ before, act, staying: this.#placed });
  }

  async powerOff(): Promise<Result> {
    const host = await this.#spread();
    return this.#leave(host, (own) =>
      host.powerOff().then(() => this.#stage.manager.recover(own, host)),
    );
  }

  async standby(): Promise<Result> {
    const { manager } = this.#stage;
    const host = await this.#spread();
    const result = await this.#leave(host, (own) => manager.standby(host, own));
    await manager.online(host);
    return result;
  }

  async boot(): Promise<Result> {
    const { lab, manager, services } = this.#stage;
    if (this.#placed.length === 0) await this.#spread();
    const running = lab.hosts.filter(({ state }) => state === 'on');
    const before = (): Promise<unknown> => Promise.all(running.map((host) => host.powerOff()));
    const act = (): Promise<void> => this.#powerOn().then(() => manager.recover(services));
    const { figures, journal, lastAtMs } = await this.#observe({ before, act });
    const [quorumMs] = electionsIn(journal);
    const afterQuorum = quorumMs === undefined ? undefined : lastAtMs - quorumMs;
    return { figures: { ...figures, 'last answer after the quorum': afterQuorum }, journal };
  }

  /** Leaves all hosts on, without services. */
  async clear(): Promise<void> {
    const { manager } = this.#stage;
    await this.#powerOn();
    await manager.settled();
    if (this.#placed.length > 0) await manager.clear();
    this.#placed = [];
  }

  /** Has each host run a third of the services. Returns the fullest one, which is the leader then. */
  async #spread(): Promise<Host> {
    const { lab, manager, services, client, limitMs } = this.#stage;
    const load = ({ name }: Host): number => this.#placed.filter((it) => it.host === name).length;
    const fullest = (): Host => lab.hosts.reduce((a, b) => (load(b) > load(a) ? b : a));
    const share = Math.ceil(services.length / lab.hosts.length);
    if (load(fullest()) !== share) {
      await this.clear();
      await manager.apply();
    }
    await this.#powerOn();
    await manager.settled();
    this.#placed = await client({ services, limitMs });
    if (this.#placed.length < services.length)
      throw new LabError(`only ${this.#placed.length} of ${services.length} services answer`);
    await manager.steady(fullest());
    return fullest();
  }

  async #leave(host: Host, act: (own: readonly Service[]) => Promise<void>): Promise<Result> {
    const awaited = this.#placed.filter((it) => it.host === host.name);
    const staying = this.#placed.filter((it) => it.host !== host.name);
    const course = { act: () => act(awaited), awaited, staying, notFrom: host.name };
    const { figures, journal } = await this.#observe(course);
    return { figures: { 'services on the node': awaited.length, ...figures }, journal };
  }

  async #observe(course: Course): Promise<Result & { readonly lastAtMs: number }> {
    const { lab, manager, services, client, limitMs } = this.#stage;
    const { act, awaited = services, notFrom, staying = [] } = course;
    const reporter = lab.hosts.find(({ name, state }) => name !== notFrom && state === 'on');
    if (reporter === undefined) throw new LabError('too many hosts are off');
    const seenEvents = await manager.watchEvents(reporter);
    await course.before?.();
    const used = this.#processorWatch();
    const beganMs = Date.now();
    const [answers] = await Promise.all([client({ services: awaited, notFrom, limitMs }), act()]);
    const isWhole = answers.length === awaited.length;
    if (isWhole) await manager.settled();
    const usedMs = used().reduce((total, ms) => total + ms);
    const after = isWhole ? await client({ services, limitMs }) : [...answers, ...staying];
    this.#placed = after;
    const { events, missed } = await seenEvents();
    const journal = [
      `${beganMs / 1000} the clock starts`,
      ...(await journalSince(lab, beganMs)),
      ...events.map(({ atMs, what }) => `${atMs / 1000} event: ${JSON.stringify(what)}`),
    ].sort((a, b) => Number.parseFloat(a) - Number.parseFloat(b));
    const lastAtMs = (isWhole ? answers.at(-1)?.atMs : undefined) ?? beganMs + limitMs;
    const figures = {
      ...outcomeOf({ beganMs, answers, staying, after, journal }),
      'last answer': lastAtMs - beganMs,
      'without an answer': Math.max(
        awaited.length - answers.length,
        services.length - after.length,
      ),
      failures: events.filter(({ what }) => what.kind === 'failed').length,
      'events not read': missed > 0 ? missed : undefined,
      'processor time': usedMs,
    };
    return { figures, journal, lastAtMs };
  }

  /** The result gives the milliseconds of each host from now on; 0 for one that has lost its power. */
  #processorWatch(): () => readonly number[] {
    const { lab } = this.#stage;
    const before = lab.hosts.map((host) => ({ host, ms: processorMs(lab, host) }));
    return () => before.map(({ host, ms }) => Math.max(0, processorMs(lab, host) - ms));
  }

  async #powerOn(): Promise<void> {
    const off = this.#stage.lab.hosts.filter(({ state }) => state === 'off');
    await Promise.all(off.map((host) => host.powerOn()));
  }
}
