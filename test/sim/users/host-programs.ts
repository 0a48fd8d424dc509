import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { mayBegin } from '../../../src/features/files/model/push.ts';
import { files } from '../../../src/features/files/state.ts';
import { patchSteps, workingNode } from '../../../src/features/patch/model.ts';
import { patch } from '../../../src/features/patch/state.ts';
import { secrets } from '../../../src/features/secrets/state.ts';
import type { Values } from '../../../src/model/arguments/argument.ts';
import {
  fileResources,
  filesAttribute,
  verdictValue,
} from '../../../src/model/readiness/file-readiness.ts';
import { familyOf } from '../definitions.ts';
import type { Host } from '../host.ts';
import type { Client } from './client.ts';

const LOOK_MS = 500;
const RETRY_MS = 3000;
const REBOOT_MS = 5000;

/** Models of the programs on a host that work with real files: the keepers of secrets and of `files`, and the turn of a patch. */
export class HostPrograms {
  /** The ids of the values of secrets that this host can give to others. */
  readonly values: Set<string> = new Set();
  /** The digest of the files of each resource. */
  readonly digests: Map<string, string> = new Map();
  readonly #secrets = new Map<string, string>();
  /** The attributes with the results of the tests of files. */
  readonly #verdicts = new Map<string, string | undefined>();
  readonly #host: Host;
  readonly #client: Client;
  readonly #all: readonly HostPrograms[];
  #waitsUntilMs = 0;
  #rebootedIn: number | undefined;

  constructor(host: Host, client: Client, all: readonly HostPrograms[]) {
    this.#host = host;
    this.#client = client;
    this.#all = all;
    host.secret = (name) => this.#secret(name);
    host.staysOnInHalt = true;
    this.#look();
  }

  #look(): void {
    const { queue } = this.#client.simulation;
    const { agent } = this.#host;
    queue.after(LOOK_MS, () => this.#look());
    if (agent?.state === undefined || agent.stalled || queue.now < this.#waitsUntilMs) return;
    if (agent.state.member(this.#host.id) === undefined) return;
    this.#keepSecrets(agent.state);
    this.#keepFiles(agent.state);
    this.#testFiles(agent.state);
    this.#patch(agent.state);
  }

  #report(request: string, args: Values): void {
    this.#waitsUntilMs = this.#client.simulation.now + RETRY_MS;
    this.#client.send(request, args, this.#host, () => {
      this.#waitsUntilMs = 0;
    });
  }

  /** Fetches the present value if a host with it answers. Otherwise the former value stays. */
  #secret(name: string): string | undefined {
    const { agent, index } = this.#host;
    const id = agent?.state?.sections.of(secrets).get(name)?.id;
    if (id === undefined) return undefined;
    const answers = ({ agent: other, index: at }: Host): boolean =>
      at === index || (other !== undefined && this.#client.simulation.network.reaches(at, index));
    if (this.#all.some((it) => it.values.has(id) && answers(it.#host))) {
      this.values.add(id);
      this.#secrets.set(name, id);
    }
    return this.#secrets.get(name);
  }

  #keepSecrets(state: ClusterState): void {
    const node = this.#host.id;
    const held = [...state.sections.of(secrets).values()].filter(
      (it) => this.#secret(it.name) === it.id,
    );
    if (held.every(({ nodes }) => nodes.includes(node))) return;
    this.#report('secrets.held', { node, ids: held.map(({ id }) => id) });
  }

  #keepFiles(state: ClusterState): void {
    const node = this.#host.id;
    for (const [resource, { scope }] of fileResources(state.config)) {
      const set = state.sections.of(files).get(resource);
      const digest = this.digests.get(resource) ?? 'first';
      const turn = { resource, node, id: set?.push?.id };
      if (set?.push?.turn?.node === node) {
        this.digests.set(resource, set.push.digest);
        this.#report('files.end', {
          ...turn,
          end: { kind: 'done', changed: 1, service: 'reloaded' },
        });
      } else if (set?.reports.find((it) => it.node === node)?.digest !== digest) {
        this.#report('files.report', { resource, node, scope, check: { digest } });
      } else if (mayBegin(set, node, { members: state.members(), wallMs: state.lastMs })) {
        this.#report('files.begin', turn);
      }
    }
  }

  #testFiles(state: ClusterState): void {
    const { id: node, index, badFiles } = this.#host;
    const { presence, attributes } = state.member(node) ?? {};
    for (const [
      resource,
      {
        files: { test },
      },
    ] of fileResources(state.config)) {
      const isBad = badFiles.has(familyOf(resource));
      const value = verdictValue(isBad ? { grade: 'fails', text: 'its test fails' } : undefined);
      if (test !== undefined) this.#verdicts.set(filesAttribute(resource), value);
    }
    for (const [name, value] of this.#verdicts) {
      // Unless the next look finds the resource again, it withdraws the verdict.
      this.#verdicts.set(name, undefined);
      if (presence !== 'joined' || attributes?.[name] === value) continue;
      const request = {
        kind: 'set-attribute',
        scope: 'incarnation',
        node,
        name,
        value,
        by: node,
      } as const;
      this.#client.simulation.request(index, request, () => {});
    }
  }

  #patch(state: ClusterState): void {
    const host = this.#host;
    const { newest } = state.sections.of(patch);
    if (newest === undefined || workingNode(newest, state.lastMs) !== host.id) return;
    const { step, serial, order } = newest;
    const standby = step === 'hand-over';
    if (
      (standby || step === 'check') &&
      (state.config?.nodes[host.id]?.standby ?? false) !== standby
    ) {
      this.#waitsUntilMs = this.#client.simulation.now + RETRY_MS / 2;
      this.#client.edit(({ draft }) => {
        Object.assign(draft.node(host.id), { standby, 'soft-standby': standby });
        return `patch: set ${host.id} standby=${standby}`;
      }, host);
    } else if (step === 'reboot' && order.reboot !== 'never' && this.#rebootedIn !== serial) {
      this.#rebootedIn = serial;
      this.#client.send('leave', {}, host);
      this.#client.simulation.queue.after(REBOOT_MS, () => host.powerOn());
    } else if (state.orderCount === 0) {
      this.#report('patch.report', {
        serial,
        next: patchSteps[patchSteps.indexOf(step) + 1] ?? 'done',
      });
    }
  }
}
