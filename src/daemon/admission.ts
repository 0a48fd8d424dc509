import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { PeerAddress } from '../core/node/node-io.ts';
import type { ClusterSecrets } from '../model/command.ts';
import { isName, type NodeId, nodeId } from '../model/ids.ts';
import { listText } from '../model/reason-text.ts';
import type { AuthorityStatus } from '../model/security/authority.ts';
import { type JoinReply, type JoinRequest, tokenMarks } from '../runtime/identity/join-messages.ts';
import {
  type CertificateAndKey,
  fingerprint,
  generationOf,
  RequestError,
  signRequest,
} from '../runtime/pki/authority.ts';
import { loadAuthority } from '../runtime/pki/node-credentials.ts';
import { CredentialError } from '../runtime/pki/secure-files.ts';
import type { JoinAttempt } from './audit.ts';

/** How long this member waits until the newcomer is in its own applied state. */
const APPLY_MS = 5000;
const NOTHING_ASKED =
  'it disconnected without a request: its token is for another cluster, or it is another program';

export interface AdmissionOptions {
  readonly self: NodeId;
  readonly cluster: () => string;
  readonly clusterId: string;
  /** Directory of this node's keys. */
  readonly credentialDirectory: string;
  /** Where the CA key is. */
  readonly copies: () => Pick<AuthorityStatus, 'holders' | 'unknown'>;
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
  readonly membership: () => {
    readonly peers: readonly PeerAddress[];
    readonly secrets: ClusterSecrets;
  };
  /** Called for each new node, admitted or not. */
  readonly audit: (attempt: JoinAttempt) => void;
}

/** Lets newcomers with a valid token in: checks, signs, makes them known to the cluster. */
export class Admission {
  readonly #options: AdmissionOptions;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  /** Answers a request of which nothing is proven. Every refusal says why, and is in the audit. */
  async answer(request: unknown, host: string): Promise<JoinReply> {
    const reply = await this.#admit(request).catch((error: unknown) => {
      const message = error instanceof Error ? error.message : String(error);
      const isKnown = error instanceof CredentialError || error instanceof RequestError;
      return refuse(isKnown ? 'unavailable' : 'internal', message);
    });
    const outcome =
      reply.kind === 'refused' ? { refusal: reply.message } : { index: reply.admittedAt };
    this.#options.audit({ host, ...wishOf(request), ...outcome });
    return reply;
  }

  async #admit(value: unknown): Promise<JoinReply> {
    if (value === undefined) return refuse('bad-request', NOTHING_ASKED);
    const request = checked(value);
    if (request === undefined) return refuse('bad-request', 'malformed join request');
    const { clusterId, credentialDirectory } = this.#options;
    const node = nodeId(request.node);
    // Steps that can fail come before the token is used up.
    const authority = this.#authority(credentialDirectory);
    const certificatePem = await signRequest({
      authority,
      clusterUuid: clusterId,
      node,
      requestPem: request.requestPem,
    });
    const generation = generationOf(authority.certificatePem);
    const marks = tokenMarks(request.secret, generation);
    const answer = await this.#options.ask({
      kind: 'admit',
      ...marks,
      generation,
      node,
      addresses: request.links,
      fingerprint: fingerprint(certificatePem),
      ...(request.isSharedWitness === true ? { isSharedWitness: true } : {}),
    });
    if (answer.kind === 'error') return refuse(answer.code, answer.message, answer.hint);
    const admittedAt = answer.kind === 'done' ? answer.index : 0;
    return await this.#welcome(node, certificatePem, authority, admittedAt);
  }

  #authority(directory: string): CertificateAndKey {
    try {
      return loadAuthority(directory);
    } catch (error) {
      if (!(error instanceof CredentialError) || error.kind !== 'missing') throw error;
      const { holders, unknown } = this.#options.copies();
      const others = listText([...holders, ...unknown]);
      const remedy =
        holders.length + unknown.length === 0
          ? 'no other node has it either: run "holdfast cluster replace-ca" on a member, and make a new token'
          : `it is on ${others}: start holdfast there, and make a new token`;
      const lack = `node ${this.#options.self} lacks the CA key, which admits new nodes`;
      throw new CredentialError('missing', `${lack}; ${remedy}`);
    }
  }

  async #welcome(
    node: NodeId,
    certificatePem: string,
    authority: CertificateAndKey,
    admittedAt: number,
  ): Promise<JoinReply> {
    const endsAt = performance.now() + APPLY_MS;
    for (;;) {
      const { peers, secrets } = this.#options.membership();
      const own = peers.find((peer) => peer.node === node);
      if (own !== undefined) {
        return {
          kind: 'admitted',
          by: this.#options.self,
          cluster: this.#options.cluster(),
          certificatePem,
          authorityPem: authority.certificatePem,
          clusterId: this.#options.clusterId,
          number: own.number,
          admittedAt,
          seeds: peers,
          secrets,
          wallMs: Date.now(),
        };
      }
      if (performance.now() > endsAt) {
        return refuse(
          'timeout',
          'the cluster admitted the node, but this member has not received that yet: try again',
        );
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}

/** The request of a new node, as far as it can be read: for the audit, so without the secret of the token. */
function wishOf(value: unknown): Pick<JoinAttempt, 'node' | 'what'> {
  const { node, secret } = (value ?? {}) as Partial<Record<keyof JoinRequest, unknown>>;
  return {
    node: typeof node === 'string' && isName(node) ? nodeId(node) : undefined,
    what: typeof secret === 'string' ? `join with token ${tokenMarks(secret).tokenId}` : 'join',
  };
}

function refuse(code: string, message: string, hint?: string): JoinReply {
  return { kind: 'refused', code, message, hint };
}

function checked(value: unknown): JoinRequest | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { secret, node, links, requestPem, isSharedWitness } = value as Partial<JoinRequest>;
  const isSound =
    typeof secret === 'string' &&
    typeof node === 'string' &&
    isName(node) &&
    typeof requestPem === 'string' &&
    Array.isArray(links) &&
    links.length > 0 &&
    links.length <= 8 &&
    links.every(
      (link) =>
        typeof link?.link === 'string' &&
        isName(link.link) &&
        typeof link.host === 'string' &&
        link.host.length < 64 &&
        Number.isInteger(link.port),
    );
  const kind = isSharedWitness === true ? { isSharedWitness } : {};
  return isSound ? { secret, node, links, requestPem, ...kind } : undefined;
}
