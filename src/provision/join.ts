import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { lostKeyProblem } from '../api/authority-problems.ts';
import type { StatusReport } from '../api/requests.ts';
import { ControlClient } from '../client/control-client.ts';
import { nodeId } from '../model/ids.ts';
import { numberLinks } from '../model/network/member-links.ts';
import { keyKeepers } from '../model/security/authority.ts';
import type { MemberStatus } from '../model/status.ts';
import { utcText } from '../model/text/utc-time.ts';
import { nodeLog, witnessLog } from '../runtime/disk/log-kinds.ts';
import { type JoinReply, type JoinRequest, tokenMarks } from '../runtime/identity/join-messages.ts';
import {
  hasNodeFile,
  loadNodeFile,
  logDirectory,
  storeNodeFile,
} from '../runtime/identity/node-file.ts';
import { JoinError, requestJoin } from '../runtime/net/join-client.ts';
import { createRequest, fingerprint, generationOf } from '../runtime/pki/authority.ts';
import {
  formatJoinToken,
  type JoinAddress,
  type JoinToken,
  joinTokenAdvice,
  parseJoinToken,
} from '../runtime/pki/join-token.ts';
import {
  authorityCertificate,
  issuerCertificate,
  loadCredentials,
  storeCredentials,
} from '../runtime/pki/node-credentials.ts';
import { explained, refuseForeignAddresses } from './local-trouble.ts';
import {
  type JoinOptions,
  type JoinReport,
  LocalError,
  type LocalErrorCode,
  type TokenOptions,
  type TokenReport,
} from './local-types.ts';
import {
  createLog,
  makeDirectories,
  memberAddresses,
  memberAlready,
  refuseLeftovers,
  refuseOtherNode,
} from './node-log.ts';

const REQUEST_MS = 15_000;
/** A token names no more nodes than these: it is to be pasted. */
const SIGNERS_MAX = 3;
/** A member without a free place is asked again after about this time. */
const BUSY_PAUSE_MS = 300;

type Admitted = JoinReply & { readonly kind: 'admitted' };

/** Makes a token with which nodes may join. The secret is in it alone; the cluster keeps its hash. */
export function createJoinToken(options: TokenOptions): Promise<TokenReport> {
  return explained(() => makeToken(options));
}

async function makeToken(options: TokenOptions): Promise<TokenReport> {
  const { directories, socket, lifetimeMs } = options;
  loadNodeFile(directories);
  const authorityPem = authorityCertificate(directories.etc);
  const client = new ControlClient({ socket, by: options.by, timeoutMs: REQUEST_MS });
  const status = await client.status();
  const lost = lostKeyProblem(status);
  if (lost !== undefined) throw new LocalError('unavailable', lost.text, lost.next);
  const addresses = signerAddresses(status);
  const secret = randomBytes(16).toString('hex');
  const { tokenId, secretHash } = tokenMarks(secret, generationOf(authorityPem));
  await client.createToken(tokenId, secretHash, lifetimeMs, options.uses);
  const untilMs = Date.now() + lifetimeMs;
  const token = formatJoinToken({
    authority: fingerprint(authorityPem),
    secret,
    expiresAtMs: untilMs,
    addresses,
  });
  return { token, tokenId, untilMs };
}

/**
 * Where the nodes with the CA key listen: this node first if it is one, then those that are members now. Never a shared witness, which could
 * join as a node with the secret that a newcomer sends.
 */
function signerAddresses({ facts, raft, self, authority }: StatusReport): readonly JoinAddress[] {
  const signers = [...keyKeepers(facts.members, raft.voters), ...(authority?.holders ?? [])];
  const rank = ({ node, presence }: MemberStatus): number =>
    node === self ? 0 : presence === 'joined' ? 1 : 2;
  return facts.members
    .filter(({ node }) => signers.includes(node))
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, SIGNERS_MAX)
    .flatMap(({ addresses }) => addresses.map(({ host, port }) => ({ host, port })));
}

/** Makes this node a member of the token's cluster. Whatever fails leaves this machine as it was. */
export function joinCluster(options: JoinOptions): Promise<JoinReport> {
  return explained(() => join(options));
}

