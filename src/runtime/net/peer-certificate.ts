import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { NodeId } from '../../model/ids.ts';
import { generationOf, parseAuthorityName } from '../pki/authority.ts';
import { nodeBehind } from '../pki/coordination-credentials.ts';
import { identityOf } from '../pki/node-credentials.ts';
import type { StreamMember, StreamRefusal } from './stream-contract.ts';

export interface CertificateRules {
  readonly clusterUuid: string;
  readonly authorityPem: string;
  readonly self: NodeId;
  readonly members: ReadonlyMap<NodeId, StreamMember>;
  /** SHA-256 of the certificates of removed nodes. */
  readonly removed?: readonly string[] | undefined;
  /** The node that must be at the other end; undefined where any member may. */
  readonly expected: NodeId | undefined;
  /** The coordination process of a member may speak for it. */
  readonly isForCoordination: boolean;
}

/** The node at the other end, or why it is refused. */
export type CertificateVerdict =
  | {
      readonly kind: 'accepted';
      readonly node: NodeId;
      readonly fingerprint: string;
      readonly certificate: X509Certificate;
    }
  | {
      readonly kind: 'refused';
      readonly refusal: StreamRefusal;
      readonly claimed: NodeId | undefined;
    };

/** Judges the other end of a TLS connection whose handshake is done. */
export function judgePeer(socket: TLSSocket, rules: CertificateRules): CertificateVerdict {
  const certificate = socket.getPeerX509Certificate();
  const trouble = socket.authorized ? undefined : errorCode(socket.authorizationError);
  return judgeCertificate(certificate, trouble, rules);
}

/** `trouble`: OpenSSL's code where it did not accept the chain. */
export function judgeCertificate(
  certificate: X509Certificate | undefined,
  trouble: string | undefined,
  rules: CertificateRules,
): CertificateVerdict {
  if (certificate === undefined) return refuse('no-certificate', undefined);
  const ofNode = (rules.isForCoordination ? nodeBehind(certificate) : undefined) ?? certificate;
  const identity = identityOf(ofNode);
  const claimed = identity?.node;
  const member = claimed === undefined ? undefined : rules.members.get(claimed);
  const fingerprint = fingerprintOf(ofNode);
  if (rules.removed?.includes(fingerprint)) return refuse('removed', claimed);
  // The log names this very certificate, so it counts whichever CA has signed it (ADR 145).
  const isPinned = member?.fingerprints?.includes(fingerprint) === true;
  const isSigned =
    trouble === undefined || isOnlyOutOfDate(certificate, trouble, rules.authorityPem);
  if (!isPinned && !isSigned) {
    if (!namesOtherGeneration(certificate, rules)) return refuse('foreign-authority', claimed);
    // A removed node must learn why it is refused. Its name is not proven, so only a known one is reported.
    if (claimed === rules.self) return refuse('own-identity', claimed);
    return refuse(member === undefined ? 'not-a-member' : 'certificate-replaced', member?.node);
  }
  if (identity === undefined) return refuse('no-identity', undefined);
  if (identity.clusterUuid !== rules.clusterUuid) return refuse('other-cluster', claimed);
  if (identity.node === rules.self) return refuse('own-identity', claimed);
  if (member === undefined) return refuse('not-a-member', claimed);
  if (!counts(fingerprint, member)) return refuse('certificate-replaced', claimed);
  if (rules.expected !== undefined && identity.node !== rules.expected) {
    return refuse('wrong-peer', claimed);
  }
  return { kind: 'accepted', node: identity.node, fingerprint, certificate };
}

/** Whether the certificate claims to be from a former or later CA of this cluster. */
function namesOtherGeneration(certificate: X509Certificate, rules: CertificateRules): boolean {
  const issuer = parseAuthorityName(certificate.issuer);
  return (
    issuer?.clusterUuid === rules.clusterUuid &&
    issuer.generation !== generationOf(rules.authorityPem)
  );
}

/** Whether a certificate is (still) one of those that count for a member. */
export function counts(fingerprint: string, member: StreamMember): boolean {
  return member.fingerprints === undefined || member.fingerprints.includes(fingerprint);
}

/** SHA-256 of a certificate, as the replicated state has it. */
export function fingerprintOf(certificate: X509Certificate): string {
  return certificate.fingerprint256.replaceAll(':', '').toLowerCase();
}

function refuse(refusal: StreamRefusal, claimed: NodeId | undefined): CertificateVerdict {
  return { kind: 'refused', refusal, claimed };
}

/**
 * Dates do not count, because the wall clock may be wrong (ADR 65). OpenSSL names only its last objection, and checks dates
 * last: they can hide a wrong signature, so that is verified here.
 */
function isOnlyOutOfDate(
  certificate: X509Certificate,
  code: string,
  authorityPem: string,
): boolean {
  const isDate = code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID';
  return isDate && certificate.verify(new X509Certificate(authorityPem).publicKey);
}

/** Node gives the code itself or an error that has it, depending on the side. */
function errorCode(error: unknown): string {
  if (typeof error === 'string') return error;
  const { code, message } = (error ?? {}) as { code?: string; message?: string };
  return code ?? message ?? 'unknown';
}
