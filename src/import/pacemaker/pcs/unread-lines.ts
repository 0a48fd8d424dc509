import type { Element, Remark } from '../element.ts';
import type { Line } from './outline.ts';

/** The words of pcs itself, which become the structure of the elements. */
const ownWords: ReadonlySet<string> = new Set(
  `Alert Alerts Attributes Attrs Bundle Clone Cluster Colocation Constraint Constraints Date Defaults Description
  Devices Disabled Docker Duration Enabled Expression Fencing Group Level Levels Location Mapping Master Meta Name
  Network Node Nodes Operations Options Order Ordering Pacemaker Podman Port Properties Quorum Recipient Recipients
  Resource Resources Rkt Rule Rules Set Sets Spec Stonith Storage Tags Target Ticket Utilization attribute avoids date
  depends expired node non on op options pattern prefers regexp resource set setoptions to with`.split(
    /\s+/,
  ),
);

/** Ids of operations, sets and expressions mean nothing here, and the nodes of corosync are those of Pacemaker. */
const ids =
  /\(id: ?[^\s()]*\)|\([\w.-]+\)$|^(?:(?:Meta )?Attr(?:ibute)?s|Utilization|Resource Set): [\w.-]+$|^No .* (?:defined|set)$/g;

/** A remark for each line with a word that is in none of the elements: those of that line, above it or below it. */
export function unreadLines(outline: readonly Line[], root: Element): readonly Remark[] {
  const byLine = new Map<number, Set<string>>();
  const collect = ({ name, attributes, children, line }: Element): void => {
    const words = byLine.get(line) ?? new Set();
    for (const word of wordsOf([name, ...Object.entries(attributes).flat()].join(' ')))
      words.add(word);
    byLine.set(line, words);
    children.forEach(collect);
  };
  collect(root);
  const isBelow = (word: string, { line, parts }: Line): boolean =>
    byLine.get(line)?.has(word) === true || parts.some((part) => isBelow(word, part));
  const check = (here: Line, above: readonly Line[]): readonly Remark[] => {
    if (here.text === 'Corosync Nodes:') return [];
    const isOperation = above.at(-1)?.text === 'Operations:';
    const text = (isOperation ? here.text.replace(/: \S+$/, '') : here.text).replaceAll(ids, '');
    const isRead = (word: string): boolean =>
      ownWords.has(word) ||
      above.some(({ line }) => byLine.get(line)?.has(word)) ||
      isBelow(word, here);
    // The word itself may be a part of a password.
    const remark: Remark = { kind: 'left-out', text: 'words that are not read', line: here.line };
    const inner = here.parts.flatMap((part) => check(part, [...above, here]));
    return wordsOf(text).every(isRead) ? inner : [remark, ...inner];
  };
  return outline.flatMap((heading) => check(heading, []));
}

function wordsOf(text: string): readonly string[] {
  return text.match(/\w+/g) ?? [];
}
