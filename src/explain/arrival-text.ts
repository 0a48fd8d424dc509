import type { Happening } from '../model/event.ts';
import { instanceId, primitiveOf } from '../model/ids.ts';
import { behindText } from '../model/nodes/progress.ts';
import type { Reason } from '../model/reason.ts';
import { reasonText } from '../model/reason-text.ts';
import { utcText } from '../model/text/utc-time.ts';
import type { Arrival, StayEnd } from './arrival.ts';

type Ordered = Extract<Happening, { readonly kind: 'ordered' }>;

/** Reasons that only pass on the fate of another resource. */
const derived: readonly Reason['rule'][] = ['group', 'order', 'colocation', 'waits-for'];

/** ` since 06:40:57 UTC`, with the date if that is not today's. */
export function sinceText({ atMs }: Arrival, nowMs: number): string {
  const [day, time] = dayAndTime(atMs);
  return ` since ${day === dayAndTime(nowMs)[0] ? '' : `${day} `}${time} UTC`;
}

function dayAndTime(ms: number): readonly [string, string] {
  const text = utcText(Math.floor(ms / 1000) * 1000);
  return [text.slice(0, 10), text.slice(11, 19)];
}

/** What has brought the resource to its node, in the past tense. Undefined: it was an ordinary first start. */
export function arrivalCause({ end, reason, before }: Arrival): string | undefined {
  if (end !== undefined) return endText(end, before);
  if (reason === undefined) return 'it was found running there';
  const isPlain = reason.rule === 'should-run' || derived.includes(reason.rule);
  return releaseText(before) ?? (isPlain ? undefined : pastText(reason, before));
}

function endText(end: StayEnd, before: readonly Happening[]): string {
  switch (end.kind) {
    case 'node-lost':
      return end.evicted === undefined
        ? `${end.node} lost contact`
        : `${end.node} could not work (${behindText(end.evicted.cause)})`;
    case 'lease-ended':
      return `${end.node} had lost its lease`;
    case 'contact-lost':
      return `${end.peers.map(({ node }) => node).join(' and ')} lost contact`;
    case 'ordered':
      return pastText(firstCause(end, before), before);
  }
}

/** The reason of the resource that took the others with it. Those are stopped first, so its order comes later. */
function firstCause(stop: Ordered, before: readonly Happening[]): Reason {
  if (!derived.includes(stop.reason.rule)) return stop.reason;
  const cause = before
    .slice(before.indexOf(stop))
    .find(
      (what): what is Ordered =>
        what.kind === 'ordered' && what.node === stop.node && !derived.includes(what.reason.rule),
    );
  return (cause ?? stop).reason;
}

/** The grant of a ticket, unless the configuration was changed after it. */
function releaseText(before: readonly Happening[]): string | undefined {
  const last = before.findLast(({ kind }) => kind === 'ticket-granted' || kind === 'configured');
  return last?.kind === 'ticket-granted' ? grantText(last.ticket) : undefined;
}

function grantText(ticket: string): string {
  return `this site got ticket ${ticket}`;
}

function pastText(reason: Reason, before: readonly Happening[]): string {
  switch (reason.rule) {
    case 'node-lost':
      return `${reason.node} lost contact`;
    case 'node-left':
    case 'node-leaving':
      return `${reason.node} left the cluster`;
    case 'node-standby':
      return `${reason.node} was put on standby`;
    case 'balance':
      return `${reason.node} had the lowest load`;
    case 'config-changed':
      return `the configuration of ${reason.resource} was changed`;
    case 'update':
      return `${reason.resource} was updated on ${reason.node}`;
    case 'intended-stop':
      return `${reason.resource} was stopped and started again`;
    case 'stop-all':
      return 'all resources were stopped and started again';
    case 'ticket':
      return grantText(reason.ticket);
    case 'better-node':
      return reason.because === undefined
        ? `${reason.to} was preferred over ${reason.from}`
        : pastText(reason.because, before);
    case 'warm-standby':
      return serverText(reason, before);
    default:
      return reasonText(reason);
  }
}

/** Why the server of a warm standby did not work. */
function serverText(
  { member, node }: Extract<Reason, { readonly rule: 'warm-standby' }>,
  before: readonly Happening[],
): string {
  const failure = before.findLast(
    (what) => what.kind === 'failed' && what.node === node && primitiveOf(what.instance) === member,
  );
  if (failure?.kind !== 'failed') return `${member} did not work on ${node}`;
  const { action, text } = failure;
  return reasonText({ rule: 'failed', instance: instanceId(member), node, action, text });
}
