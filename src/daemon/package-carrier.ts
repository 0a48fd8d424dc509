import { closeSync, constants, openSync, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, isAbsolute } from 'node:path';
import { apiError } from '../api/api-error.ts';
import type { ApiRequest, ApiResponse, PackageTransfer } from '../api/requests.ts';
import type { NodeId } from '../model/ids.ts';
import { REPOSITORY_LEVEL } from '../model/levels.ts';
import { isPackageVersion } from '../model/package-manager/package-manager.ts';
import { journal } from '../runtime/journal.ts';
import { foreignMount } from '../runtime/user-paths/mounts.ts';
import { type PackageOffer, type PackageStore, sha256Of } from './package-store.ts';

type Request = Extract<ApiRequest, { kind: 'upgrade-node' | 'upgrades' }>;

/** Messages between agents about a package; beside the messages of their state machines. */
export type PackageMessage =
  | { readonly kind: 'package-offer'; readonly offer: PackageOffer }
  /** Install this from your own repository. The answers have the version in place of `sha256`. */
  | { readonly kind: 'package-version'; readonly version: string }
  | {
      readonly kind: 'package-chunk';
      readonly sha256: string;
      readonly at: number;
      readonly data: string;
    }
  /** How far the taker is; `received` asks for the chunk that begins there. */
  | {
      readonly kind: 'package-state';
      readonly sha256: string;
      readonly received: number;
      readonly state: 'receiving' | 'installing' | 'failed';
      readonly reason: string;
    };

export interface PackageCarrierOptions {
  readonly self: NodeId;
  readonly store: PackageStore;
  readonly send: (to: NodeId, message: PackageMessage) => boolean;
  readonly isMember: (node: NodeId) => boolean;
  readonly level: () => number;
}

/** One message stays well below what a stream takes, and never holds heartbeats of the log up for long. */
const CHUNK_BYTES = 256 * 1024;
/** How often it is looked whether an installation has ended. */
const INSTALL_LOOK_MS = 500;
/** Maximum size of a package. */
const PACKAGE_MAX_BYTES = 256 * 1024 * 1024;

interface Carried {
  /** By which the answers name it. */
  readonly sha256: string;
  /** Undefined: the node has its own repository. */
  readonly file: string | undefined;
  transfer: PackageTransfer;
}

/**
 * Carries a package from this node to another one, over the agents' authenticated streams, and has it installed there:
 * docs/dev/adr/0021. One chunk at a time: the taker asks for the next.
 */
export class PackageCarrier {
  readonly #options: PackageCarrierOptions;
  readonly #carried = new Map<NodeId, Carried>();

  constructor(options: PackageCarrierOptions) {
    this.#options = options;
  }

  static isRequest(request: ApiRequest): request is Request {
    return request.kind === 'upgrade-node' || request.kind === 'upgrades';
  }

  static isOne(message: { readonly kind: string }): message is PackageMessage {
    return message.kind.startsWith('package-');
  }

  /** A package on a mount that may hang is copied first. */
  async answerLater(request: Request): Promise<ApiResponse> {
    if (request.kind === 'upgrades') return this.report();
    const { file } = request;
    if (file === undefined || !isPackagePath(file) || foreignMount(file) === undefined)
      return this.#begin(request);
    let copy: string;
    try {
      copy = await this.#options.store.copyOf(file);
    } catch (error) {
      return apiError('bad-request', `${file} cannot be read: ${(error as Error).message}`);
    }
    const answer = await this.#begin({ ...request, file: copy });
    return answer.kind === 'error'
      ? { ...answer, message: answer.message.replace(copy, file) }
      : answer;
  }

