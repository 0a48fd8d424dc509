import type { NodeLinks, StatusReport } from '../api/requests.ts';
import { sortedBy } from '../base/order.ts';
import { listText } from '../model/reason-text.ts';
import { spanText } from '../model/text/duration.ts';
import type { Row } from './table.ts';

/** A path that is down, or several that have one cause. */
export interface BrokenPath {
  /** `bravo and charlie`, `charlie and all others`, `all nodes`. */
  readonly between: string;
  readonly link: string;
  readonly forMs: number;
  /** The direction without packets. */
  readonly heard: string;
}

export interface OtherPaths {
  /** The broken paths, without those that this node has itself. */
  readonly broken: readonly BrokenPath[];
  /** Number of known paths between other nodes. */
  readonly known: number;
  /** Nodes that no node hears which answers: all their paths are down, and none is listed. */
  readonly unheard: readonly string[];
  /** Nodes that others can hear and that do not report their own paths. */
  readonly silent: readonly string[];
}

interface Pair {
  readonly ends: readonly [string, string];
  readonly link: string;
  readonly forMs: number;
  /** The ends that receive nothing on it, as they report; empty: it is up. */
  readonly deaf: readonly string[];
}

/** The state of the paths between the other nodes. present: nodes that should be there. */
export function otherPaths(
  self: string,
  views: readonly NodeLinks[],
  present: ReadonlySet<string>,
): OtherPaths {
  const answers = views.filter(({ silent }) => silent === undefined);
  const heard = new Set(
    answers.flatMap(({ links }) => links.filter(({ up }) => up).map(({ peer }) => String(peer))),
  );
  const answering = new Set(answers.map(({ node }) => String(node)));
  const away = [...present].filter((node) => !answering.has(node)).toSorted();
  // If no other node answers, it is unknown which heartbeats the others receive.
  const unheard = answers.length < 2 ? [] : away.filter((node) => !heard.has(node));
  const isThere = (node: string): boolean => present.has(node) && !unheard.includes(node);
  const pairs = pairsOf(answers).filter(({ ends }) => ends.every(isThere));
  const links = [...new Set(pairs.map(({ link }) => link))].toSorted();
  return {
    broken: links.flatMap((link) =>
      folded(
        self,
        pairs.filter((pair) => pair.link === link),
      ),
    ),
    known: pairs.filter(({ ends }) => !ends.includes(self)).length,
    unheard,
    silent: away.filter((node) => !unheard.includes(node)),
  };
}

/** A row for a table with these columns: between, path, for, heard. */
export function brokenRow({ between, link, forMs, heard }: BrokenPath): Row {
  return [{ text: between, mood: 'bad' }, link, spanText(forMs), heard];
}

/** Nodes whose view of the paths is missing. */
export function missingTexts({ unheard, silent }: OtherPaths): readonly string[] {
  return [
    ...(unheard.length === 0
      ? []
      : [`no reachable node receives packets from ${listText(unheard)}`]),
    ...(silent.length === 0
      ? []
      : [`no answer from ${listText(silent)}: their view of the links is missing`]),
  ];
}

/** Nodes that have left, or never joined, have no paths. */
export function nodesWithPaths({ facts }: StatusReport): ReadonlySet<string> {
  return new Set(
    facts.members
      .filter(({ presence }) => presence !== 'left' && presence !== 'absent')
      .map(({ node }) => node),
  );
}

/** Each path once, with the reports of both ends. */
function pairsOf(answers: readonly NodeLinks[]): readonly Pair[] {
  const pairs = new Map<string, Pair>();
  for (const { node, links } of answers) {
    for (const { peer, link, up, forMs } of links) {
      const ends: readonly [string, string] = node < peer ? [node, peer] : [peer, node];
      const key = [link, ...ends].join(' ');
      const { deaf = [], forMs: before = 0 } = pairs.get(key) ?? {};
      const next = up ? { deaf, forMs: before } : { deaf: [...deaf, node] };
      pairs.set(key, { ends, link, forMs: Math.max(before, forMs), ...next });
    }
  }
  return sortedBy([...pairs.values()], ({ ends }) => ends.join(' '));
}

/** The broken paths of one link. A node that has lost it to all others, or a switch that is off, is one line. */
function folded(self: string, pairs: readonly Pair[]): readonly BrokenPath[] {
  let down = pairs.filter(({ deaf }) => deaf.length > 0);
  const isOfOthers = ({ ends }: Pair): boolean => !ends.includes(self);
  if (!down.some(isOfOthers)) return [];
  if (down.length === pairs.length && pairs.length > 2) return [asOne('all nodes', down)];
  const found: BrokenPath[] = [];
  for (const node of new Set(pairs.flatMap(({ ends }) => ends).toSorted())) {
    const isOwn = ({ ends }: Pair): boolean => ends.includes(node);
    const own = down.filter(isOwn);
    if (own.length < 2 || own.length < pairs.filter(isOwn).length) continue;
    if (node !== self) found.push(asOne(`${node} and all others`, own));
    down = down.filter((pair) => !isOwn(pair));
  }
  const single = down.filter(isOfOthers).map((pair) => asOne(pair.ends.join(' and '), [pair]));
  return [...found, ...single];
}

function asOne(between: string, pairs: readonly Pair[]): BrokenPath {
  const deaf = [...new Set(pairs.flatMap((pair) => pair.deaf))];
  const isBothWays = pairs.every((pair) => pair.deaf.length === 2);
  const [only, second] = deaf;
  const oneWay = second === undefined ? `not by ${only}` : 'one way only';
  return {
    between,
    link: pairs[0]?.link ?? '',
    forMs: Math.max(...pairs.map(({ forMs }) => forMs)),
    heard: isBothWays ? 'neither way' : oneWay,
  };
}
