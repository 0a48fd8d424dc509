import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import { type ChangeOptions, type Done, makeChange } from '../../../cli/changes/change.ts';
import { type ChangeReport, changeOptions } from '../../../cli/changes/change-command.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { TicketCommand } from '../../../cli/commands/ticket-commands.ts';
import { confirmOff } from '../../../cli/confirm.ts';
import { durationFlag, switchFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { spanText } from '../../../model/text/duration.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { WISH_MS } from '../model/records.ts';
import { keepOffText, type SharedTicket } from '../problems.ts';
import { dataText } from './site-lines.ts';
import {
  MOVE_MS,
  type Move,
  moveText,
  moveTicket,
  sitesOf,
  ticketIn,
  untilTicket,
} from './ticket-waits.ts';

class TicketGrant extends TicketCommand {
  static override summary = 'Grant a ticket: resources that need it may run here.';
  static override description =
    'For a ticket in tickets: the other sites must agree. After a disaster, --is-off confirms that a site is off: if it is ' +
    'still running, both sites run the resources. --yes is not enough: type its name, or use --typed.';
  static override examples = ['ticket grant berlin --wait', 'ticket grant shop --is-off paris'];
  static override flags = {
    'is-off': text({
      description: 'this site is certainly off',
      helpValue: 'SITE',
      multiple: true,
      multipleNonGreedy: true,
    }),
    typed: text({ description: 'repeat the name of that site, for use without a terminal' }),
  };
  protected override readonly state = 'granted';

  override async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(TicketGrant);
    const { 'is-off': off = [], typed } = flags;
    const options = changeOptions(flags);
    const { otherSites: report, wallMs } = await this.client.status();
    const shared = report?.tickets.find(({ ticket }) => ticket === args.ticket);
    if (shared === undefined && off.length > 0) {
      const message = `--is-off is for tickets in tickets:, and ${safeText(args.ticket)} is none`;
      throw new UserError('bad-request', message, 'holdfast site status');
    }
    // With the ticket here already, the command only ends a standby.
    if (
      report === undefined ||
      shared === undefined ||
      options.dryRun ||
      shared.phase === 'holding'
    ) {
      return await this.set(args.ticket, options);
    }
    const contacts = report.others
      .filter(({ site }) => off.includes(site))
      .flatMap(({ sinceMs, state }) => (state === 'silent' && sinceMs ? [wallMs - sinceMs] : []));
    const question = [
      `confirm that ${safeText(off.join(' and '))} is off: if it is still running, both sites run the resources of ${shared.ticket} (split brain)`,
      ...contacts.slice(0, 1).map((ms) => `the last contact was ${spanText(ms)} ago`),
      `what was not copied to ${report.self} is lost (${safeText(dataText(shared, report.self))})`,
    ].join('; ');
    if (off.length > 0) await this.#confirm(shared, report.self, { off, typed, question });
    return await this.#ask(shared, off, options);
  }

  async #confirm(
    { ticket, isReturnSafe }: SharedTicket,
    self: string,
    asked: {
      readonly off: readonly string[];
      readonly typed: string | undefined;
      readonly question: string;
    },
  ): Promise<void> {
    const { off, typed, question } = asked;
    if (isReturnSafe !== true) this.logToStderr(`warning: ${safeText(keepOffText(off, self))}`);
    await confirmOff(off.join(), typed, question, 'site');
    if (isReturnSafe !== true || ticketIn(await sitesOf(this.client), ticket).isReturnSafe) return;
    const message = 'this site has lost its majority meanwhile: nothing was changed';
    throw new UserError('conflict', message, 'run the command again');
  }

  async #ask(
    { ticket }: SharedTicket,
    off: readonly string[],
    options: ChangeOptions,
  ): Promise<ChangeReport> {
    const write = async (): Promise<Done> => {
      const done = await (off.length === 0
        ? this.client.changeSection('sites', 'grant', { ticket })
        : this.client.changeSection('sites', 'seize', { ticket, off }));
      const what = `the other sites have not voted for this one`;
      const isGranted = (it: SharedTicket): boolean => it.phase === 'holding' && it.isGranted;
      await untilTicket(this.client, ticket, isGranted, { what, waitMs: WISH_MS });
      return done;
    };
    const result = await makeChange(this.client, write, options);
    return this.report(result, `ticket ${ticket} is granted to this cluster`);
  }
}

class TicketRevoke extends TicketCommand {
  static override summary = 'Revoke a ticket: resources that need it stop, or as the rule says.';
  static override description =
    'The resources of a ticket in tickets: stop in order, and no site takes it until the next `ticket grant`.';
  static override examples = ['ticket revoke berlin --wait'];
  protected override readonly state = 'revoked';

  override async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(TicketRevoke);
    const { ticket } = args;
    const options = changeOptions(flags);
    const { otherSites: report } = await this.client.status();
    const shared = report?.tickets.find((item) => item.ticket === ticket);
    if (shared === undefined || options.dryRun) return await this.set(ticket, options);
    const write = async (): Promise<Done> => {
      const done = await this.client.changeSection('sites', 'revoke', { ticket });
      const waiting = { what: 'the resources have not stopped', waitMs: options.waitMs ?? MOVE_MS };
      await untilTicket(this.client, ticket, (it) => !it.phase && !it.isGranted, waiting);
      return { ...done, changed: shared.isGranted };
    };
    const result = await makeChange(this.client, write, options);
    return this.report(result, `ticket ${ticket} is revoked: its resources do not run here`);
  }
}

class TicketMove extends ClusterCommand {
  static override summary = 'Move a ticket: its resources stop, and start on another site.';
  static override description =
    'It works on any cluster of the sites, and waits until the resources run there.';
  static override examples = ['ticket move shop oslo'];
  static override args = {
    ticket: string({ description: 'ticket in tickets:', required: true }),
    site: string({ description: 'the cluster that gets it', required: true }),
  };
  static override flags = {
    force: switchFlag('also to a site that is not fit'),
    timeout: durationFlag('timeout', 'longest wait for the stop, and for the start (5min)'),
  };

  async run(): Promise<Move> {
    const { args, flags } = await this.parse(TicketMove);
    const asked = { ticket: args.ticket, to: args.site, force: flags.force };
    const move = await moveTicket(this.client, asked, flags.timeout ?? MOVE_MS);
    this.log(moveText(move));
    return move;
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  grant: TicketGrant,
  revoke: TicketRevoke,
  move: TicketMove,
};
