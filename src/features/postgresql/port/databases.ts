import type { ApiResponse } from '../../../api/requests.ts';
import { ownSecret } from '../../../daemon/own-secret.ts';
import type { PortAround, Remnant } from '../../../daemon/port.ts';
import { agentName } from '../../../model/agents/agent-spec.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { isIntact } from '../../../model/status.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import type { CopyHost } from '../host/server/copy-host.ts';
import { type Note, NoteFiles } from '../host/server/note-file.ts';
import type { Surroundings } from '../host/server/surroundings.ts';
import { resourceKind } from '../kind.ts';
import { type ArchiveCall, archiveAnswers } from '../model/archive/protocol.ts';
import { databaseName, databaseOf, secretName } from '../model/database.ts';
import { copyProtocol, type StepCall } from '../model/replicas/protocol.ts';

/** The copies of the resources with the agent postgresql on this node. Their code is loaded with the first one. */
export class Databases {
  readonly #around: PortAround;
  readonly #notes: NoteFiles;
  readonly #hosts = new Map<
    ResourceId,
    { readonly server: string | undefined; readonly host: Promise<CopyHost> }
  >();

  constructor(around: PortAround) {
    this.#around = around;
    this.#notes = new NoteFiles(around.directories.state);
  }

  async perform({ resource, step }: StepCall): Promise<void> {
    const host = await this.#hostOf(
      resource,
      databaseOf(this.#around.state().config, resource)?.cluster,
    );
    this.#around.feed(copyProtocol.answer({ resource, look: await host.take(step) }));
  }

  async archive({ resource, archive: call }: ArchiveCall): Promise<void> {
    const survey = await (await this.#hosts.get(resource)?.host)?.archive?.take(call);
    if (call === 'survey') this.#around.feed(archiveAnswers.answer({ resource, survey }));
  }

  carryOut(
    operation: Operation,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined {
    const { agent, instance, action } = operation;
    if (kindOf(agent) !== resourceKind || action === 'validate-all') return undefined;
    const server = agentName(agent).split(':')[1]?.replace('-', '/');
    const resource = primitiveOf(instance);
    // After a change of `cluster`, the previous server becomes a plain one before the next one starts.
    const ready = action === 'start' ? this.#giveBack(resource).catch(() => {}) : Promise.resolve();
    return ready.then(async () => {
      const host = await this.#hostOf(resource, server);
      const answer = await host.carryOut(operation, perform);
      // After `resource delete --wait` the server is a plain one. If this fails, the search for remnants tries again.
      if (action === 'stop' && answer.status === 'done' && answer.exitCode === 0)
        await this.#giveBack(resource).catch(() => {});
      return answer;
    });
  }

  /** A host on which the server cannot even be chosen has that as a problem of its copy. */
  async check(cluster: string | undefined): Promise<ApiResponse> {
    const { checkHost } = await import('../host/server/check-host.ts');
    const check = await checkHost(cluster).catch(() => undefined);
    const answer = { kind: 'database-check', check } as const;
    return { kind: 'host', node: this.#around.self, answer, clock: undefined };
  }

  async remnants(): Promise<readonly Remnant[]> {
    const { state, self } = this.#around;
    return (await this.#unusedNotes()).map(({ server, resource }) => ({
      name: `postgresql ${server}`,
      remove: async () => {
        const runs = state().runs.some(
          (it) => it.node === self && primitiveOf(it.instance) === resource,
        );
        if (!runs) await this.#giveBack(resource);
      },
    }));
  }

  async close(): Promise<void> {
    for (const { host } of this.#hosts.values()) (await host).close();
  }

  /** A renamed resource takes the server over. */
  async #unusedNotes(): Promise<readonly Note[]> {
    const notes = await this.#notes.all();
    const { databases = [] } = this.#around.state().config ?? {};
    return notes.filter(
      ({ server }) => !databases.some(({ cluster = server }) => cluster === server),
    );
  }

  async #giveBack(resource: ResourceId): Promise<void> {
    for (const note of (await this.#unusedNotes()).filter((it) => it.resource === resource)) {
      (await this.#hosts.get(resource)?.host)?.close();
      this.#hosts.delete(resource);
      await (await import('../host/server/removal.ts')).giveBack(note);
      await this.#notes.remove(note);
    }
  }

  /** A resource has one host at a time, because each host keeps the note of its server in memory. */
  #hostOf(resource: ResourceId, server: string | undefined): Promise<CopyHost> {
    const known = this.#hosts.get(resource);
    if (known !== undefined && known.server === server) return known.host;
    const host = import('../host/server/copy-host.ts').then(async (it) => {
      (await known?.host)?.close();
      return new it.CopyHost(this.#surroundings(resource), server);
    });
    this.#hosts.set(resource, { server, host });
    return host;
  }

  #surroundings(resource: ResourceId): Surroundings {
    const { self, state, directories, resources } = this.#around;
    const isOwn = (it: Pick<Operation, 'instance'>): boolean =>
      primitiveOf(it.instance) === resource;
    return {
      resource,
      self,
      stateDirectory: directories.state,
      database: () => databaseOf(state().config, resource),
      set: () =>
        state()
          .facts()
          .replicaSets?.find((it) => it.resource === resource),
      hosts: () =>
        hostsOf({ config: state().config ?? { nodes: {} }, status: state().facts() }).flatMap(
          (node) => state().member(node) ?? [],
        ),
      isOwned: () =>
        state()
          .instancesOn(self)
          .some((it) => isOwn(it) && isIntact(it)),
      isLeftAlone: () => isLeftAlone(state().actingConfig, instanceId(resource), self),
      isStrict: () => state().level >= SAFE_DEFAULTS_LEVEL,
      password: (creates) =>
        ownSecret(this.#around, secretName({ name: databaseName(resource) }), creates),
      onUnit: (operation) => resources.units.perform(operation, unitOf(operation.agent) ?? ''),
    };
  }
}