  report(): ApiResponse {
    const transfers = [...this.#carried.values()].map(({ transfer }) => transfer);
    return { kind: 'upgrades', transfers, installed: this.#options.store.lastInstall() };
  }

  receive(from: NodeId, message: PackageMessage): void {
    switch (message.kind) {
      case 'package-offer':
        return this.#say(from, message.offer.sha256, () =>
          this.#options.store.begin(message.offer),
        );
      case 'package-version':
        return this.#say(from, message.version, () =>
          this.#options.store.installVersion(message.version),
        );
      case 'package-chunk': {
        const { sha256, at, data } = message;
        return this.#say(from, sha256, () =>
          this.#options.store.take(sha256, at, Buffer.from(data, 'base64')),
        );
      }
      case 'package-state':
        return this.#progress(from, message);
    }
  }

  async #begin({
    node,
    file,
    version = '',
    by,
  }: Extract<Request, { kind: 'upgrade-node' }>): Promise<ApiResponse> {
    const { self, store, send, isMember } = this.#options;
    if (!isMember(node)) return apiError('not-found', `there is no node ${node}`);
    if (file === undefined) return this.#order(node, version, by);
    const offer = await readOffer(file);
    if (typeof offer === 'string') return apiError('bad-request', offer);
    journal('notice', `agent: ${by} installs ${offer.name} on ${node}`);
    const transfer = { node, name: offer.name, bytes: offer.bytes, received: 0 } as const;
    if (node === self) {
      const trouble = await store.installFile(file, offer);
      if (trouble !== undefined) return apiError('unavailable', trouble);
      return { kind: 'done', changed: true, index: 0, plan: undefined };
    }
    this.#carried.set(node, {
      sha256: offer.sha256,
      file,
      transfer: { ...transfer, state: 'receiving', reason: '' },
    });
    if (!send(node, { kind: 'package-offer', offer })) {
      this.#carried.delete(node);
      return apiError('unavailable', `there is no connection to ${node}`, 'holdfast link status');
    }
    return { kind: 'done', changed: true, index: 0, plan: undefined };
  }

  /** Has a node install a version from its own repository, which has the package for its distribution and architecture. */
  #order(node: NodeId, version: string, by: string): ApiResponse {
    const { self, store, send, level } = this.#options;
    if (!isPackageVersion(version)) {
      return apiError('bad-request', 'want a version with its revision, such as 0.2.1300-1');
    }
    if (level() < REPOSITORY_LEVEL) {
      const message = `upgrades from a repository need feature level ${REPOSITORY_LEVEL}`;
      return apiError('bad-request', message, 'holdfast cluster upgrade --package FILE');
    }
    const name = `holdfast ${version}`;
    journal('notice', `agent: ${by} installs ${name} on ${node}`);
    if (node === self) {
      const { state, reason } = store.installVersion(version);
      if (state === 'failed') return apiError('unavailable', reason);
    } else if (send(node, { kind: 'package-version', version })) {
      const transfer = {
        node,
        name,
        bytes: 0,
        received: 0,
        state: 'installing',
        reason: '',
      } as const;
      this.#carried.set(node, { sha256: version, file: undefined, transfer });
    } else {
      return apiError('unavailable', `there is no connection to ${node}`, 'holdfast link status');
    }
    return { kind: 'done', changed: true, index: 0, plan: undefined };
  }

  /** The answer of the receiver to the sender. */
  #say(
    to: NodeId,
    sha256: string,
    work: () => Omit<Extract<PackageMessage, { kind: 'package-state' }>, 'kind' | 'sha256'>,
  ): void {
    const state = work();
    this.#options.send(to, { kind: 'package-state', sha256, ...state });
    if (state.state === 'installing') this.#watchInstall(to, sha256, state.received);
  }

  /** A successful one restarts this agent and shows in the member's version; a failure is reported. */
  #watchInstall(to: NodeId, sha256: string, received: number): void {
    const timer = setInterval(() => {
      const ended = this.#options.store.lastInstall();
      if (ended === undefined) return;
      clearInterval(timer);
      if (ended.exitCode === 0) return;
      const reason = `the installation ended with ${ended.exitCode}:\n${ended.log}`;
      this.#options.send(to, { kind: 'package-state', sha256, received, state: 'failed', reason });
    }, INSTALL_LOOK_MS).unref();
  }

  #progress(from: NodeId, message: Extract<PackageMessage, { kind: 'package-state' }>): void {
    const carried = this.#carried.get(from);
    if (carried === undefined || carried.sha256 !== message.sha256) return;
    const { received, state, reason } = message;
    carried.transfer = { ...carried.transfer, received, state, reason };
    if (state !== 'receiving' || received >= carried.transfer.bytes) return;
    if (carried.file === undefined) return;
    const chunk = readChunk(carried.file, received);
    if (chunk.length === 0) {
      carried.transfer = { ...carried.transfer, state: 'failed', reason: 'the file was truncated' };
      return;
    }
    const data = chunk.toString('base64');
    this.#options.send(from, { kind: 'package-chunk', sha256: message.sha256, at: received, data });
  }
}

function isPackagePath(file: string): boolean {
  return isAbsolute(file) && /\.(deb|rpm|tar\.gz)$/.test(file);
}

function readChunk(file: string, at: number): Buffer {
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW);
  try {
    const buffer = Buffer.alloc(CHUNK_BYTES);
    return buffer.subarray(0, readSync(descriptor, buffer, 0, CHUNK_BYTES, at));
  } finally {
    closeSync(descriptor);
  }
}

/** The file to be offered, or why it is refused: a user who could change it could run anything as root everywhere. */
async function readOffer(file: string): Promise<PackageOffer | string> {
  if (!isPackagePath(file)) {
    return `'${file}' is not the absolute path of a .deb, .rpm or .tar.gz`;
  }
  try {
    const handle = await open(file, constants.O_RDONLY | constants.O_NOFOLLOW);
    try {
      const { mode, uid, size } = await handle.stat();
      if (uid !== 0 || (mode & 0o022) !== 0) return `${file}: users other than root can change it`;
      if (size === 0 || size > PACKAGE_MAX_BYTES) return `${file} has ${size} bytes`;
      const sha256 = await sha256Of(handle.createReadStream({ end: size - 1, autoClose: false }));
      return { name: basename(file), bytes: size, sha256 };
    } finally {
      await handle.close();
    }
  } catch (error) {
    return `${file} cannot be read: ${(error as NodeJS.ErrnoException).code ?? error}`;
  }
}
