import {
  type AccessRules,
  accessKey,
  accessProof,
  type Clearance,
  clearanceFor,
  hasAccessName,
  highestClearance,
  includesClearance,
  provable,
} from '../model/access.ts';
import type { Identity } from '../tree/contract.ts';
import { digestOf } from '../tree/identities.ts';
import { op } from '../tree/operations.ts';
import { WireReader, type WireWriter } from '../tree/wire.ts';
import type { ClientRequest } from './client.ts';
import type { ClientNote, ClientOrigin } from './contract.ts';
import { requestPaths } from './request-paths.ts';

/** The length, header, kind and state of an event come before its path. */
const EVENT_PATH_AT = 28;

/** Any password gives an identity of the scheme `digest`, so only these show that the cluster knows the client. */
const bySchemes: ReadonlyMap<string, Clearance> = new Map<string, Clearance>([
  ['sasl', 'writes'],
  ['x509', 'writes'],
  ['super', 'keys'],
]);

/**
 * Decides what one connection may do, before any ACL is asked. Its own server decides that before a request enters the log.
 * So the rules hold for every tree, whatever its ACLs are, and the replicated state does not depend on them.
 */
export class ClientAccess {
  /** What the groups of its user give to a program on this host. */
  ofUser: Clearance = 'reads';
  readonly #origin: ClientOrigin;
  readonly #challenge: string;
  /** By its identities. It outlasts a change of the secret. */
  #proved: Clearance = 'reads';
  #checked: { readonly identities: readonly Identity[]; readonly rules: AccessRules } | undefined;

  constructor(origin: ClientOrigin, challenge: string) {
    this.#origin = origin;
    this.#challenge = challenge;
  }

  /** Why the client may not make this request; undefined: it may. */
  refusalOf(
    frame: Buffer,
    identities: readonly Identity[],
    rules: AccessRules,
  ): ClientNote | undefined {
    const own = this.#clearance(identities, rules);
    if (own === 'keys') return undefined;
    for (const { path, isChanged } of requestPaths(frame)) {
      const needed = clearanceFor(path);
      if (!includesClearance(own, needed)) return needed === 'keys' ? 'own-keys' : 'own-locks';
      if (isChanged && own === 'reads') return this.#isLocal ? 'local-write' : 'remote-write';
    }
    return undefined;
  }

  /** A watch can be older than the rules, or be set above a path that the client may not read. */
  maySee(event: WireWriter, identities: readonly Identity[], rules: AccessRules): boolean {
    const own = this.#clearance(identities, rules);
    if (own === 'keys') return true;
    const path = new WireReader().reset(event.bytes, EVENT_PATH_AT, event.length).text();
    return includesClearance(own, clearanceFor(path));
  }

  /** Whether a request has brought a password across the network in clear text, and the rules forbid that. */
  exposesPassword({ operation, frame }: ClientRequest, rules: AccessRules): boolean {
    if (operation !== op.auth || this.#origin !== 'network' || rules.clearTextPasswords) {
      return false;
    }
    const reader = new WireReader().reset(frame, 12);
    return reader.text() === 'digest' && !hasAccessName(reader.text());
  }

  get #isLocal(): boolean {
    return this.#origin === 'this-host';
  }

  #clearance(identities: readonly Identity[], rules: AccessRules): Clearance {
    if (this.#checked?.identities !== identities || this.#checked.rules !== rules) {
      this.#checked = { identities, rules };
      const found = identities.map((identity) => this.#provedBy(identity, rules));
      this.#proved = highestClearance([this.#proved, ...found]);
    }
    const ofAll = rules.remoteWrites ? 'writes' : 'reads';
    const ofPlace = this.#isLocal && rules.localWrites ? 'locks' : ofAll;
    return highestClearance([this.#proved, this.ofUser, ofPlace]);
  }

  #provedBy({ scheme, id }: Identity, { secret }: AccessRules): Clearance {
    if (scheme !== 'digest' || secret === undefined) return bySchemes.get(scheme) ?? 'reads';
    const proves = (clearance: Clearance): boolean =>
      id === digestOf(accessProof(accessKey(secret, clearance), this.#challenge));
    return provable.find(proves) ?? 'reads';
  }
}
