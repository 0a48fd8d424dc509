import type { Identity } from '../tree/contract.ts';
import { digestIdentities, digestOf } from '../tree/identities.ts';
import { op } from '../tree/operations.ts';
import { WireReader, WireWriter } from '../tree/wire.ts';
import type { ClientRequest } from './client.ts';
import type { ServiceSettings } from './contract.ts';
import { checkDigest, digestChallenge } from './digest-md5.ts';

/** What a client has proved with a request. */
export interface Proof {
  readonly identities: readonly Identity[];
  /** The record of the answer, if there is one. */
  readonly record?: WireWriter;
}

/** Checks a request of the operations `auth` and `sasl`; undefined if it fails. `nonce` is that of the connection. */
export function proofOf(
  { operation, frame }: ClientRequest,
  nonce: string,
  settings: ServiceSettings,
): Proof | undefined {
  const reader = new WireReader().reset(frame, 8);
  if (operation === op.sasl) {
    const token = reader.data() ?? '';
    return reader.isBroken ? undefined : saslProof(token, nonce, settings);
  }
  reader.int();
  const scheme = reader.text();
  const credential = reader.data() ?? '';
  if (reader.isBroken) return undefined;
  // The address is known without a proof.
  if (scheme === 'ip') return { identities: [] };
  if (scheme !== 'digest') return undefined;
  const { superDigest, agentDigest } = settings;
  const mighty = digestOf(credential) === agentDigest ? agentDigest : superDigest;
  return { identities: digestIdentities(credential, mighty) };
}

/** The client begins with an empty token, and answers the challenge with the next one. */
function saslProof(
  token: string,
  nonce: string,
  { saslUsers }: ServiceSettings,
): Proof | undefined {
  if (saslUsers === undefined) return undefined;
  if (token === '') return { identities: [], record: tokenRecord(digestChallenge(nonce)) };
  const proof = checkDigest(token, nonce, saslUsers);
  if (proof === undefined) return undefined;
  return {
    identities: [{ scheme: 'sasl', id: proof.user }],
    record: tokenRecord(proof.answer),
  };
}

function tokenRecord(token: string): WireWriter {
  const record = new WireWriter(256);
  record.data(token);
  return record;
}
