import { knownAgents } from '../agents/known-agents.ts';
import type { PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { kindOf, resourceKinds } from '../kinds/kinds.ts';

const coreNeedKinds = [
  /** `ocf:heartbeat:pgsql`, `lsb:exim4`, `check:check_http` */
  'agent',
  'unit',
  /** A name, or an absolute path. */
  'program',
  'directory',
  'file',
  /** The path of a block device. */
  'disk',
  /** The name of a network device. */
  'device',
  /** Floating addresses, as the parameter `ip` has them: the host needs a network for them. */
  'address',
  /** `192.0.2.1:80`, `[::]:80`; `*:80` for all addresses of both families. */
  'port',
] as const;

/** A feature adds its kinds of needs as keys, with `declare module`. */
export interface NeedKinds extends Record<(typeof coreNeedKinds)[number], true> {}

export const needKinds: readonly Need['kind'][] = [
  ...coreNeedKinds,
  ...[...knownAgents, ...resourceKinds].flatMap((it) => it.needKinds ?? []),
];

/** Something that a host must have, or must have free, so that a resource can start there. */
export interface Need {
  readonly resource: ResourceId;
  readonly kind: keyof NeedKinds;
  readonly what: string;
  /** For a port: resources and units whose hold on it is no obstacle. */
  readonly sharedWith?: readonly string[];
  /** For an address: the parameters of these names. */
  readonly device?: string | undefined;
  readonly prefix?: string | undefined;
  /** For an image: it is downloaded if it is missing. */
  readonly mayPull?: boolean;
  /** For the need of an agent: its configuration, if that is not in the usual place. */
  readonly file?: string | undefined;
}

export type Wanted = Omit<Need, 'resource'>;

/** What the definition of a resource says about its host, the most basic need first. */
export function needsOf({
  id: resource,
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'id' | 'agent' | 'parameters'>): readonly Need[] {
  const wanted = kindOf(agent).needs?.(parameters, agent) ?? [];
  return wanted.map((need) => ({ resource, ...need }));
}

/** Whether a value from outside is a list of needs. */
export function isNeeds(value: unknown): value is readonly Need[] {
  const isText = (item: unknown): boolean => typeof item === 'string';
  return (
    Array.isArray(value) &&
    value.every((item) => {
      const {
        resource,
        kind,
        what,
        sharedWith = [],
        device = '',
        prefix = '',
        file = '',
      } = Object(item);
      const isList = Array.isArray(sharedWith) && sharedWith.every(isText);
      return (
        needKinds.includes(kind) && isList && [resource, what, device, prefix, file].every(isText)
      );
    })
  );
}
