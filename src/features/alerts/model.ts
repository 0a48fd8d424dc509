import type { ClusterConfig } from '../../model/config.ts';
import type { ClusterEvent, Happening } from '../../model/event.ts';
import type { FeatureModel } from '../../model/feature-model.ts';
import { primitiveOf } from '../../model/ids.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { type Complete, complete } from '../../model/settings/setting.ts';
import { alertSettings } from './config/settings.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Who is notified of events. */
    readonly alerts?: readonly AlertConfig[];
  }
}

/** Settings that are part of the channel. */
type OfChannel = AlertChannel['kind'] | 'to' | 'timeFormat';

/** Who is notified of which events, and how. */
export interface AlertConfig extends Omit<Complete<typeof alertSettings>, OfChannel> {
  readonly id: string;
  readonly channel: AlertChannel;
}

/** What alerts choose events by. The first three are Pacemaker's. */
export type AlertKind = AlertConfig['on'][number];

export type AlertChannel =
  | {
      readonly kind: 'script';
      readonly file: string;
      /** The script is run for each of them; once without any. */
      readonly to: readonly string[];
      /** The format of `CRM_alert_timestamp`, as date(1) has it. */
      readonly timeFormat: string;
    }
  | { readonly kind: 'mail'; readonly to: readonly string[] }
  /** An address, or the path of a file that holds it: who knows the address of a chat can write there. */
  | { readonly kind: 'webhook'; readonly webhook: string }
  /** `to`: hosts with ports; without any, the log of the node that sends. */
  | { readonly kind: 'syslog'; readonly facility: string; readonly to: readonly string[] };

export const alertDefaults: Complete<typeof alertSettings> = complete(alertSettings, {});

/** How far an alert is: replicated, so that the next leader goes on from there. */
export interface AlertStatus {
  readonly alert: string;
  /** The newest event that was sent or does not concern it. */
  readonly told: number;
  /** Undefined: the last attempt went well, or there was none. */
  readonly trouble?: { readonly sinceMs: number; readonly reason: string };
  /** Events that were never sent, since the alert was created. */
  readonly missed?: number;
}

/** Events for one alert, to be sent together. */
export interface AlertNotification {
  readonly id: number;
  readonly alert: AlertConfig;
  readonly cluster: string;
  readonly events: readonly ClusterEvent[];
  /** The recipients that failed before; undefined: all. */
  readonly only?: readonly string[] | undefined;
}

export interface AlertResult {
  /** At least one recipient was notified. */
  readonly succeeded: boolean;
  /** The reason of the failure, or the recipients that it concerns. */
  readonly reason: string;
  /** The recipients that could not be notified. */
  readonly left?: readonly string[];
}

/** The kind of an event; undefined for steps on the way to another one. */
export function alertKindOf(what: Happening): AlertKind | undefined {
  switch (what.kind) {
    case 'node-joined':
    case 'node-left':
    case 'node-lost':
    case 'node-down':
    case 'node-reset':
    case 'node-behind':
    case 'node-caught-up':
    case 'went-alone':
    case 'contact-lost':
    case 'lease-ended':
    case 'pause-ended':
    case 'coordination-serves':
    case 'coordination-fails':
      return 'node';
    case 'fence-done':
    case 'fence-tried':
    case 'fence-failed':
    case 'fence-device-failed':
    case 'fence-device-mended':
      return 'fencing';
    case 'done':
      return what.action === 'probe' ? undefined : 'resource';
    case 'failed':
    case 'alone-started':
    case 'resumed':
    case 'alone-failed':
    case 'forced':
    case 'stopped-by-hand':
    case 'started-by-hand':
    case 'degraded':
    case 'fitness':
    case 'unanswered':
    case 'answered':
    case 'brake-released':
    case 'update-halted':
    case 'provider-news':
    case 'mended':
    case 'service-address':
    case 'task-failed':
    case 'task-works':
      return 'resource';
    case 'configured':
    case 'update-ended':
    case 'asked':
    case 'ticket-granted':
    case 'ticket-revoked':
    case 'ticket-standby':
    case 'cluster-stopping':
    case 'cluster-starting':
    case 'disarmed':
    case 'armed':
    case 'level-raised':
    case 'node-added':
    case 'node-removed':
    case 'coordination-restored':
    case 'coordination-reset':
    case 'service-maintenance':
      return 'change';
    case 'clock-set':
    case 'leader-elected':
    case 'voters-changed':
    case 'program-changed':
      return 'cluster';
    case 'alert-failed':
    case 'alert-mended':
      return 'alert';
    default:
      return undefined;
  }
}

/** Whether an alert reports an event. An event without a node or resource passes the filters for these. */
export function concerns(
  { id, on, nodes, resources }: AlertConfig,
  { what }: ClusterEvent,
  config: Pick<ClusterConfig, 'resources'>,
): boolean {
  const kind = alertKindOf(what);
  if (kind === undefined || !on.includes(kind)) return false;
  if ('alerted' in what && what.alerted?.includes(id)) return false;
  // Its own failure would be sent when it is over, to recipients that have just got the news of its end.
  if (kind === 'alert' && 'alert' in what && what.alert === id) return false;
  if (nodes !== undefined && 'node' in what && what.node !== undefined) {
    if (!nodes.includes(what.node)) return false;
  }
  if (resources !== undefined && 'task' in what) return resources.includes(what.task);
  if (resources !== undefined && kind === 'resource' && 'resource' in what && what.resource) {
    const [subject, ...parents] = chainTo(config.resources, what.resource);
    const related = subject === undefined ? [] : [subject, ...parents, ...primitivesOf(subject)];
    return related.some((resource) => resources.includes(resource.id));
  }
  if (resources === undefined || !('instance' in what)) return true;
  const primitive = primitiveOf(what.instance);
  const chain = chainTo(config.resources, primitive).map((resource) => String(resource.id));
  return [primitive, ...chain].some((name) => resources.includes(name));
}

/** Where an alert goes, in a few words and without secrets. */
export function channelText(channel: AlertChannel): string {
  switch (channel.kind) {
    case 'script':
      return [channel.file, ...channel.to].join(' ');
    case 'mail':
      return `mail to ${channel.to.join(', ')}`;
    case 'webhook':
      return `webhook ${webhookPlace(channel.webhook)}`;
    case 'syslog':
      return `syslog ${channel.facility}${channel.to.map((host) => ` at ${host}`).join(',')}`;
  }
}

/** The webhook's host, or the file that holds it. */
export function webhookPlace(webhook: string): string {
  return /^https?:\/\/(?:[^/@]*@)?([^/?#]+)/.exec(webhook)?.[1] ?? webhook;
}

export const featureModel: FeatureModel = {
  secrets: ({ alerts = [] }) =>
    alerts.map(({ channel, parameters, secrets }) => {
      // The URL of a chat webhook is enough to write there.
      const address = channel.kind === 'webhook' ? [channel.webhook] : [];
      return {
        texts: address.filter((text) => !text.startsWith('/')),
        files: [...address.filter((text) => text.startsWith('/')), ...Object.values(secrets)],
        parameters,
      };
    }),
};
