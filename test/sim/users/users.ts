import { Prng } from '../../../src/base/prng.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { files } from '../../../src/features/files/state.ts';
import { patch } from '../../../src/features/patch/state.ts';
import { positions } from '../../../src/features/positions/state.ts';
import { secrets } from '../../../src/features/secrets/state.ts';
import { tasks } from '../../../src/features/tasks/state.ts';
import type { Values } from '../../../src/model/arguments/argument.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { primitivesOf } from '../../../src/model/resources/resources.ts';
import { differences } from '../checkers/change-checker.ts';
import { votersIn } from '../disk-image.ts';
import { HealthHost } from '../features/health.ts';
import type { Host } from '../host.ts';
import { followAdvice } from '../operator.ts';
import { between, exponential } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { newestState } from '../updates/update-checker.ts';
import { WRONG_SECRET } from '../updates/versions.ts';
import { startAndAdd, workByHand } from './by-hand.ts';
import { Client } from './client.ts';
import { drawArguments, type Names, userCommands } from './commands.ts';
import { type Edit, edits, endModes } from './edits.ts';
import { type Feature, hasSecrets } from './features.ts';
import { HostPrograms } from './host-programs.ts';
import { Mistakes } from './mistakes.ts';
import { stopUnitByHand } from './systemctl.ts';
import { secretNames, TICKET } from './things.ts';

/** The users of one cluster. They confirm that a node or a site is off only if it is, and otherwise send anything. */
export class Users {
  readonly client: Client;
  readonly simulation: Simulation;
  readonly programs: HostPrograms[] = [];
  readonly site: string;
  readonly mistakes: Mistakes;
  /** The users of the other site. */
  other: Users | undefined;
  readonly #features: readonly Feature[];
  /** The actions of each feature. */
  readonly #actions: readonly (readonly (() => void)[])[];
  #isOn = false;

  constructor(simulation: Simulation, config: ClusterConfig, features: readonly Feature[]) {
    this.simulation = simulation;
    this.site = config.name;
    this.client = new Client(simulation, config);
    this.#features = features;
    this.mistakes = new Mistakes(this);
    this.#actions = features.map((feature) => this.#someOf(this.#actionsOf(feature)));
    for (const host of simulation.hosts)
      this.programs.push(new HostPrograms(host, this.client, this.programs));
  }

