import { ArgumentFault } from '../../model/arguments/argument.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { isName } from '../../model/ids.ts';
import { SITES_LEVEL } from '../../model/levels.ts';
import type { Section } from '../../sections/section.ts';
import { type SectionWrite, writeRequest } from '../../sections/section-request.ts';
import { isFingerprint } from './model/trust.ts';
import { otherSites, SITES_MAX } from './model.ts';
import { automaticTicket, earlyRelease } from './state/run-checks.ts';
import {
  applyCommand,
  emptyState,
  itemsOf,
  type SiteCommand,
  type SiteItem,
  type SiteState,
} from './state/site-state.ts';
import { refusal, unknownName, wishWrite } from './state/wishes.ts';

const site = { nameOf: 'site' } as const;
const ticket = { nameOf: 'ticket' } as const;
const hash = { read: readHash, means: 'SHA-256, hexadecimal' } as const;
const plainWish = { off: [], isForced: false } as const;

/** The other sites, and the votes and claims of this cluster for tickets. It has the key of the site, so it is in no backup. */
export const sites: Section<SiteState, SiteCommand, SiteItem> = {
  name: 'sites',
  level: SITES_LEVEL,
  timeKeys: ['untilMs', 'gaveUpMs'],
  requests: {
    invite: writeRequest({
      role: 'admin',
      args: { site, secretHash: hash },
      means: 'lets that site join once, within an hour',
      text: (args) => `create a token for site ${args.site}`,
      write: (_state, args, { config }) => forSite(config, args.site, { kind: 'invite', ...args }),
    }),
    admit: writeRequest({
      role: 'admin',
      args: { site, fingerprint: hash, secretHash: hash },
      means: 'sent by the agent to which that site has shown its token',
      text: (args) => `admit site ${args.site}`,
      write: (_state, { secretHash, ...trusted }, { config }) =>
        forSite(config, trusted.site, { kind: 'admit', trusted, secretHash }),
    }),
    trust: writeRequest({
      role: 'admin',
      args: { site, fingerprint: hash },
      means: 'accepts this certificate for that site',
      text: (args) => `join site ${args.site}`,
      write: (_state, trusted, { config }) =>
        forSite(config, trusted.site, { kind: 'trust', trusted }),
    }),
    remove: writeRequest({
      role: 'admin',
      args: { site },
      means: 'forgets the certificate of that site, and confirms that it takes no ticket any more',
      text: (args) => `remove site ${args.site}`,
      write(state, args, { config }) {
        if (config.sites?.some(({ id }) => id === args.site) === true) {
          const hint = 'delete it there first, on all sites: holdfast config edit';
          return refusal('conflict', `${args.site} is still in sites:`, hint);
        }
        if (state.trusted.has(args.site)) {
          return { kind: 'append', command: { kind: 'remove', site: args.site } };
        }
        return unknownName('joined site', args.site, [...state.trusted.keys()]);
      },
    }),
    grant: writeRequest({
      role: 'operate',
      args: { ticket },
      means: 'asks the other sites for a ticket that none of them has',
      text: (args) => `grant ticket ${args.ticket}`,
      write: (state, args, { config, by, wallMs: atMs }) =>
        wishWrite(state, config, { ...plainWish, ...args, action: 'grant', by, atMs }),
    }),
    seize: writeRequest({
      role: 'admin',
      args: { ticket, off: { listOf: readSite, max: SITES_MAX } },
      means:
        'takes a ticket without the sites in `off`. If one is not off, two sites run its resources',
      text: (args) => `grant ticket ${args.ticket}, and confirm that ${args.off.join(', ')} is off`,
      write: (state, args, { config, by, wallMs: atMs }) =>
        wishWrite(state, config, { ...plainWish, ...args, action: 'grant', by, atMs }),
    }),
    move: writeRequest({
      role: 'operate',
      args: { ticket, to: site, isForced: { type: 'flag', key: 'force', default: false } },
      means: 'asks the holder to stop the resources, and to pass the ticket on',
      text: (args) => `move ticket ${args.ticket} to ${args.to}`,
      write: (state, args, { config, by, wallMs: atMs }) =>
        wishWrite(state, config, { ...plainWish, ...args, action: 'move', by, atMs }),
    }),
    revoke: writeRequest({
      role: 'operate',
      args: { ticket },
      means: 'stops the resources; no site takes the ticket until the next `grant`',
      text: (args) => `revoke ticket ${args.ticket}`,
      write: (state, args, { config, by, wallMs: atMs }) =>
        wishWrite(state, config, { ...plainWish, ...args, action: 'revoke', by, atMs }),
    }),
  },

  empty: emptyState,
  apply: (state, command, entry) =>
    earlyRelease(state, command, entry) ?? applyCommand(state, command, entry.atMs),
  needsLease: automaticTicket,
  save: itemsOf,
  load(state, items): void {
    for (const item of items) applyCommand(state, item, 0);
  },
};

function forSite(
  config: ClusterConfig,
  name: string,
  command: SiteCommand,
): SectionWrite<SiteCommand> {
  const others = otherSites(config).map(({ id }) => id);
  if (others.includes(name)) return { kind: 'append', command };
  return unknownName('other entry in sites: for', name, others);
}

function readHash(value: unknown, key: string): string {
  if (isFingerprint(value)) return value;
  throw new ArgumentFault(`${key} must be 64 hexadecimal digits`);
}

function readSite(value: unknown, key: string): string {
  if (typeof value === 'string' && isName(value)) return value;
  throw new ArgumentFault(`${key} must have names of sites`);
}
