import { randomBytes } from 'node:crypto';
import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { StatusReport } from '../../../api/requests.ts';
import { didYouMean } from '../../../base/nearest-word.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { confirm } from '../../../cli/confirm.ts';
import { commandFeatures } from '../../../cli/feature-commands.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { readInput } from '../../../cli/input/config-input.ts';
import { UserError } from '../../../cli/user-error.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { hashOf, readSiteToken, siteTokenText } from '../model/trust.ts';
import { otherSites } from '../model.ts';
import { isSilent, type SitesReport } from '../problems.ts';
import { siteLines } from './site-lines.ts';
import {
  MOVE_MS,
  type Move,
  moveText,
  moveTicket,
  sitesOf,
  ticketIn,
  untilTicket,
} from './ticket-waits.ts';

const site = string({ description: 'the other site, as named in sites:', required: true });

function fingerprintOf({ fingerprint }: SitesReport): string {
  if (fingerprint !== undefined) return fingerprint;
  throw new UserError(
    'unavailable',
    'the leader has not made the key of this site yet',
    'try again',
  );
}

class SiteStatus extends ClusterCommand {
  static override summary = 'Show the other sites, and which site has each ticket.';
  static override examples = ['site status'];

  async run(): Promise<
    SitesReport & Pick<StatusReport, 'mirrors'> & { readonly isCurrent: boolean }
  > {
    await this.parse(SiteStatus);
    const status = await this.client.status();
    const { otherSites: known, wallMs, raft, mirrors = [] } = status;
    const report = known ?? (await sitesOf(this.client));
    const outdated =
      'this cluster has no quorum and asks no other site: this is the last known state';
    if (!raft.quorate) this.log(this.paint('warn', `${outdated}\n`));
    const more = await Promise.all(
      commandFeatures.map((it) => it.siteLines?.(status, this.screen) ?? []),
    );
    this.log([...siteLines(report, wallMs, this.screen), ...more.flat()].join('\n'));
    return { ...report, mirrors, isCurrent: raft.quorate };
  }
}

class SiteToken extends ClusterCommand {
  static override summary = 'Create a token with which another cluster joins this site.';
  static override description =
    'It works once, for an hour. On that cluster: `holdfast site join`.';
  static override examples = ['site token oslo'];
  static override args = { site };

  async run(): Promise<{ readonly token: string }> {
    const { args } = await this.parse(SiteToken);
    const fingerprint = fingerprintOf(await sitesOf(this.client));
    const secret = randomBytes(16).toString('hex');
    await this.client.changeSection('sites', 'invite', { ...args, secretHash: hashOf(secret) });
    const token = siteTokenText({ fingerprint, secret });
    this.log(token);
    return { token };
  }
}

class SiteJoin extends ClusterCommand {
  static override summary = 'Connect this cluster with another site or an arbiter.';
  static override description =
    'The two learn the certificate of each other. Neither can change anything in the other one, or read its secrets.';
  static override examples = ['site join paris hfs1.…'];
  static override args = {
    site,
    token: string({
      description: 'output of `site token` or `arbiter token` there; - for standard input',
      required: true,
    }),
  };

  async run(): Promise<{ readonly site: string; readonly fingerprint: string }> {
    const { args } = await this.parse(SiteJoin);
    const token = readSiteToken(args.token === '-' ? readInput('-').text : args.token);
    if (typeof token === 'string') throw new UserError('bad-token', token);
    const report = await sitesOf(this.client);
    const others = otherSites((await this.client.config()).config);
    const other = others.find(({ id }) => id === args.site);
    if (other === undefined) {
      const names = others.map(({ id }) => id);
      const hint = didYouMean(args.site, names) ?? `possible: ${names.join(', ')}`;
      throw new UserError('not-found', `${safeText(args.site)} is no other site in sites:`, hint);
    }
    const { showToken } = await import('../provision.ts');
    const own = { site: report.self, fingerprint: fingerprintOf(report) };
    const failure = await showToken(other, token, own);
    if (failure !== undefined) {
      const message = `cannot join ${other.id}: ${safeText(failure.reason)}`;
      const again = `on ${other.id}: holdfast ${other.arbiter ? 'arbiter' : 'site'} token ${own.site}`;
      const check = `check its addresses in sites:, the firewall, and that ${other.id} made the token`;
      throw failure.isRefused
        ? new UserError('bad-token', message, again)
        : new UserError('unavailable', message, check);
    }
    const joined = { site: other.id, fingerprint: token.fingerprint };
    await this.client.changeSection('sites', 'trust', joined);
    this.log(`${own.site} and ${other.id} are joined`);
    return joined;
  }
}

class SiteRemove extends ClusterCommand {
  static override summary = 'Forget a site that was taken out of sites:.';
  static override examples = ['site remove oslo'];
  static override args = { site };
  static override flags = { yes: yesFlag() };

  async run(): Promise<{ readonly site: string }> {
    const { args, flags } = await this.parse(SiteRemove);
    const what = `confirm that ${safeText(args.site)} is off, or that its configuration no longer has \`tickets:\`; otherwise two sites may run the same resources`;
    await confirm(what, args.site, flags.yes);
    await this.client.changeSection('sites', 'remove', args);
    this.log(`site ${args.site} is removed`);
    return args;
  }
}

class SiteDrill extends ClusterCommand {
  static override summary = 'Move a ticket to another site and back, and report the times.';
  static override description = 'The resources of the ticket are down twice.';
  static override examples = ['site drill shop', 'site drill shop --to oslo --yes'];
  static override args = { ticket: string({ description: 'ticket in tickets:', required: true }) };
  static override flags = {
    to: text({ description: 'the other site (the first fit one)', helpValue: 'SITE' }),
    yes: yesFlag(),
  };

  async run(): Promise<{ readonly moves: readonly Move[] }> {
    const { args, flags } = await this.parse(SiteDrill);
    const report = await sitesOf(this.client);
    const { ticket, holder, sites } = ticketIn(report, args.ticket);
    const fit = sites.filter((it) => it.unfit === undefined && !isSilent(it.site, report));
    const to = flags.to ?? fit.find((it) => it.site !== holder)?.site;
    if (holder === undefined || to === undefined || to === holder) {
      const lack = holder === undefined ? 'no site has it' : 'it needs a second site that is fit';
      throw new UserError('conflict', `no drill of ${ticket}: ${lack}`, 'holdfast site status');
    }
    const what = `the resources of ${ticket} stop on ${holder}, run on ${safeText(to)}, and return`;
    await confirm(what, ticket, flags.yes);
    const there = await moveTicket(this.client, { ticket, to, force: false }, MOVE_MS);
    this.log(moveText(there));
    const isFit = (it: SitesReport['tickets'][number]): boolean =>
      it.sites.some((at) => at.site === holder && at.unfit === undefined);
    const waiting = {
      what: `${to} keeps the ticket: ${holder} has not become fit`,
      waitMs: MOVE_MS,
    };
    await untilTicket(this.client, ticket, isFit, waiting);
    const back = await moveTicket(this.client, { ticket, to: holder, force: false }, MOVE_MS);
    this.log(moveText(back));
    return { moves: [there, back] };
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  status: SiteStatus,
  token: SiteToken,
  join: SiteJoin,
  remove: SiteRemove,
  drill: SiteDrill,
};
