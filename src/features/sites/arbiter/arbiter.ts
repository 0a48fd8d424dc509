import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Instant } from '../../../base/instant.ts';
import { isName } from '../../../model/ids.ts';
import { readSecurely, writeAtomically } from '../../../runtime/pki/secure-files.ts';
import { createIdentity } from '../host/site-identity.ts';
import { SiteRefusal } from '../host/site-wire.ts';
import type { Ballot, BallotAnswer } from '../model/messages.ts';
import { holderOf, type TicketRecord } from '../model/records.ts';
import { TicketVoter, withoutSerial } from '../model/ticket-voter.ts';
import {
  BAD_TOKEN,
  hashOf,
  INVITATION_MS,
  type Invitation,
  isInvited,
  type JoinRequest,
  type SiteIdentity,
  siteTokenText,
  type TrustedSite,
} from '../model/trust.ts';
import { SITES_MAX, TICKETS_MAX } from '../model.ts';

/** All that an arbiter keeps. It knows nothing of the clusters but their names and public certificates. */
interface ArbiterFile {
  readonly format: 1;
  readonly identity: SiteIdentity;
  readonly trusted: readonly TrustedSite[];
  readonly invitations: readonly Invitation[];
  readonly records: readonly TicketRecord[];
}

export interface ArbiterReport {
  readonly sites: readonly { readonly site: string; readonly silentMs: number | undefined }[];
  readonly tickets: readonly {
    readonly ticket: string;
    readonly holder: string | undefined;
    /** The site for which it votes at present. */
    readonly vote: string | undefined;
  }[];
}

/** Also the tickets that were used once. */
const RECORDS_MAX = 10 * TICKETS_MAX;

/** The third vote for the tickets of two clusters. It only answers, and writes its file only when a vote changes. */
export class Arbiter {
  readonly #path: string;
  readonly #now: () => Instant;
  readonly #heardAt = new Map<string, Instant>();
  #voter: TicketVoter;
  #file: ArbiterFile;

  private constructor(path: string, file: ArbiterFile, now: () => Instant) {
    this.#path = path;
    this.#file = file;
    this.#now = now;
    this.#voter = new TicketVoter(now());
  }

  static async open(directory: string, now: () => Instant): Promise<Arbiter> {
    const path = join(directory, 'arbiter.json');
    if (existsSync(path)) return new Arbiter(path, readFile(path), now);
    const identity = await createIdentity();
    const file = { format: 1, identity, trusted: [], invitations: [], records: [] } as const;
    const arbiter = new Arbiter(path, file, now);
    arbiter.#write({});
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
    if (!isInvited(invitation, hashOf(secret), Date.now())) throw new SiteRefusal(BAD_TOKEN);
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
    const records = new Map(this.#file.records.map((record) => [record.ticket, record]));
    let isChanged = false;
    const tickets = ballot.tickets.flatMap((asked) => {
      const known = records.get(asked.ticket);
      if (known === undefined && records.size >= RECORDS_MAX) return [];
      const { write, answer } = this.#voter.judge(known, from, asked, undefined, now);
      if (write !== undefined) records.set(asked.ticket, write);
      isChanged ||= write !== undefined;
      return [answer];
    });
    try {
      if (isChanged) this.#write({ records: [...records.values()] });
    } catch (error) {
      this.#voter = new TicketVoter(now); // Its memory is ahead of the file.
      throw error;
    }
    return { tickets };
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
        vote: this.#voter.boundTo(record, now) || undefined,
      })),
    };
  }

  #write(change: Partial<ArbiterFile>): void {
    const file = { ...this.#file, ...change };
    writeAtomically(this.#path, `${JSON.stringify(file)}\n`, 0o600);
    this.#file = file;
  }
}

function readFile(path: string): ArbiterFile {
  const text = readSecurely(path, 'secret');
  try {
    const file = JSON.parse(text) as ArbiterFile;
    if (file.format === 1 && Array.isArray(file.records)) return file;
  } catch {
    // The same message.
  }
  throw new Error(
    `${path} is damaged or from a newer version: delete it, and join the sites again`,
  );
}
