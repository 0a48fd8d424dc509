import type { StatusReport } from '../../api/requests.ts';
import { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { renameNode } from '../../model/config-file/edits/rename-node.ts';
import { writeConfig } from '../../model/config-file/write-config.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import { onAnyHost } from '../../model/package-manager/managers.ts';
import { parseRepository, type Repository } from '../../model/package-manager/package-manager.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { createJoinToken } from '../join.ts';
import type {} from '../local-types.ts';
import { type ClusterSide, needsNewAuthority } from './cluster-side.ts';

const answerMs = 15_000;
const tokenMs = 600_000;

/** The cluster of the machine on which the command was typed. */
export class LocalCluster implements ClusterSide {
  readonly host = 'this node';
  readonly #client: ControlClient;
  readonly #place: {
    readonly directories: NodeDirectories;
    readonly socket: string;
    readonly by: string;
  };

  constructor(place: {
    readonly directories: NodeDirectories;
    readonly socket: string;
    readonly by: string;
  }) {
    this.#place = place;
    this.#client = new ControlClient({ socket: place.socket, by: place.by, timeoutMs: answerMs });
  }

  status(): Promise<StatusReport> {
    return this.#client.status();
  }

  async config(): Promise<ClusterConfig | undefined> {
    return (await this.#client.config()).config;
  }

  async repository(): Promise<Repository | undefined> {
    return parseRepository(await this.read(onAnyHost((manager) => manager.showRepository)));
  }

  async read(script: string): Promise<string> {
    return (await runProgram(['/bin/sh', '-c', script])).stdout;
  }

  async ensureAuthority(): Promise<void> {
    if (await needsNewAuthority(this)) await this.#client.ask('replace-ca', {});
  }

  async token(): Promise<string> {
    return (await createJoinToken({ ...this.#place, lifetimeMs: tokenMs })).token;
  }

  async removeNode(node: string, isGone = false): Promise<void> {
    await this.#client.removeNode(node, isGone);
  }

  async renameNode(from: string, to: string): Promise<void> {
    const { version: ifVersion, config, source } = await this.#client.config();
    const before = source ?? writeConfig(config);
    const text = renameNode(before, from, to);
    const what = `node replace ${from} ${to}`;
    if (text !== before) await this.#client.configure({ text, ifVersion, what, dryRun: false });
  }
}
