import type { NodeId, ResourceId } from '../ids.ts';
import { counted, listText } from '../reason-text.ts';
import type { MemberStatus } from '../status.ts';

/**
 * What each node reports in its own attributes, as JSON (ADR 66). An attribute is absent while there is nothing to report.
 *
 *     not-ready   what the host lacks for resources that may run on it
 *     listens     the TCP ports of the resources that run on it
 */
export const lacksAttribute = 'not-ready';
export const listensAttribute = 'listens';

/** Something on a host because of which resources would not start there. */
export interface Lack {
  readonly resources: readonly ResourceId[];
  /** `there is no unit nginx.service` */
  readonly text: string;
  /** What to type or do on that host. */
  readonly fix: string;
  /** The checks of `files` have found it. The resource may start or run all the same, and `fix` works on any node. */
  readonly isOfFiles?: true | undefined;
}

export interface NodeLack extends Lack {
  readonly node: NodeId;
}

/** The addresses at which a resource accepts connections, such as `0.0.0.0:80`. */
export interface Listening {
  readonly resource: ResourceId;
  readonly addresses: readonly string[];
}

type Attributes = Readonly<Record<string, string>>;

/** An entry of the log stays small, however much a host lacks. */
const ATTRIBUTE_MAX_CHARS = 16_000;
const NAMES_MAX = 6;

/** The value of one of these attributes, without the last items if it would be too long. */
export function attributeOf(items: readonly object[]): string | undefined {
  let room = ATTRIBUTE_MAX_CHARS;
  const fitting = items
    .map((item) => JSON.stringify(item))
    .filter((text) => {
      if (text.length >= room) return false;
      room -= text.length + 1;
      return true;
    });
  return fitting.length === 0 ? undefined : `[${fitting.join(',')}]`;
}

/** Attributes that a user has set under this name to something else are ignored. */
export function lacksIn(attributes: Attributes = {}): readonly Lack[] {
  return itemsIn<Lack>(attributes[lacksAttribute]).filter(isLack);
}

export function isLack(item: Partial<Lack>): item is Lack {
  return isTexts(item.resources) && isTexts([item.text, item.fix]);
}

export function listeningIn(attributes: Attributes = {}): readonly Listening[] {
  return itemsIn<Listening>(attributes[listensAttribute]).filter(
    (item): item is Listening => isTexts(item.addresses) && isTexts([item.resource]),
  );
}

/** What the working members lack. */
export function lacksOf(members: readonly MemberStatus[]): readonly NodeLack[] {
  return members.flatMap(({ node, presence, attributes }) =>
    presence === 'joined' ? lacksIn(attributes).map((lack) => ({ ...lack, node })) : [],
  );
}

/** A lack as people read it. */
export interface LackNotice {
  readonly resource: ResourceId | undefined;
  /** `web cannot start on charlie: there is no unit nginx.service` */
  readonly text: string;
  /** `on charlie: apt-get install nginx` */
  readonly next: string;
}

/** One notice for all nodes that lack the same. */
export function lackNotices(lacks: readonly NodeLack[]): readonly LackNotice[] {
  const same = Map.groupBy(lacks, ({ resources, text }) => `${resources} ${text}`);
  return [...same.values()].flatMap((group) => {
    const nodes = namesText(group.map(({ node }) => node));
    return group.slice(0, 1).map(({ resources, text, fix, isOfFiles }) => ({
      resource: resources[0],
      text: `${namesText(resources)} ${isOfFiles ? 'is not ready' : 'cannot start'} on ${nodes}: ${text}`,
      next: isOfFiles ? fix : `on ${nodes}: ${fix}`,
    }));
  });
}

/** Each notice in one line, with its remedy. */
export function lackLines(lacks: readonly NodeLack[]): readonly string[] {
  return lackNotices(lacks).map(({ text, next }) => `${text}; ${next}`);
}

/** The lacks as far as they are about some resources on some nodes. */
export function lacksAbout(
  lacks: readonly NodeLack[],
  isMeant: (resource: ResourceId, node: NodeId) => boolean,
): readonly NodeLack[] {
  return lacks.flatMap((lack) => {
    const resources = lack.resources.filter((resource) => isMeant(resource, lack.node));
    return resources.length === 0 ? [] : [{ ...lack, resources }];
  });
}

/** A list of names, of which the last ones are only counted. */
export function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return listText(
    more <= 0 ? names : [...names.slice(0, NAMES_MAX), counted(more, 'other', 'others')],
  );
}

/** The objects in an attribute that is a JSON list; none if it is something else. */
export function itemsIn<Item>(text: string | undefined): readonly Partial<Item>[] {
  if (text === undefined) return [];
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) ? value.map((item) => Object(item)) : [];
  } catch {
    return [];
  }
}

function isTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
