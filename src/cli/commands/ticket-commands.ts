import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { type ChangeOptions, makeChange } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { previewCommand } from '../changes/preview.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { type TicketView, ticketLines, ticketViews } from '../screen/ticket-lines.ts';

const sentences = {
  granted: 'is granted to this cluster',
  standby: 'is on standby: resources that need it are stopped in order',
  revoked: 'is revoked: resources that need it must not run here',
} as const;

/** `ticket standby`, and the base of `ticket grant` and `ticket revoke`, which also know of other sites. */
export abstract class TicketCommand extends ChangeCommand {
  static override args: ArgInput<{ ticket: string }> = {
    ticket: string({ description: 'ticket, as named in a rule', required: true }),
  };

  protected abstract readonly state: keyof typeof sentences;

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(TicketCommand);
    return await this.set(args.ticket, changeOptions(flags));
  }

  /** Sets the ticket in this cluster alone. */
  protected async set(ticket: string, options: ChangeOptions): Promise<ChangeReport> {
    const { state } = this;
    const set = { ticket, granted: state !== 'revoked', standby: state === 'standby' };
    const write = () =>
      options.dryRun
        ? previewCommand(this.client, { kind: 'ticket', ...set, by: '' })
        : this.client.ticket(ticket, state);
    const result = await makeChange(this.client, write, options);
    return this.report(result, `ticket ${ticket} ${sentences[state]}`);
  }
}

class TicketList extends ClusterCommand {
  static override summary = 'List the tickets and their state.';
  static override examples = ['ticket list'];

  async run(): Promise<{ readonly tickets: readonly TicketView[] }> {
    await this.parse(TicketList);
    const [{ facts, wallMs }, { config }] = await Promise.all([
      this.client.status(),
      this.client.config(),
    ]);
    const tickets = ticketViews(config.rules, facts.tickets ?? []);
    this.log(ticketLines(tickets, wallMs, this.screen).join('\n'));
    return { tickets };
  }
}

class TicketStandby extends TicketCommand {
  static override summary = 'Keep a ticket, but stop the resources that need it.';
  static override examples = ['ticket standby berlin --wait'];
  protected override readonly state = 'standby';
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: TicketList,
  standby: TicketStandby,
};
