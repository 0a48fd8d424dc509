import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Instant } from '../../../base/instant.ts';
import { isName } from '../../../model/ids.ts';
import { journal } from '../../../runtime/journal.ts';
import { CredentialError, readSecurely, writeSecurely } from '../../../runtime/pki/secure-files.ts';
import { createIdentity } from '../host/site-identity.ts';
import { reasonOf, SiteRefusal } from '../host/site-wire.ts';
import type { Ballot, BallotAnswer } from '../model/messages.ts';
import { holderOf } from '../model/records.ts';
import { withoutSerial } from '../model/ticket-voter.ts';
import {
  BAD_TOKEN,
  hashOf,
  INVITATION_MS,
  isInvited,
  type JoinRequest,
  type SiteIdentity,
  siteTokenText,
} from '../model/trust.ts';
import { SITES_MAX } from '../model.ts';
import {
  ARBITER_FILES,
  type ArbiterDisk,
  type ArbiterState,
  readState,
  writeState,
} from './arbiter-file.ts';
import { ArbiterVotes } from './arbiter-votes.ts';

export interface ArbiterReport {
  readonly sites: readonly { readonly site: string; readonly silentMs: number | undefined }[];
  readonly tickets: readonly {
    readonly ticket: string;
    readonly holder: string | undefined;
    /** The site for which it votes at present. */
    readonly vote: string | undefined;
  }[];
  /** What was wrong with its files at the start; absent in older versions. */
  readonly warnings?: readonly string[] | undefined;
}

/** The third vote for the tickets of two clusters. It only answers, and writes its files only when a vote changes. */
export class Arbiter {
  /** What was wrong with its files at the start. */
  readonly warnings: string[] = [];
  readonly #disk: ArbiterDisk;
  readonly #now: () => Instant;
  readonly #heardAt = new Map<string, Instant>();
  readonly #votes: ArbiterVotes;
  #file: ArbiterState;

  private constructor(disk: ArbiterDisk, file: ArbiterState, now: () => Instant) {
    this.#disk = disk;
    this.#file = file;
    this.#now = now;
    this.#votes = new ArbiterVotes(now());
  }

  /** Throws if it has files, and none is intact. */
  static async open(directory: string, now: () => Instant): Promise<Arbiter> {
    const disk = diskIn(directory);
    const { state, faults, isUneven } = readState(disk);
    const found = `in ${directory}, ${faults.join(', and ')}`;
    if (state === undefined && faults.length > 0) {
      const fix = 'restore one of them from a backup; or delete both, and join the sites again';
      throw new Error(`${found}: ${fix}`);
    }
    if (state === undefined) {
      const empty = { identity: await createIdentity(), trusted: [], invitations: [], records: [] };
      writeState(disk, empty);
      const text = `${directory} had no ${ARBITER_FILES.join(' and no ')}: this is a new arbiter, which each site must join`;
      journal('info', `arbiter: ${text}`);
      return new Arbiter(disk, empty, now);
    }
    const arbiter = new Arbiter(disk, state, now);
    if (faults.length > 0) arbiter.warnings.push(`${found}; the other file had the whole state`);
    try {
      if (isUneven) writeState(disk, state);
    } catch (error) {
      // It can still renew its votes, which needs no write.
      arbiter.warnings.push(`cannot write to ${directory}: ${reasonOf(error)}`);
    }
    for (const warning of arbiter.warnings) journal('warning', `arbiter: ${warning}`);
    return arbiter;
  }

  get identity(): SiteIdentity {
    return this.#file.identity;
  }

  siteOf(fingerprint: string): string | undefined {
    return this.#file.trusted.find((item) => item.fingerprint === fingerprint)?.site;
  }

  /** Returns the token with which that site joins. */
  invite(site: string): string {
    if (!isName(site)) throw new SiteRefusal('this cannot be the name of a site');
    const others = this.#file.trusted.filter((item) => item.site !== site);
    if (others.length >= SITES_MAX) throw new SiteRefusal(`${SITES_MAX} sites have joined already`);
    const secret = randomBytes(16).toString('hex');
    const invitation = { site, secretHash: hashOf(secret), untilMs: Date.now() + INVITATION_MS };
    const open = this.#file.invitations.filter((it) => it.site !== site && it.untilMs > Date.now());
    this.#write({ invitations: [...open, invitation] });
    return siteTokenText({ fingerprint: this.identity.fingerprint, secret });
  }

  admit({ site, fingerprint, secret }: JoinRequest): void {
    const { invitations, trusted, records } = this.#file;
    const invitation = invitations.find((item) => item.site === site);
    // An end beyond the lifetime was computed while the clock of this host was ahead.
    const isPlausible = (invitation?.untilMs ?? 0) < Date.now() + 2 * INVITATION_MS;
    if (!isPlausible || !isInvited(invitation, hashOf(secret), Date.now()))
      throw new SiteRefusal(BAD_TOKEN);
    const isNew = this.siteOf(fingerprint) !== site;
    this.#write({
      invitations: invitations.filter((item) => item !== invitation),
      trusted: [...trusted.filter((item) => item.site !== site), { site, fingerprint }],
      records: isNew ? records.map((record) => withoutSerial(record, site)) : records,
    });
  }

  remove(site: string): void {
    const trusted = this.#file.trusted.filter((item) => item.site !== site);
    if (trusted.length === this.#file.trusted.length)
      throw new SiteRefusal('no such site has joined');
    this.#write({ trusted });
  }

  /** Throws if a vote cannot be written. */
  vote(from: string, ballot: Ballot): BallotAnswer {
    const now = this.#now();
    this.#heardAt.set(from, now);
    const write = (records: ArbiterState['records']): void => this.#write({ records });
    return this.#votes.answer(this.#file.records, from, ballot, now, write);
  }

  report(): ArbiterReport {
    const now = this.#now();
    return {
      sites: this.#file.trusted.map(({ site }) => {
        const at = this.#heardAt.get(site);
        return { site, silentMs: at === undefined ? undefined : Math.round(now - at) };
      }),
      tickets: this.#file.records.map((record) => ({
        ticket: record.ticket,
        holder: holderOf(record.last),
        vote: this.#votes.boundTo(record, now) || undefined,
      })),
      warnings: this.warnings,
    };
  }

  #write(change: Partial<ArbiterState>): void {
    const file = { ...this.#file, ...change };
    writeState(this.#disk, file);
    this.#file = file;
  }
}

function diskIn(directory: string): ArbiterDisk {
  return {
    read(name) {
      try {
        return readSecurely(join(directory, name), 'secret');
      } catch (error) {
        if (error instanceof CredentialError && error.kind === 'missing') return undefined;
        throw error;
      }
    },
    write: (name, text) => writeSecurely(join(directory, name), text, 0o600),
  };
}
