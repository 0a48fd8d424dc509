import { integer, string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { partsOf } from '../../api/view/resource-view.ts';
import type { EventsAnswer } from '../../client/control-client.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { inOrderOfTime } from '../../model/event-order.ts';
import { eventText } from '../../model/event-text.ts';
import { primitiveOf } from '../../model/ids.ts';
import { namesOneOf } from '../../model/text/names-in-text.ts';
import { safeJson } from '../../screen/safe-text.ts';
import { knownEvents } from '../../timeline/timeline.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { linesFlag, switchFlag } from '../flags.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { sinceFlag } from '../moment-flag.ts';
import { eventLine } from '../screen/event-line.ts';
import { followEvents } from '../waiting/follow-events.ts';

/** More than the cluster keeps. */
const EVENTS_MAX = 10_000;

export default class Events extends ClusterCommand {
  static override summary = 'Show what happened in the cluster, oldest first.';
  static override examples: string[] = [
    'events',
    'events --follow',
    'events --since=2h --resource=web',
    'events --lines 200 --json',
  ];
  static override flags: FlagInput<{
    follow: boolean;
    lines: number;
    after: number | undefined;
    since: number | undefined;
    resource: string | undefined;
  }> = {
    follow: switchFlag('keep showing new events until interrupted', 'f'),
    lines: linesFlag(40, EVENTS_MAX, ', without --since and --after'),
    after: integer({ description: 'only events after this number', min: 0 }),
    since: sinceFlag('start at this time: 2h (ago), or 2026-11-20T14:00:00Z'),
    resource: string({ description: 'only events about this resource, group or clone' }),
  };

  async run(): Promise<Omit<EventsAnswer, 'kind'>> {
    const { flags } = await this.parse(Events);
    const { since, resource, lines, follow } = flags;
    const { last } = await this.client.events(Number.MAX_SAFE_INTEGER, 1, 0);
    const isFiltered = since !== undefined || resource !== undefined;
    const after = flags.after ?? (isFiltered ? 0 : Math.max(0, last - lines));
    const answer = await this.client.events(after, EVENTS_MAX, 0);
    const isAbout = resource === undefined ? () => true : await this.#about(resource, answer);
    const wanted = (all: readonly ClusterEvent[]): readonly ClusterEvent[] =>
      all.filter((event) => event.atMs >= (since ?? 0) && isAbout(event));
    const isOpen = since === undefined && flags.after === undefined;
    const events = wanted(answer.events).slice(isOpen && isFiltered ? -lines : 0);
    const unreported = answer.unreported && wanted(answer.unreported);
    const shown = this.jsonEnabled() ? events : inOrderOfTime(knownEvents({ events, unreported }));
    this.#show(shown, follow);
    const [oldest] = answer.events;
    if (
      since !== undefined &&
      oldest !== undefined &&
      oldest.number > after + 1 &&
      oldest.atMs > since
    )
      this.doubt([
        `the cluster no longer has its events from before ${new Date(oldest.atMs).toISOString()}; see holdfast logs`,
      ]);
    if (follow) {
      const from = answer.events.at(-1)?.number ?? after;
      await followEvents(this.client, from, (news) => this.#show(wanted(news), true));
    }
    return { events, last: answer.last, ...(unreported === undefined ? {} : { unreported }) };
  }

  /** Selects the events that name a resource or one of its parts. A deleted resource has events too. */
  async #about(name: string, answer: EventsAnswer): Promise<(event: ClusterEvent) => boolean> {
    const status = await this.client.status();
    const past = knownEvents(answer).flatMap(({ what }) =>
      'instance' in what ? [primitiveOf(what.instance)] : [],
    );
    checkKnown('resource', name, [...resourceNames(status.resources), ...past]);
    const names = [name, ...partsOf(status, name)];
    return (event) => namesOneOf(eventText(event), names);
  }

  /** With --json and --follow: one object a line, as there is no end to print one result at. */
  #show(events: readonly ClusterEvent[], follow: boolean): void {
    if (!this.jsonEnabled()) for (const event of events) this.log(eventLine(event, this.paint));
    else if (follow) for (const event of events) process.stdout.write(`${safeJson(event)}\n`);
  }
}
