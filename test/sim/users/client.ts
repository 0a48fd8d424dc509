import { routed } from '../../../src/api/declared/declared-route.ts';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { assert } from '../../../src/base/assert.ts';
import type { Prng } from '../../../src/base/prng.ts';
import type { Values } from '../../../src/model/arguments/argument.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readSource } from '../../../src/model/config-file/read-for-cluster.ts';
import type { Host } from '../host.ts';
import { forkPrng } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { type Acknowledged, KnownVersion } from '../workload.ts';
import { declarations } from './commands.ts';
import { Draft } from './draft.ts';
import type { Edit } from './edits.ts';
import { FIRST_NUMBER } from './things.ts';

type Answered = (response: ApiResponse) => void;

/** Sends requests and files to the nodes of one cluster, through the checks that the control server makes. */
export class Client {
  readonly simulation: Simulation;
  readonly prng: Prng;
  readonly acknowledged: Acknowledged[] = [];
  /** The names of the requests that the cluster has carried out. */
  readonly accepted: Set<string> = new Set();
  readonly #history: string[];
  readonly #version: KnownVersion;
  #number = FIRST_NUMBER;

  constructor(simulation: Simulation, config: ClusterConfig) {
    this.simulation = simulation;
    this.prng = forkPrng(simulation.seed, 'users');
    this.#history = [new Draft(config).text(simulation.names)];
    this.#version = new KnownVersion(simulation);
  }

  /** One on which an agent runs, if there is any. */
  anyHost(): Host {
    const { hosts } = this.simulation;
    return this.prng.shuffle(hosts).find(({ agent }) => agent) ?? this.simulation.host(0);
  }

  nextNumber(): number {
    this.#number += 2;
    return this.#number;
  }

  send(name: string, args: Values, host: Host = this.anyHost(), answered?: Answered): void {
    const declaration = declarations.get(name);
    assert(declaration !== undefined, `no request ${name}`);
    const route = routed(name, declaration, args, `user-${this.nextNumber()}`);
    const text = `${name} ${JSON.stringify(args)}`;
    if (route.kind !== 'request')
      return this.simulation.tell(`invalid: ${text}: ${JSON.stringify(route)}`);
    this.#ask(host, route.request, route.change && text, (response) => {
      if (response.kind !== 'error') this.accepted.add(name);
      answered?.(response);
    });
  }

  /** Reads the configuration, changes it, and writes it if it is valid. */
  edit(edit: Edit, host: Host = this.anyHost()): void {
    const { simulation, prng } = this;
    this.#version.read(host.index, ({ config: present, version: ifVersion }) => {
      const nodes = host.agent?.state?.members().map(({ node }) => node) ?? [];
      if (nodes.length === 0) return;
      const draft = new Draft(present);
      const number = this.nextNumber();
      const what = edit({ draft, prng, nodes, number, history: this.#history });
      if (what === undefined) return;
      const cluster = { config: present, level: host.agent?.state?.level, size: nodes.length };
      const read = readSource(draft.text(nodes), cluster);
      if (read.kind === 'invalid')
        return simulation.tell(`invalid: ${what}: ${read.problems[0]?.message}`);
      const { config, source } = read;
      const by = `client-${number}`;
      const request = {
        kind: 'configure',
        config,
        source,
        ifVersion,
        by,
        what,
        dryRun: false,
      } as const;
      this.#ask(host, request, what, (response) => {
        if (response.kind !== 'done' || !response.changed) return;
        this.#history.push(source);
        this.#version.written(response.index);
        this.acknowledged.push({ by, index: response.index, atMs: simulation.now });
      });
    });
  }

  /** A machine takes one input at a time, so a request is never sent within the answer to another one. */
  #ask(host: Host, request: ApiRequest, text: string | undefined, answered: Answered): void {
    const { simulation } = this;
    simulation.queue.after(1, () => {
      if (text !== undefined) simulation.tell(`user on ${host.id}: ${text}`);
      simulation.request(host.index, request, (response) => {
        if (text !== undefined && response.kind === 'error') {
          simulation.tell(`refused: ${text}: ${response.message}`);
        }
        simulation.queue.after(0, () => answered(response));
      });
    });
  }
}