  /** A quarter of the actions follow the one before within the few milliseconds of its effects. */
  begin(everyMs: number): void {
    const { prng } = this.client;
    this.#isOn = true;
    this.simulation.queue.after(exponential(prng, prng.chance(0.25) ? 50 : everyMs), () => {
      if (!this.#isOn) return;
      prng.pick(prng.pick(this.#actions))();
      this.begin(everyMs);
    });
  }

  end(): void {
    this.#isOn = false;
  }

  /** Ends each mode in which the cluster need not run its configuration. */
  endModes(keepsMaintenance = false): void {
    const { client } = this;
    const state = newestState(this.simulation);
    if (state === undefined) return;
    if (state.disarmed?.phase === 'on') client.send('arm', {});
    if (state.halt !== undefined) client.send('halt', { on: false });
    if (state.sections.of(patch).newest?.pending.length) client.send('patch.cancel', {});
    for (const host of this.simulation.hosts) host.badFiles.clear();
    client.edit((editing) => endModes(editing, keepsMaintenance));
    if (this.#features.includes('by-hand')) followAdvice(this.simulation, 'stopped-by-hand');
    // `loss-limit` keeps copies from a node for an hour, but it must not keep a whole service down.
    const lacking = differences(this.simulation, state).filter(
      ({ rule }) => rule === 'not-running',
    );
    if (
      lacking.length > 0 &&
      lacking[keepsMaintenance ? 'some' : 'every'](({ isPartial }) => isPartial)
    )
      followAdvice(this.simulation, 'node-unsteady');
  }

  /** Sets the secrets that no member has, or that are wrong. */
  supplySecrets(): void {
    if (!hasSecrets(this.#features)) return;
    for (const name of secretNames) {
      const id = newestState(this.simulation)?.sections.of(secrets).get(name)?.id ?? '';
      const isHeld = this.simulation.members.some(({ index }) =>
        this.programs[index]?.values.has(id),
      );
      if (isHeld && !id.startsWith(WRONG_SECRET)) continue;
      this.setSecret({ name, id: `w${this.client.nextNumber()}` }, this.client.anyHost());
    }
  }

  /** Each seed lacks some actions. Without `arm`, for example, a disarmed time is long. */
  #someOf(actions: readonly (() => void)[]): readonly (() => void)[] {
    const kept = [...new Set(actions)].filter((_, at) => at === 0 || this.client.prng.chance(0.65));
    return actions.filter((it) => kept.includes(it));
  }

  #actionsOf(feature: Feature): readonly (() => void)[] {
    const { client } = this;
    if (feature === 'mistakes') return this.mistakes.actions;
    if (feature === 'by-hand')
      return [() => startAndAdd(client), () => workByHand(client), () => stopUnitByHand(client)];
    const commands = Object.entries(userCommands).flatMap(([name, { of, share = 1 }]) =>
      of.includes(feature) ? Array(share).fill(() => this.#command(name)) : [],
    );
    const changes = (edits[feature] ?? []).map((edit) => () => this.#edit(feature, edit));
    const hang = (): void => client.anyHost().ports.of(HealthHost).hang();
    const byHand = feature === 'maintenance' ? Array(4).fill(() => workByHand(client)) : [];
    return [...commands, ...changes, ...byHand, ...(feature === 'health' ? [hang] : [])];
  }

  /** Most changes of a ticket are made on both sites, one after the other. */
  #edit(feature: Feature, edit: Edit): void {
    const { client, other } = this;
    const seed = client.prng.uint32();
    const same: Edit = (editing) => edit({ ...editing, prng: new Prng(seed) });
    client.edit(same);
    if (feature !== 'tickets' || client.prng.chance(0.2)) return;
    this.simulation.queue.after(exponential(client.prng, 500), () => {
      if (this.#isOn) other?.client.edit(same);
    });
  }

  #command(name: string): void {
    const { client } = this;
    const host = client.anyHost();
    const state = host.agent?.state;
    if (state?.config === undefined) return;
    const args = drawArguments(name, client.prng, this.#names(state.config));
    switch (name) {
      case 'fence-confirm':
      case 'override':
        return this.#confirm(name, args);
      case 'sites.seize':
        return this.#seize(args);
      case 'remove-node':
        return this.#remove(args, state);
      case 'secrets.set':
        return this.setSecret(args, host);
      case 'files.push':
        return this.#push(args, host, state);
      case 'positions.save':
        return client.send(name, { ...args, ...presentRun(String(args.name), state) }, host);
      case 'leave':
        this.simulation.queue.after(between(client.prng, 2000, 15_000), () => host.powerOn());
    }
    client.send(name, args, host);
  }

  #names(config: ClusterConfig): Names {
    return {
      ...namesIn(config),
      node: this.simulation.names,
      secret: [...secretNames, ...secretNames.slice(0, 1)],
      ticket: [TICKET],
      site: ['paris', 'oslo'],
    };
  }

  /** The node stays off for as long as the confirmation may be on its way. */
  #confirm(name: string, args: Values): void {
    const { client, simulation } = this;
    const host = simulation.hosts.find(({ id }) => id === (args.node ?? args.peer));
    if (host === undefined || simulation.hosts.some((it) => it.isKeptOff)) return;
    this.#keepOff([host]);
    const switchOn = (): void => {
      host.isKeptOff = false;
      simulation.queue.after(between(client.prng, 100, 4000), () => host.powerOn());
    };
    simulation.queue.after(between(client.prng, 100, 4000), () => {
      if (!this.#isOn) return;
      // The manual tells the user to look at the machine first: an override discards what it has done alone.
      if (name === 'override' && votersIn(host.disk.image).join() === host.id) return switchOn();
      client.send(name, args, undefined, (answer) => {
        const mayCome =
          answer.kind === 'error' && !['conflict', 'unsafe', 'bad-request'].includes(answer.code);
        if (!mayCome && !simulation.hosts.every((it) => it.isKeptOff)) switchOn();
      });
    });
  }

  /** As the manual says, the other site stays off until the line to this one works. */
  #seize(args: Values): void {
    const { other } = this;
    if (other === undefined || this.simulation.hosts.some((it) => it.isKeptOff)) return;
    // That ends the work of the other site, so it is rare.
    if (!this.client.prng.chance(0.25)) return;
    other.#keepOff(other.simulation.hosts);
    this.simulation.queue.after(between(this.client.prng, 1000, 15_000), () => {
      if (this.#isOn) this.client.send('sites.seize', { ...args, off: [other.site] });
    });
  }

  #keepOff(hosts: readonly Host[]): void {
    this.simulation.tell(`user: switch off ${hosts.map(({ id }) => id)}`);
    for (const host of hosts) {
      host.isKeptOff = true;
      host.powerOff();
    }
  }

  /** The cluster refuses to remove a node that works, so the user prefers one that is away. */
  #remove(args: Values, state: ClusterState): void {
    if (state.memberCount < 3) return;
    const away = state.members().find(({ presence }) => presence !== 'joined');
    this.client.send('remove-node', { node: away?.node ?? args.node });
  }

  setSecret(args: Values, host: Host): void {
    this.programs[host.index]?.values.add(String(args.id));
    this.client.send('secrets.set', args, host);
  }

  #push(args: Values, host: Host, state: ClusterState): void {
    const [set] = this.client.prng.shuffle([...state.sections.of(files).values()]);
    if (set === undefined) return;
    const { resource, push } = set;
    this.programs[host.index]?.digests.set(resource, String(args.digest));
    const source = { resource, follows: push?.id, from: host.id, nodes: this.simulation.names };
    this.client.send('files.push', { ...args, ...source }, host);
  }
}

/** The names of the things of a configuration, by their kinds. */
export function namesIn(config: ClusterConfig): Names {
  const ids = (things: readonly { readonly id: string }[] = []): string[] =>
    things.map(({ id }) => id);
  return {
    resource: ids(config.resources.flatMap((top) => [top, ...primitivesOf(top)])),
    task: ids(config.tasks),
    alert: ids(config.alerts),
    service: (config.services ?? []).map(({ name }) => name),
  };
}

/** The numbers with which a running task or resource saves its position. */
function presentRun(name: string, state: ClusterState): Values {
  const owner = state.facts().instances.find((it) => it.instance === name && it.assignment);
  const run = state.sections.of(tasks).get(resourceId(name))?.run?.number ?? owner?.assignment ?? 0;
  return { run, version: state.sections.of(positions).get(resourceId(name))?.version ?? 0 };
}
