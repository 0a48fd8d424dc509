import { isUtf8 } from 'node:buffer';
import { setTimeout as after } from 'node:timers/promises';
import { apiError } from '../../api/api-error.ts';
import type { Topic } from '../../api/declared/declaration.ts';
import type { HostAnswer } from '../../api/host-questions.ts';
import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { SECRET_BYTES_LEVEL } from '../../model/levels.ts';
import type { Operation } from '../../model/operation.ts';
import { secretOfParameter, secretsDirectory } from '../../model/security/secret-names.ts';
import { SecretFiles } from './host/secret-files.ts';
import type { Secret } from './model.ts';
import { secrets } from './state.ts';

export const featurePort: FeaturePort = { open: (around) => new SecretPort(around) };

const OFFER_MS = 60_000;
/** While nothing changes, the files are compared with the state after so many seconds. */
const CALM_LOOKS = 30;
/** An operation waits so long for a secret that is on its way. */
const OPERATION_WAIT_MS = 3000;
/** The number of nodes that are asked for a value in one attempt. */
const HOLDERS_ASKED = 3;

/** Keeps the files of the secrets on this node as the log says, and gives their values to the other nodes. */
class SecretPort implements Port {
  trouble: readonly string[] = [];
  readonly #around: PortAround;
  readonly #files: SecretFiles;
  /** Values for which `set` is yet to come, by their ids. */
  readonly #offers = new Map<string, Buffer>();
  /** The secrets with which the files are known to agree. */
  #agreed: readonly Secret[] | undefined;
  #working: Promise<void> | undefined;
  #looks = 0;

  constructor(around: PortAround) {
    this.#around = around;
    this.#files = new SecretFiles(secretsDirectory(around.directories.etc), around.clusterId);
  }

  changed(topic: Topic): void {
    if (topic === 'sections') this.#begin();
  }

  look(): void {
    this.#looks += 1;
    if (this.#looks % CALM_LOOKS === 0) this.#agreed = undefined;
    this.#begin();
  }

  /** A new node is asked about all resources before it has fetched their passwords. */
  prepare({ parameters }: Operation): Promise<void> | undefined {
    if (!Object.values(parameters).some(secretOfParameter)) return undefined;
    this.#begin();
    return this.#working && Promise.race([this.#working, after(OPERATION_WAIT_MS)]);
  }

  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host') return undefined;
    const { question } = request;
    const said = async (answer: HostAnswer): Promise<ApiResponse> => {
      return { kind: 'host', node: this.#around.self, answer, clock: undefined };
    };
    if (question.kind === 'secret-offer') {
      if (question.base64 && this.#around.state().level < SECRET_BYTES_LEVEL) {
        const message = `a value in base64 needs feature level ${SECRET_BYTES_LEVEL}`;
        return Promise.resolve(apiError('conflict', message, 'holdfast cluster upgrade --finish'));
      }
      const offered = bytesOf(question.value, question.base64);
      this.#offers.set(question.id, offered);
      setTimeout(() => this.#offers.delete(question.id), OFFER_MS).unref();
      const present = this.#applied().find(({ name }) => name === question.name);
      const isSame = present && this.#files.value(present)?.equals(offered);
      return said({ kind: question.kind, ...(isSame && { isSame }) });
    }
    if (question.kind !== 'secret-value') return undefined;
    // The question must not lead to any other file.
    const secret = this.#applied().find(({ id }) => id === question.id);
    const bytes = secret && this.#files.value(secret);
    // Older nodes know only text, and their cluster has no other value.
    if (bytes === undefined || isUtf8(bytes))
      return said({ kind: question.kind, value: bytes?.toString() });
    return said({ kind: question.kind, value: bytes.toString('base64'), base64: true });
  }

  #applied(): readonly Secret[] {
    return secrets.save(this.#around.state().sections.of(secrets));
  }

  #begin(): void {
    const all = this.#applied();
    const isSame =
      this.#agreed?.length === all.length && all.every((it, i) => it === this.#agreed?.[i]);
    if (isSame || this.#working !== undefined) return;
    try {
      const isAgreed = this.#agrees(all);
      if (isAgreed) [this.#agreed, this.trouble] = [all, []];
      if (isAgreed) return;
    } catch (error) {
      return this.#failed(error);
    }
    this.#working = this.#follow()
      .catch((error: unknown) => this.#failed(error))
      .finally(() => {
        this.#working = undefined;
      });
  }

  #failed(error: unknown): void {
    this.trouble = [`secrets cannot be stored: ${(error as Error).message}`];
  }

  #agrees(all: readonly Secret[]): boolean {
    return (
      this.#files.versions().length === all.length &&
      all.every((secret) => this.#files.has(secret) && secret.nodes.includes(this.#around.self))
    );
  }

  async #follow(): Promise<void> {
    const { self: node, ask } = this.#around;
    // After a start the applied state is old for a while. Only a majority can say that a file is not needed any more.
    const answer = await ask({
      kind: 'read-section',
      section: secrets.name,
      request: 'list',
      body: {},
      after: undefined,
    });
    if (answer.kind !== 'section') return;
    const all = answer.value as readonly Secret[];
    for (const secret of all.filter((it) => !this.#files.has(it))) {
      const value = await this.#valueOf(secret);
      if (value !== undefined) this.#files.keep(secret, value);
      this.#offers.delete(secret.id);
    }
    const held = all.filter((secret) => this.#files.has(secret));
    for (const version of this.#files.versions()) {
      const wanted = all.find(({ name }) => name === version.name);
      // A former password is more useful than none.
      const isReplaced = wanted?.id !== version.id && held.some((it) => it === wanted);
      if (wanted === undefined || isReplaced) this.#files.remove(version);
    }
    if (all.every((secret) => secret.nodes.includes(node) === held.includes(secret))) return;
    const body = { node, ids: held.map(({ id }) => id) };
    const what = `the secrets of ${node}`;
    await ask({
      kind: 'change-section',
      section: secrets.name,
      request: 'held',
      body,
      what,
      by: node,
    });
  }

  async #valueOf(secret: Secret): Promise<Buffer | undefined> {
    const { self, state, ask } = this.#around;
    const { name, id } = secret;
    const own = this.#offers.get(id) ?? this.#files.value(secret);
    if (own !== undefined) return own;
    const holders = secret.nodes
      .filter((node) => node !== self && state().member(node)?.presence === 'joined')
      .map((node) => ({ node, rank: Math.random() }))
      .toSorted((a, b) => a.rank - b.rank);
    for (const { node } of holders.slice(0, HOLDERS_ASKED)) {
      const got = await ask({
        kind: 'ask-host',
        node,
        question: { kind: 'secret-value', name, id },
      });
      if (got.kind !== 'host' || got.answer.kind !== 'secret-value') continue;
      const { value, base64 } = got.answer;
      if (typeof value === 'string') return bytesOf(value, base64);
    }
    return undefined;
  }
}

function bytesOf(value: string, base64: true | undefined): Buffer {
  return Buffer.from(value, base64 ? 'base64' : 'utf8');
}
