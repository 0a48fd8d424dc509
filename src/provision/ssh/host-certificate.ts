import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import ssh2 from 'ssh2';
import { type HostKey, hostKeyOf, type KnownHost, matchesName, wildcard } from './known-hosts.ts';

/** The fields of a host certificate of OpenSSH (PROTOCOL.certkeys). */
interface Certificate {
  /** The plain key that it is about. */
  readonly key: HostKey;
  readonly isForHosts: boolean;
  readonly principals: readonly string[];
  /** Seconds since 1970. */
  readonly validAfter: bigint;
  readonly validBefore: bigint;
  readonly hasCriticalOptions: boolean;
  readonly authority: HostKey;
  readonly signed: Buffer;
  readonly signature: Buffer;
}

/** Host and port, and the name under which known_hosts has it. */
export interface CertifiedHost {
  readonly host: string;
  readonly name: string;
}

/** Whether known_hosts has an authority for hosts of this name. Then their own keys are not listed. */
export function hasAuthority(
  entries: readonly KnownHost[],
  { host, name }: CertifiedHost,
): boolean {
  return authoritiesOf(entries, host, name).length > 0;
}

/**
 * Whether one of these certificates proves the key of a host: signed by an authority that is known for it, valid now, for that
 * host and that key. As ssh(1) judges it, but for the algorithms of signatures that it refuses.
 */
export function isCertified(
  certificates: readonly Buffer[],
  key: HostKey,
  { host, name }: CertifiedHost,
  entries: readonly KnownHost[],
  nowMs: number,
): boolean {
  const authorities = authoritiesOf(entries, host, name);
  const isKnown = (authority: HostKey): boolean =>
    authorities.some(({ type, base64 }) => type === authority.type && base64 === authority.base64);
  const now = BigInt(Math.floor(nowMs / 1000));
  return certificates.some((blob) => {
    const found = readCertificate(blob);
    if (found === undefined || found.key.base64 !== key.base64) return false;
    const { isForHosts, principals, validAfter, validBefore, hasCriticalOptions } = found;
    const isForHost =
      principals.length === 0 || principals.some((pattern) => wildcard(pattern).test(host));
    const isValid = isForHosts && !hasCriticalOptions && validAfter <= now && now < validBefore;
    return isValid && isForHost && isKnown(found.authority) && isSigned(found);
  });
}

/** Certificates as ssh-keyscan(1) prints them with -c. */
export function scannedCertificates(output: string): readonly Buffer[] {
  return output.split('\n').flatMap((line) => {
    const [, type = '', base64 = ''] = line.split(' ');
    return type.endsWith('-cert-v01@openssh.com') ? [Buffer.from(base64, 'base64')] : [];
  });
}

/** With a port other than 22 an authority may stand there for the host with it, or without. */
function authoritiesOf(
  entries: readonly KnownHost[],
  host: string,
  name: string,
): readonly KnownHost[] {
  return entries.filter(
    ({ marker, names }) =>
      marker === 'cert-authority' && (matchesName(names, name) || matchesName(names, host)),
  );
}

/** Undefined: it is no certificate, or damaged. */
function readCertificate(blob: Buffer): Certificate | undefined {
  try {
    const fields = new Fields(blob);
    const type = fields.text().replace(/-cert-v01@openssh\.com$/, '');
    fields.string(); // A number used once.
    const from = fields.at;
    // The parts of the public key: one for Ed25519; exponent and modulus, or curve and point.
    for (let part = type === 'ssh-ed25519' ? 1 : 2; part > 0; part -= 1) fields.string();
    const plain = Buffer.concat([packed(Buffer.from(type)), blob.subarray(from, fields.at)]);
    fields.long(); // Its serial number.
    const isForHosts = fields.int() === 2;
    fields.string(); // Its name.
    const principals = new Fields(fields.string()).texts();
    const validAfter = fields.long();
    const validBefore = fields.long();
    const hasCriticalOptions = fields.string().length > 0;
    fields.string(); // Extensions mean nothing for hosts.
    fields.string(); // Reserved.
    const authority = hostKeyOf(fields.string());
    const signed = blob.subarray(0, fields.at);
    return {
      key: hostKeyOf(plain),
      isForHosts,
      principals,
      validAfter,
      validBefore,
      hasCriticalOptions,
      authority,
      signed,
      signature: fields.string(),
    };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function isSigned({ authority, signed, signature }: Certificate): boolean {
  const parsed = ssh2.utils.parseKey(`${authority.type} ${authority.base64}`);
  if (parsed instanceof Error) return false;
  const key = createPublicKey(parsed.getPublicPEM());
  const fields = new Fields(signature);
  const kind = fields.text();
  const value = fields.string();
  switch (kind) {
    case 'ssh-ed25519':
      return verify(null, signed, key, value);
    case 'rsa-sha2-256':
    case 'rsa-sha2-512':
      return verify(`sha${kind.slice(-3)}`, signed, key, value);
    default:
      return kind === authority.type && isSignedByCurve(key, signed, value);
  }
}

/** Two numbers, each as long as the curve's (RFC 5656, 3.1.2); the hash goes by that length too. */
function isSignedByCurve(key: KeyObject, signed: Buffer, value: Buffer): boolean {
  const curve = key.asymmetricKeyDetails?.namedCurve ?? '';
  const known = { prime256v1: [32, 256], secp384r1: [48, 384], secp521r1: [66, 512] } as const;
  const found = Object.entries(known).find(([name]) => name === curve)?.[1];
  if (found === undefined) return false;
  const [bytes, hash] = found;
  const numbers = new Fields(value);
  const pair = [numbers.string(), numbers.string()].map((number) => {
    const digits = number.subarray(number.findIndex((byte) => byte !== 0));
    return Buffer.concat([Buffer.alloc(Math.max(0, bytes - digits.length)), digits]);
  });
  return verify(`sha${hash}`, signed, { key, dsaEncoding: 'ieee-p1363' }, Buffer.concat(pair));
}

function packed(value: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(value.length);
  return Buffer.concat([length, value]);
}

/** Values one after the other (RFC 4251, 5). Throws a `RangeError` where the data ends too early. */
class Fields {
  readonly #data: Buffer;
  at = 0;

  constructor(data: Buffer) {
    this.#data = data;
  }

  int(): number {
    this.at += 4;
    return this.#data.readUInt32BE(this.at - 4);
  }

  long(): bigint {
    this.at += 8;
    return this.#data.readBigUInt64BE(this.at - 8);
  }

  string(): Buffer {
    const length = this.int();
    this.at += length;
    if (this.at > this.#data.length) throw new RangeError('the data ends within a string');
    return this.#data.subarray(this.at - length, this.at);
  }

  text(): string {
    return this.string().toString('latin1');
  }

  /** All that is left. */
  texts(): readonly string[] {
    const found: string[] = [];
    while (this.at < this.#data.length) found.push(this.text());
    return found;
  }
}