async function join(options: JoinOptions): Promise<JoinReport> {
  const { directories } = options;
  const token = readToken(options.token);
  if (hasNodeFile(directories)) return sameNode(options, token);
  refuseLeftovers(options);
  await refuseForeignAddresses(options.links);
  makeDirectories(directories);
  const node = nodeId(options.node);
  const links = memberAddresses(options.links);
  const { keyPem, requestPem } = await createRequest(node);
  const kind = options.isSharedWitness === true ? { isSharedWitness: true as const } : {};
  const request: JoinRequest = { secret: token.secret, node, links, requestPem, ...kind };
  const admitted = await askMembers(token, request, options.timeoutMs);
  const { authorityPem, certificatePem, cluster, clusterId, number, seeds, secrets } = admitted;
  const { admittedAt = 0, wallMs } = admitted;
  const clock = wallMs === undefined ? {} : { clockAheadMs: Date.now() - wallMs };
  const others = seeds.map(({ addresses }) => addresses);
  const known = { number, admittedAt, links: numberLinks(links, others), seeds, secrets };
  const file = { format: 1, cluster, clusterId, node, ...known } as const;
  const complete = (): void => {
    storeCredentials(directories.etc, { authorityPem, certificatePem, keyPem });
    storeNodeFile(directories, file);
  };
  const log = logDirectory(directories);
  const logKind = options.isSharedWitness ? witnessLog : nodeLog;
  await createLog(log, clusterId, node, undefined, complete, logKind);
  return {
    cluster,
    clusterId,
    node,
    links: options.links,
    admittedBy: admitted.by,
    ...clock,
    changed: true,
  };
}

function readToken(text: string): JoinToken {
  const token = parseJoinToken(text);
  if (typeof token === 'string') {
    throw new LocalError('bad-token', joinTokenAdvice(token), newTokenHint);
  }
  return token;
}

function sameNode(options: JoinOptions, token: JoinToken): JoinReport {
  const { directories } = options;
  const file = loadNodeFile(directories);
  const { authorityPem } = loadCredentials(directories.etc);
  const known = [authorityPem, issuerCertificate(directories.etc)].map(fingerprint);
  if (!known.includes(token.authority)) throw memberAlready(directories, file);
  refuseOtherNode(options, file);
  return {
    cluster: file.cluster ?? file.clusterId,
    clusterId: file.clusterId,
    node: file.node,
    links: file.links,
    admittedBy: '',
    changed: false,
  };
}

const newTokenHint = 'make a new one on a member: holdfast cluster token';

const refusalHints: Readonly<Record<string, string>> = {
  'bad-token': newTokenHint,
  exists: 'choose another name (--node), or on a member: holdfast node remove NAME',
};

/** One address after the other; a refusal is final, unless it is of that member only. Busy members are asked again. */
async function askMembers(
  token: JoinToken,
  request: JoinRequest,
  timeoutMs: number,
): Promise<Admitted> {
  const endsAt = performance.now() + timeoutMs;
  const failures: string[] = [];
  const addresses = [...token.addresses];
  let foreign: JoinError | undefined;
  for (const [at, address] of addresses.entries()) {
    if (performance.now() > endsAt) break;
    if (at >= token.addresses.length) await sleep(BUSY_PAUSE_MS * (0.5 + Math.random()));
    try {
      const reply = (await requestJoin(address, token.authority, request)) as JoinReply;
      if (reply.kind === 'admitted') return reply;
      if (reply.code === 'unavailable' || reply.code === 'no-leader') {
        failures.push(`${address.host} port ${address.port}: ${reply.message}`);
        continue;
      }
      const hint = reply.hint ?? refusalHints[reply.code];
      throw new LocalError(reply.code as LocalErrorCode, reply.message, hint);
    } catch (error) {
      if (!(error instanceof JoinError)) throw error;
      // A member without the key of a later CA looks the same, and the next one may have it.
      if (error.kind === 'wrong-authority') foreign ??= error;
      if (error.kind === 'busy') addresses.push(address);
      failures.push(error.message);
    }
  }
  if (foreign !== undefined) throw new LocalError('bad-token', foreign.message, newTokenHint);
  // The cluster's clock decides where the cluster can be asked; this machine's may be wrong.
  const unasked = `no member could be asked: ${[...new Set(failures)].join('; ')}`;
  if (token.expiresAtMs <= Date.now()) {
    const clock = `by the clock of this host (${utcText(Math.floor(Date.now() / 1000) * 1000)})`;
    throw new LocalError(
      'bad-token',
      `the join token has expired ${clock}, and ${unasked}`,
      newTokenHint,
    );
  }
  throw new LocalError(
    'unavailable',
    unasked,
    'is the agent running there, and is the port (TCP) open?',
  );
}
