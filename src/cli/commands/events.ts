import { integer } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { EventsAnswer } from '../../client/control-client.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { inOrderOfTime } from '../../model/event-order.ts';
import { knownEvents } from '../../model/timeline.ts';
import { safeJson } from '../../screen/safe-text.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { linesFlag, switchFlag } from '../flags.ts';
import { followEvents } from '../follow-events.ts';
import { eventLine } from '../render/event-line.ts';

export default class Events extends ClusterCommand {
  static override summary = 'Show what happened in the cluster, oldest first.';
  static override examples: string[] = ['events', 'events --follow', 'events --lines 200 --json'];
  static override flags: FlagInput<{
    follow: boolean;
    lines: number;
    after: number | undefined;
  }> = {
    follow: switchFlag('keep showing new events until interrupted', 'f'),
    lines: linesFlag(40, 10_000),
    after: integer({ description: 'only events after this number', min: 0 }),
  };

  async run(): Promise<Omit<EventsAnswer, 'kind'>> {
    const { flags } = await this.parse(Events);
    const { last } = await this.client.events(Number.MAX_SAFE_INTEGER, 1, 0);
    const after = flags.after ?? Math.max(0, last - flags.lines);
    const answer = await this.client.events(after, 10_000, 0);
    const { events, unreported } = answer;
    this.#show(this.jsonEnabled() ? events : inOrderOfTime(knownEvents(answer)), flags.follow);
    if (flags.follow) {
      const from = events.at(-1)?.number ?? after;
      await followEvents(this.client, from, (news) => this.#show(news, true));
    }
    return { events, last: answer.last, ...(unreported === undefined ? {} : { unreported }) };
  }

  /** With --json and --follow: one object a line, as there is no end to print one result at. */
  #show(events: readonly ClusterEvent[], follow: boolean): void {
    if (!this.jsonEnabled()) for (const event of events) this.log(eventLine(event, this.paint));
    else if (follow) for (const event of events) process.stdout.write(`${safeJson(event)}\n`);
  }
}
