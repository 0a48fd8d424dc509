import type { EventTexts } from '../../model/event.ts';
import type { NodeId } from '../../model/ids.ts';
import { spanText } from '../../model/text/duration.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly services: ServiceHappening;
  }
}

type ServiceHappening =
  /** Clients do not get these instances, or get them again (no text). What is undefined stands for all. */
  | {
      readonly kind: 'service-maintenance';
      readonly service?: string | undefined;
      readonly node?: NodeId | undefined;
      readonly id?: string | undefined;
      readonly text: string | undefined;
      readonly by: string;
    }
  /** An address outside the cluster does not answer its checks, or does so again (no text). */
  | {
      readonly kind: 'service-address';
      readonly service: string;
      readonly address: string;
      readonly text: string | undefined;
      /** The nodes that agree on it. */
      readonly nodes: readonly NodeId[];
    }
  /** A registered instance was critical for too long. */
  | {
      readonly kind: 'service-removed';
      readonly service: string;
      readonly node: NodeId;
      readonly id: string;
      readonly check: string;
      readonly criticalMs: number;
    };

export const eventTexts: EventTexts<ServiceHappening> = {
  'service-maintenance'({ service, node, id, text, by }) {
    const what = id ?? (service === undefined ? 'every service' : `service ${service}`);
    const where = node === undefined ? '' : ` on ${node}`;
    return text === undefined
      ? `${by} ended the maintenance of ${what}${where}`
      : `${by} put ${what}${where} into maintenance: ${text}`;
  },
  'service-address'({ service, address, text, nodes }) {
    const place = `${service} at ${address}`;
    return text === undefined
      ? `${place} answers again`
      : `${place} does not answer ${nodes.join(' and ')}: ${text}`;
  },
  'service-removed': ({ id, service, node, check, criticalMs }) =>
    `${id} (${service}) on ${node} was removed from the services: ${check} was critical for ${spanText(criticalMs)}`,
};
