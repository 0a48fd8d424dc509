import { AUTHORITY_LEVEL } from '../model/levels.ts';
import { listText } from '../model/reason-text.ts';
import { keyKeepers } from '../model/security/authority.ts';
import { apiError, type ErrorResponse } from './api-error.ts';
import { awayAdvice } from './away-advice.ts';
import { belowLevel } from './below-level.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** The asked node is the only member and has no CA key: a new CA concerns no other node, and nothing else helps. */
export function isAloneWithoutKey({ facts, self, authority }: StatusReport): boolean {
  const isAlone = facts.members.length === 1 && facts.members[0]?.node === self;
  return isAlone && authority?.holders.length === 0;
}

/** Why the cluster cannot get a new CA now. */
export function replacementObstacle(status: StatusReport): ErrorResponse | undefined {
  const { raft, facts } = status;
  if (!raft.quorate) {
    return apiError('no-quorum', 'no quorum: the CA was not replaced', 'holdfast status');
  }
  const unpinned = facts.members.find(({ fingerprint }) => fingerprint === undefined)?.node;
  if (unpinned !== undefined) {
    const text = `the cluster knows the certificate of ${unpinned} only by the present CA: remove that node first, and add it again afterwards`;
    return apiError('unsafe', text);
  }
  return levelObstacle(status);
}

function levelObstacle(status: StatusReport): ErrorResponse | undefined {
  if (isAloneWithoutKey(status)) return undefined;
  return belowLevel('a new CA', AUTHORITY_LEVEL, status.facts.level ?? 1);
}

function replacement(status: StatusReport): string {
  return levelObstacle(status) === undefined
    ? 'holdfast cluster replace-ca'
    : 'holdfast cluster upgrade --finish, then holdfast cluster replace-ca';
}

/** Undefined: a node has the CA key, or may have it. */
export function lostKeyProblem(status: StatusReport): StatusProblem | undefined {
  if (status.authority === undefined) return undefined;
  const { holders, unknown, lacksCopies } = status.authority;
  const isLost = lacksCopies && holders.length + unknown.length === 0;
  if (!isLost && !isAloneWithoutKey(status)) return undefined;
  const text = `no node has a usable key of the CA, so no new node can join${causes(status)}`;
  return problem('warning', 'ca-key', undefined, text, replacement(status));
}

/** The CA key is lost or exposed, or the loss of one disk would lose it. */
export function authorityProblems(status: StatusReport): readonly StatusProblem[] {
  const found = lostKeyProblem(status) ?? exposedKeyProblem(status) ?? singleKeyProblem(status);
  return found === undefined ? [] : [found];
}

function exposedKeyProblem(status: StatusReport): StatusProblem | undefined {
  const exposed = status.authority?.troubles.find(({ isExposed }) => isExposed);
  if (exposed === undefined) return undefined;
  const text = `the key of the CA is exposed on ${exposed.node}: ${exposed.text}`;
  return problem('warning', 'ca-key', exposed.node, text, replacement(status));
}

function singleKeyProblem(status: StatusReport): StatusProblem | undefined {
  const { authority, facts, raft, peers } = status;
  if (authority?.lacksCopies !== true) return undefined;
  const { holders, unknown, troubles } = authority;
  const has = holders.length > 0 ? `${listText(holders)} has` : `${listText(unknown)} may have`;
  const text = `only ${has} the key of the CA, which admits new nodes`;
  const warning = (why: string, next: string): StatusProblem =>
    problem('warning', 'ca-key', undefined, text + why, next);
  if (troubles[0] !== undefined) {
    return warning(causes(status), `on ${troubles[0].node}: journalctl -u holdfast -e`);
  }
  const concerned = [...holders, ...keyKeepers(facts.members, raft.voters)];
  const away = peers.find(({ node, heard }) => concerned.includes(node) && !heard)?.node;
  if (away !== undefined) {
    return warning(`; it is copied when ${away} is back`, awayAdvice(status, away));
  }
  const older = facts.members.find(
    ({ node, level = 1 }) => concerned.includes(node) && level < AUTHORITY_LEVEL,
  );
  if (older === undefined) return warning('', 'holdfast link status');
  const why = `; it is copied when ${older.node} is upgraded`;
  // Each rolling upgrade passes through this state.
  return { ...warning(why, 'holdfast cluster upgrade --package FILE'), severity: 'note' };
}

function causes({ authority }: StatusReport): string {
  return (authority?.troubles ?? []).map(({ node, text }) => `; ${node}: ${text}`).join('');
}
