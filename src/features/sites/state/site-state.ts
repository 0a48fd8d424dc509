import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import type { Contact, Electorate, TicketRecord, TicketWish } from '../model/records.ts';
import { withoutSerial } from '../model/ticket-voter.ts';
import {
  BAD_TOKEN,
  INVITATION_MS,
  type Invitation,
  isInvited,
  type SiteIdentity,
  type TrustedSite,
} from '../model/trust.ts';

/** What a cluster keeps about the other sites and the tickets. */
export interface SiteState {
  identity: SiteIdentity | undefined;
  /** A claim needs a majority of each (K6). Empty until all clusters have had the same `sites:` once. */
  electorates: readonly Electorate[];
  readonly trusted: Map<string, TrustedSite>;
  readonly invitations: Map<string, Invitation>;
  readonly contacts: Map<string, Contact>;
  readonly records: Map<string, TicketRecord>;
  readonly wishes: Map<string, TicketWish>;
}

/** An item of the state, and also the command that sets it. */
export type SiteItem =
  | { readonly kind: 'identity'; readonly identity: SiteIdentity }
  | { readonly kind: 'electorates'; readonly electorates: readonly Electorate[] }
  | { readonly kind: 'trust'; readonly trusted: TrustedSite }
  | { readonly kind: 'invitation'; readonly invitation: Invitation }
  | { readonly kind: 'contact'; readonly contact: Contact }
  | { readonly kind: 'records'; readonly records: readonly TicketRecord[] }
  | { readonly kind: 'wish'; readonly wish: TicketWish };

export type SiteCommand =
  | SiteItem
  | { readonly kind: 'invite'; readonly site: string; readonly secretHash: string }
  | { readonly kind: 'admit'; readonly trusted: TrustedSite; readonly secretHash: string }
  | { readonly kind: 'remove'; readonly site: string }
  | { readonly kind: 'wish-over'; readonly ticket: string; readonly atMs: number };

export function emptyState(): SiteState {
  return {
    identity: undefined,
    electorates: [],
    trusted: new Map(),
    invitations: new Map(),
    contacts: new Map(),
    records: new Map(),
    wishes: new Map(),
  };
}

export function applyCommand(state: SiteState, command: SiteCommand, atMs: number): Outcome {
  switch (command.kind) {
    case 'identity':
      if (state.identity !== undefined) return unchanged;
      state.identity = command.identity;
      return applied;
    case 'electorates':
      state.electorates = command.electorates;
      return applied;
    case 'trust':
      return trust(state, command.trusted);
    case 'invitation':
      state.invitations.set(command.invitation.site, command.invitation);
      return applied;
    case 'invite': {
      const { site, secretHash } = command;
      state.invitations.set(site, { site, secretHash, untilMs: atMs + INVITATION_MS });
      return applied;
    }
    case 'admit': {
      const { trusted, secretHash } = command;
      const invitation = state.invitations.get(trusted.site);
      if (!isInvited(invitation, secretHash, atMs)) return refused('bad-token', BAD_TOKEN);
      state.invitations.delete(trusted.site);
      trust(state, trusted);
      return applied;
    }
    case 'remove':
      return remove(state, command.site);
    case 'contact':
      state.contacts.set(command.contact.site, command.contact);
      return applied;
    case 'records':
      for (const record of command.records) state.records.set(record.ticket, record);
      return applied;
    case 'wish':
      state.wishes.set(command.wish.ticket, command.wish);
      return applied;
    case 'wish-over':
      if (state.wishes.get(command.ticket)?.atMs !== command.atMs) return unchanged;
      state.wishes.delete(command.ticket);
      return applied;
  }
}

function trust(state: SiteState, trusted: TrustedSite): Outcome {
  const { site, fingerprint } = trusted;
  const before = state.trusted.get(site);
  if (before?.fingerprint === fingerprint) return unchanged;
  state.trusted.set(site, trusted);
  if (before === undefined) return applied;
  for (const [ticket, record] of state.records)
    state.records.set(ticket, withoutSerial(record, site));
  return applied;
}

function remove(state: SiteState, site: string): Outcome {
  const found = [state.trusted, state.invitations, state.contacts].filter((it) => it.delete(site));
  return found.length > 0 ? applied : unchanged;
}

export function itemsOf(state: SiteState): readonly SiteItem[] {
  const { identity, electorates } = state;
  const each = <T>(map: ReadonlyMap<string, T>, item: (value: T) => SiteItem): SiteItem[] =>
    [...map.values()].map(item);
  return [
    ...(identity === undefined ? [] : [{ kind: 'identity', identity } as const]),
    ...(electorates.length === 0 ? [] : [{ kind: 'electorates', electorates } as const]),
    ...each(state.trusted, (trusted) => ({ kind: 'trust', trusted })),
    ...each(state.invitations, (invitation) => ({ kind: 'invitation', invitation })),
    ...each(state.contacts, (contact) => ({ kind: 'contact', contact })),
    ...each(state.records, (record) => ({ kind: 'records', records: [record] })),
    ...each(state.wishes, (wish) => ({ kind: 'wish', wish })),
  ];
}
