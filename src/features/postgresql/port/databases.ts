import { randomBytes, randomUUID } from 'node:crypto';
import type { PortAround, Remnant } from '../../../daemon/port.ts';
import { agentName } from '../../../model/agents/agent-spec.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { isIntact } from '../../../model/status.ts';
import { storedSecret } from '../../../runtime/stored-secrets.ts';
import type { CopyHost } from '../host/server/copy-host.ts';
import { type Note, NoteFiles } from '../host/server/note-file.ts';
import type { Surroundings } from '../host/server/surroundings.ts';
import { resourceKind } from '../kind.ts';
import { databaseName, databaseOf, secretName } from '../model/database.ts';
import { hostsOf } from '../model/replicas/candidates.ts';
import { copyProtocol, type StepCall } from '../model/replicas/protocol.ts';

/** The copies of the resources with the agent postgresql on this node. Their code is loaded with the first one. */
export class Databases {
  readonly #around: PortAround;
  /** By resource and server, because a copy is stopped with its previous definition. */
  readonly #hosts = new Map<string, Promise<CopyHost>>();

  constructor(around: PortAround) {
    this.#around = around;
  }

  async perform({ resource, step }: StepCall): Promise<void> {
    const host = await this.#hostOf(
      resource,
      databaseOf(this.#around.state().config, resource)?.cluster,
    );
    this.#around.feed(copyProtocol.answer({ resource, look: await host.take(step) }));
  }

  carryOut(
    operation: Operation,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined {
    const { agent, instance, action } = operation;
    if (kindOf(agent) !== resourceKind || action === 'validate-all') return undefined;
    const server = agentName(agent).split(':')[1]?.replace('-', '/');
    return this.#hostOf(primitiveOf(instance), server).then((host) =>
      host.carryOut(operation, perform),
    );
  }

  async remnants(): Promise<readonly Remnant[]> {
    const { state, self, directories } = this.#around;
    const files = new NoteFiles(directories.state);
    // A renamed resource takes the server over.
    const isUsed = ({ server }: Note): boolean =>
      state().config?.databases?.some(({ cluster = server }) => cluster === server) === true;
    return (await files.all())
      .filter((note) => !isUsed(note))
      .map((note) => ({
        name: `postgresql ${note.server}`,
        remove: async () => {
          const runs = state().runs.some(
            (it) => it.node === self && primitiveOf(it.instance) === note.resource,
          );
          if (runs || isUsed(note)) return;
          for (const key of [`${note.resource} `, `${note.resource} ${note.server}`]) {
            (await this.#hosts.get(key))?.close();
            this.#hosts.delete(key);
          }
          await (await import('../host/server/removal.ts')).giveBack(note);
          await files.remove(note);
        },
      }));
  }

  async close(): Promise<void> {
    for (const host of this.#hosts.values()) (await host).close();
  }

  #hostOf(resource: ResourceId, server: string | undefined): Promise<CopyHost> {
    const key = `${resource} ${server ?? ''}`;
    const host =
      this.#hosts.get(key) ??
      import('../host/server/copy-host.ts').then(
        (it) => new it.CopyHost(this.#surroundings(resource), server),
      );
    this.#hosts.set(key, host);
    return host;
  }

  #surroundings(resource: ResourceId): Surroundings {
    const { self, state, directories, resources } = this.#around;
    const isOwn = (it: Pick<Operation, 'instance'>): boolean =>
      primitiveOf(it.instance) === resource;
    return {
      ...{ resource, self, stateDirectory: directories.state },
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
      password: (creates) => this.#password(secretName({ name: databaseName(resource) }), creates),
      onUnit: (operation) => resources.units.perform(operation, unitOf(operation.agent) ?? ''),
    };
  }

  async #password(name: string, creates: boolean): Promise<string | undefined> {
    const { ask, self: node } = this.#around;
    const stored = storedSecret(name);
    if (stored !== undefined || !creates) return stored;
    const section = 'secrets';
    const list = await ask({
      kind: 'read-section',
      section,
      request: 'list',
      body: {},
      after: undefined,
    });
    if (
      list.kind !== 'section' ||
      (list.value as readonly { name: string }[]).some((it) => it.name === name)
    )
      return undefined;
    const id = randomUUID();
    await ask({
      kind: 'ask-host',
      node,
      question: { kind: 'secret-offer', id, value: randomBytes(24).toString('base64url') },
    });
    await ask({
      kind: 'change-section',
      section,
      request: 'set',
      body: { name, id },
      what: `set the secret ${name}`,
      by: `holdfast on ${node}`,
    });
    return storedSecret(name);
  }
}
