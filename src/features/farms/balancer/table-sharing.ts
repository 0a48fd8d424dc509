import { existsSync, mkdirSync } from 'node:fs';
import { listText } from '../../../model/reason-text.ts';
import { createSelfSigned } from '../../../runtime/pki/authority.ts';
import { readSecurely, writeSecurely } from '../../../runtime/pki/secure-files.ts';
import {
  PEERS_COMMAND,
  type TablePeers,
  trustedCertificates,
  unreachedPeers,
} from '../core/shared-table.ts';
import { NOT_SHARED } from '../model/farm-status.ts';
import { type FarmConfig, type FarmPlace, stickyPortOf } from '../model.ts';
import { askBalancer } from './balancer-socket.ts';

const ASK_EVERY_LOOKS = 5;
/** After a reload or a restart of a peer, HAProxy connects again within five seconds. */
const PATIENT_ANSWERS = 3;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n/;

/**
 * The keys with which the balancer of a farm shares its table, and whether that works. HAProxy talks to clients, so it gets a key
 * that is good for nothing else. Its certificate reaches the other balancers through the log.
 */
export class TableSharing {
  readonly #place: FarmPlace;
  #certificate: string | undefined;
  #trusted: string | undefined;
  #failure: string | undefined;
  #looks = 0;
  /** By node: the answers in a row in which it was not reached. */
  #misses: ReadonlyMap<string, number> = new Map();

  constructor(place: FarmPlace) {
    this.#place = place;
  }

  get certificate(): string | undefined {
    return this.#certificate;
  }

  /** Before the first `prepare`, a report would withdraw the certificate that the log has. */
  get isPrepared(): boolean {
    return this.#certificate !== undefined || this.#failure !== undefined;
  }

  /** Writes the files that HAProxy's file names. False: the balancer has no key, and must work without the others. */
  async prepare({ name }: FarmConfig, peers: TablePeers): Promise<boolean> {
    try {
      this.#certificate ??= await this.#ownCertificate(`${name} on ${peers.own.node}`);
      const trusted = this.#certificate + trustedCertificates(peers);
      if (trusted !== this.#trusted) writeSecurely(this.#place.tableTrust, trusted, 0o600);
      this.#trusted = trusted;
      this.#failure = undefined;
    } catch (error) {
      this.#failure = error instanceof Error ? error.message : String(error);
    }
    return this.#trusted !== undefined;
  }

  /** To be called every second. */
  trouble(farm: FarmConfig, peers: TablePeers): readonly string[] {
    this.#looks += 1;
    if (this.#looks % ASK_EVERY_LOOKS === 0) void this.#ask(peers);
    if (this.#failure !== undefined) return [`its clients cannot be shared: ${this.#failure}`];
    const missed = peers.others
      .filter(({ node, runs }) => runs && (this.#misses.get(node) ?? 0) >= PATIENT_ANSWERS)
      .map(({ node }) => node);
    if (missed.length === 0) return [];
    return [`${NOT_SHARED} ${listText(missed)}: no connection to TCP port ${stickyPortOf(farm)}`];
  }

  async #ask(peers: TablePeers): Promise<void> {
    const answer = await askBalancer(this.#place.admin, [PEERS_COMMAND]);
    const nodes = answer === undefined ? [] : unreachedPeers(answer, peers);
    this.#misses = new Map(nodes.map((node) => [node, (this.#misses.get(node) ?? 0) + 1]));
  }

  async #ownCertificate(name: string): Promise<string> {
    const { directory, tableKey } = this.#place;
    const stored = existsSync(tableKey) ? CERTIFICATE.exec(readSecurely(tableKey, 'secret')) : null;
    if (stored !== null) return stored[0];
    const { certificatePem, keyPem } = await createSelfSigned(name);
    const certificate = `${certificatePem.trimEnd()}\n`;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeSecurely(tableKey, certificate + keyPem, 0o600);
    return certificate;
  }
}
