import { isAddress, isIpv6 } from '../../model/network/ip-address.ts';
import { shellWord } from '../../model/text/shell-words.ts';
import type { NetworkEntry } from './node-settings.ts';
import type { Statement } from './parse.ts';
import type { Remarks } from './remarks.ts';

/** keepalived counts down from here for rules that have no preference. */
const FIRST_PREFERENCE = 16_384;

/** Reads the routes and rules of one file. The words are those of ip(8), with a few of keepalived's own. */
export class NetworkReader {
  readonly #remarks: Remarks;
  /** The preferences by the object: each family has its own. */
  readonly #preferences = new Map<string, number>();

  constructor(remarks: Remarks) {
    this.#remarks = remarks;
  }

  read(
    kind: 'route' | 'rule',
    { name, values, at }: Statement,
    path: readonly string[],
  ): readonly NetworkEntry[] {
    const all = withNexthops([name, ...values]);
    const wrong = all.find((word) => /^\d+\.[\d./]*$/.test(word) && !isAddress(word));
    if (wrong !== undefined) {
      const text = `virtual_${kind}s: keepalived ignores this line, because '${wrong}' is not an IP address`;
      this.#remarks.leftOut(path, at, text);
      return [];
    }
    const isGateway = (i: number): boolean => all[i - 1] === 'via' || all[i - 1] === 'gw';
    // `via inet6 ADDRESS` is also possible for a route of IPv4.
    const isSix = all.some((word, i) =>
      word === 'inet6' ? !isGateway(i) : all[i - 1] !== 'inet6' && isOfIpv6(word),
    );
    const object = isSix ? `-6 ${kind}` : kind;
    const words = all
      .filter(
        (word, i) =>
          ![word, all[i - 1]].includes('track_group') && !(ownWords.has(word) && !isGateway(i)),
      )
      .map((word) => otherSpellings.get(word) ?? word);
    // Without a preference, the kernel would add the same rule again and again.
    const isPlaced = kind === 'route' || words.includes('preference') || words.includes('priority');
    const preference = isPlaced ? [] : ['preference', String(this.#nextPreference(object))];
    // Like `prepend`, keepalived accepts that the host has another route to the same network.
    const verb =
      kind === 'rule'
        ? 'add'
        : (all.find((word) => word === 'add' || word === 'append') ?? 'prepend');
    const text = [...words, ...preference].map(shellWord).join(' ');
    return [{ object, verb, words: text, isTracked: !all.includes('no_track'), at }];
  }

  #nextPreference(object: string): number {
    const next = this.#preferences.get(object) ?? FIRST_PREFERENCE;
    this.#preferences.set(object, next - 1);
    return next;
  }
}

/** `via A or B` is keepalived's former way to write a route with two gateways. */
function withNexthops(words: readonly string[]): readonly string[] {
  const at = words.indexOf('or');
  const [first, , second] = words.slice(at - 1);
  if (at < 2 || first === undefined || second === undefined) return words;
  return [...words.toSpliced(at - 2, 4), 'nexthop', 'via', first, 'nexthop', 'via', second];
}

const ownWords: ReadonlySet<string> = new Set('no_track add prepend append inet inet6'.split(' '));

const otherSpellings: ReadonlyMap<string, string> = new Map([
  ['gw', 'via'],
  ['default6', 'default'],
  ['order', 'preference'],
]);

function isOfIpv6(word: string): boolean {
  return word === 'default6' || isIpv6(word.replace(/\/\d+$/, ''));
}
