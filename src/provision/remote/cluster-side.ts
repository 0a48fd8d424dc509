import { isAloneWithoutKey } from '../../api/authority-problems.ts';
import { otherExitCodes } from '../../api/exit-codes.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { renameNode } from '../../model/config-file/edits/rename-node.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { BY_COMMAND_VARIABLE } from '../../model/config-revision.ts';
import { onAnyHost } from '../../model/package-manager/managers.ts';
import { parseRepository, type Repository } from '../../model/package-manager/package-manager.ts';
import { clientsOfAuthority } from '../../model/security/authority.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { linesOf } from '../../runtime/resources/command.ts';
import type { RemoteHost } from './remote-host.ts';

/** The requests to a running cluster while nodes are added, sent through one of its nodes. */
export interface ClusterSide {
  /** The host through which it is asked. */
  readonly host: string;
  status(): Promise<StatusReport>;
  /** Undefined: this version cannot read it. */
  config(): Promise<ClusterConfig | undefined>;
  /** The repository of holdfast that the asked node has. */
  repository(): Promise<Repository | undefined>;
  /** The output of a script that changes nothing, on the asked node. */
  read(script: string): Promise<string>;
  /** Makes a new CA if the asked node is the only member and has no CA key. Throws if clients rely on the former CA. */
  ensureAuthority(): Promise<void>;
  /** A token with which one node may join once. */
  token(): Promise<string>;
  /** The node's certificate and keys are worthless from then on. What the configuration says of it stays. `isGone`: by a person's word. */
  removeNode(node: string, isGone?: boolean): Promise<void>;
  renameNode(from: string, to: string): Promise<void>;
}

const commandMs = 120_000;
/** `apply --wait` ends by itself once nothing makes progress, and the first copy of a database may take hours. */
const applyMs = 86_400_000;

/** The cluster as the command line of one of its nodes shows it. */
export class RemoteCluster implements ClusterSide {
  readonly #remote: Pick<RemoteHost, 'host' | 'sh' | 'read'>;

  constructor(remote: Pick<RemoteHost, 'host' | 'sh' | 'read'>) {
    this.#remote = remote;
  }

  get host(): string {
    return this.#remote.host;
  }

  async status(): Promise<StatusReport> {
    const answer = await this.#ask<{ readonly status: StatusReport }>(
      'holdfast status --json',
      'read',
    );
    return answer.status;
  }

  async config(): Promise<ClusterConfig | undefined> {
    const { text } = await this.#ask<{ readonly text: string }>(
      'holdfast config show --json',
      'read',
    );
    const read = readConfig(text);
    return read.kind === 'valid' ? read.config : undefined;
  }

  async repository(): Promise<Repository | undefined> {
    return parseRepository(await this.read(onAnyHost((manager) => manager.showRepository)));
  }

  async read(script: string): Promise<string> {
    return (await this.#remote.read(script)).stdout;
  }

  async ensureAuthority(): Promise<void> {
    if (await needsNewAuthority(this)) await this.#ask('holdfast cluster replace-ca --json');
  }

  async token(): Promise<string> {
    const command = 'holdfast cluster token --lifetime 10min --json';
    return (await this.#ask<{ readonly token: string }>(command)).token;
  }

  async removeNode(node: string, isGone = false): Promise<void> {
    const word = isGone ? `--typed ${quoted(node)}` : '--yes';
    await this.#ask(`holdfast node remove ${quoted(node)} --keep-config ${word} --json`);
  }

  async renameNode(from: string, to: string): Promise<void> {
    const ids = [`nodes.${to}.role`, `nodes.${to}.attributes.site`, `fencing.levels.${to}`];
    await this.#edit((text) => renameNode(text, from, to), ids, false);
  }

  /** These settings of the configuration are from a command line: a file that does not mention them keeps them. */
  async setByCommand(ids: readonly string[]): Promise<void> {
    if (ids.length > 0) await this.#edit((text) => text, ids, true);
  }

  /** Runs a command of holdfast, and throws with its error. */
  run(command: string): Promise<unknown> {
    return this.#ask(`${command} --json`);
  }

  async #edit(
    edit: (text: string) => string,
    ids: readonly string[],
    isAlways: boolean,
  ): Promise<void> {
    const shown = await this.#ask<{ readonly configVersion: number; readonly text: string }>(
      'holdfast config show --json',
    );
    const text = edit(shown.text);
    if (text === shown.text && !isAlways) return;
    const named = `${BY_COMMAND_VARIABLE}=${quoted(ids.join(','))}`;
    const apply = `printf %s ${quoted(text)} | ${named} holdfast apply -f - --index=${shown.configVersion} --json`;
    // Settings by commands are in this text already. Nodes of the first version know no --exact.
    const knowsExact = 'holdfast apply --help | grep -q -e --exact';
    await this.#ask(`if ${knowsExact}; then ${apply} --exact --yes; else ${apply}; fi`);
  }

  /** Whether a configuration file would change anything. */
  async differs(text: string): Promise<boolean> {
    const command = `printf %s ${quoted(text)} | holdfast apply -f - --dry-run --json`;
    return (await this.#ask<{ readonly changed: boolean }>(command, 'read')).changed;
  }

  /** Applies a configuration file. Returns what does not run afterwards, in words; undefined: everything does. */
  async apply(text: string, onProgress: (line: string) => void): Promise<string | undefined> {
    const command = `printf %s ${quoted(text)} | holdfast apply -f - --wait=60s --json`;
    const { exitCode, stdout, stderr } = await this.#remote.sh(command, applyMs, (piece) => {
      for (const line of linesOf(piece)) onProgress(line);
    });
    if (exitCode === 0) return undefined;
    const words = errorWords(stdout) ?? (stderr.trim() || 'holdfast apply has failed');
    if (exitCode === otherExitCodes.unsatisfied) return words;
    // The commands that set up a cluster have no --yes.
    throw new Error(
      words.replace('(add --yes)', `(to confirm it, run on ${this.host}: holdfast apply -f FILE)`),
    );
  }

  /** Replaces the files of a resource on all other nodes. */
  async pushFiles(resource: string, from: string): Promise<void> {
    await this.#ask(
      `holdfast files push ${quoted(resource)} --from ${quoted(from)} --overwrite --json`,
      'sh',
      applyMs,
    );
  }

  async #ask<T>(command: string, way: 'sh' | 'read' = 'sh', timeoutMs = commandMs): Promise<T> {
    const result = await this.#remote[way](command, timeoutMs);
    if (result.exitCode === 0) return JSON.parse(result.stdout) as T;
    throw new Error(errorWords(result.stdout) ?? (result.stderr.trim() || command));
  }
}

/** The check of `ensureAuthority`. */
export async function needsNewAuthority(
  cluster: Pick<ClusterSide, 'status' | 'config'>,
): Promise<boolean> {
  if (!isAloneWithoutKey(await cluster.status())) return false;
  const clients = clientsOfAuthority(await cluster.config());
  if (clients === undefined) return true;
  throw new Error(`the key of the CA is lost; ${clients}. Run "holdfast cluster replace-ca" first`);
}

/** The message of an error that was printed as JSON. */
export function errorWords(stdout: string): string | undefined {
  try {
    const { error } = JSON.parse(stdout) as {
      readonly error?: { readonly message?: string; readonly hint?: string };
    };
    if (error?.message === undefined) return undefined;
    return error.hint === undefined ? error.message : `${error.message} (${error.hint})`;
  } catch {
    return undefined;
  }
}
