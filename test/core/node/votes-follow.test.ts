import { describe, expect, it } from 'vitest';
import { AWAY_MS, BACK_MS, type VoterFacts } from '../../../src/core/node/leader/voter-choice.ts';
import { nextConfiguration } from '../../../src/core/node/leader/voter-policy.ts';
import type { RaftConfiguration } from '../../../src/core/raft/entry.ts';
import { defaultNode, type NodeConfig } from '../../../src/model/config.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import type { MemberStatus } from '../../../src/model/status.ts';
import { forkPrng } from '../../sim/random-streams.ts';
import { configOf } from '../store/store-world.ts';

/** Nodes are letters. */
interface Situation {
  readonly voters: string;
  readonly learners?: string;
  readonly lost?: string;
  readonly down?: string;
  readonly left?: string;
  readonly leaving?: string;
  /** Were lost, and have joined again. */
  readonly back?: string;
  /** Do not receive the log. */
  readonly behind?: string;
  /** Have the mark of a node that is behind. */
  readonly marked?: string;
  /** How long ago all that happened. */
  readonly agoMs?: number;
  readonly leader?: string;
  readonly roles?: Readonly<Record<string, NodeConfig['role']>>;
  /** The nodes of each site. */
  readonly sites?: readonly string[];
}

function factsOf(situation: Situation): VoterFacts {
  const { voters, learners = '', agoMs = 0, leader = '', roles = {}, sites = [] } = situation;
  const is = (
    key: 'lost' | 'down' | 'left' | 'leaving' | 'back' | 'behind' | 'marked',
    node: string,
  ): boolean => situation[key]?.includes(node) === true;
  const names = [...voters, ...learners].toSorted().map(nodeId);
  const members = names.map(
    (node): MemberStatus => ({
      node,
      number: 1,
      addresses: [],
      incarnation: 1,
      presence: (['lost', 'down', 'left'] as const).find((key) => is(key, node)) ?? 'joined',
      selfStopMs: 500,
      sinceMs: 0,
      version: '1',
      lossesMs: is('back', node) ? [0] : [],
      behind: is('marked', node) ? { cause: 'stream', sinceMs: 0 } : undefined,
    }),
  );
  const settings = (node: NodeId): NodeConfig => {
    const site = sites.find((nodes) => nodes.includes(node));
    const attributes: Record<string, string> = site === undefined ? {} : { site };
    return { ...defaultNode, role: roles[node] ?? 'auto', attributes };
  };
  return {
    members,
    config: { ...configOf(), nodes: Object.fromEntries(names.map((it) => [it, settings(it)])) },
    leader: leader as NodeId,
    isHeard: (node) => !is('lost', node) && !is('down', node) && !is('left', node),
    isInStep: (node) => !is('behind', node),
    going: names.filter((node) => is('left', node) || is('leaving', node)),
    wallMs: agoMs,
  };
}

/** The voter sets, one after the other, until nothing is left to change. */
function setsAfter(situation: Situation): readonly string[] {
  const facts = factsOf(situation);
  const sets: string[] = [];
  let present: RaftConfiguration | undefined = {
    voters: [...situation.voters].map(nodeId),
    learners: [...(situation.learners ?? '')].map(nodeId),
  };
  while (sets.length < 40) {
    present = nextConfiguration(present, facts);
    if (present === undefined) return sets;
    sets.push(present.voters.toSorted().join(''));
  }
  throw new Error(`it never ends: ${JSON.stringify(situation)}`);
}

const cases: readonly (readonly [string, Situation, string])[] = [
  ['a learner takes the vote', { voters: 'abcde', learners: 'f', down: 'a' }, 'bcde bcdef'],
  ['of three the learner comes first', { voters: 'abc', learners: 'd', down: 'a' }, 'abcd bcd'],
  [
    'a voter that is behind loses it too',
    { voters: 'abc', learners: 'd', marked: 'b' },
    'abcd acd',
  ],
  [
    'also with the role of a voter or witness',
    { voters: 'abcde', learners: 'fg', marked: 'ab', roles: { a: 'voter', b: 'witness' } },
    'bcde bcdef cdef cdefg',
  ],
  ['without a learner it keeps it at first', { voters: 'abcde', marked: 'b' }, ''],
  [
    'and is the first to go when the voters shrink',
    { voters: 'abcde', marked: 'b', down: 'c', agoMs: AWAY_MS },
    'acde ade',
  ],
  ['three voters stay three', { voters: 'abc', marked: 'b', agoMs: AWAY_MS }, ''],
  [
    'a learner that is behind gets none',
    { voters: 'abc', learners: 'd', down: 'a', marked: 'd' },
    '',
  ],
  ['not even on request', { voters: 'abc', learners: 'd', marked: 'd', roles: { d: 'voter' } }, ''],
  ['a lost node keeps it', { voters: 'abcde', learners: 'f', lost: 'a', agoMs: AWAY_MS }, ''],
  [
    'three that are down are replaced one after the other',
    { voters: 'abcdefg', learners: 'hij', down: 'abc' },
    'bcdefg bcdefgh cdefgh cdefghi defghi defghij',
  ],
  [
    'the learner is on the same site',
    { voters: 'abcdefg', learners: 'hi', down: 'a', sites: ['abci', 'deh', 'fg'] },
    'bcdefg bcdefgi',
  ],
  [
    'or on another one',
    { voters: 'abc', learners: 'd', down: 'a', sites: ['a', 'bd', 'c'] },
    'abcd bcd',
  ],
  [
    'a learner that was never lost comes first',
    { voters: 'abcdefg', learners: 'hi', down: 'a', back: 'h', agoMs: BACK_MS },
    'bcdefg bcdefgi',
  ],
  [
    'a learner that does not receive the log is passed over',
    { voters: 'abcdefg', learners: 'hi', down: 'a', behind: 'h' },
    'bcdefg bcdefgi',
  ],
  ['or not used at all', { voters: 'abc', learners: 'd', down: 'a', behind: 'd' }, ''],
  [
    'nor is one that should never vote',
    { voters: 'abc', learners: 'd', down: 'a', roles: { d: 'learner' } },
    '',
  ],
  ['without learners the set waits', { voters: 'abcde', down: 'ab', agoMs: AWAY_MS - 1 }, ''],
  ['and then shrinks', { voters: 'abcde', down: 'ab', agoMs: AWAY_MS }, 'bcde cde'],
  [
    'to an odd number, with the same leader',
    { voters: 'abcde', down: 'a', leader: 'e', agoMs: AWAY_MS },
    'bcde bce',
  ],
  ['but not below three', { voters: 'abc', down: 'a', agoMs: AWAY_MS }, ''],
  [
    'requested voters lose their votes only when they are down',
    {
      voters: 'abcde',
      down: 'a',
      agoMs: AWAY_MS,
      roles: { a: 'voter', d: 'voter', e: 'witness' },
    },
    'bcde bde',
  ],
  ['one node that was shut down keeps its vote', { voters: 'abcde', left: 'a', agoMs: 1e9 }, ''],
  ['two do not', { voters: 'abcde', left: 'ab', agoMs: AWAY_MS }, 'bcde cde'],
  ['unless all others leave', { voters: 'abcde', left: 'ab', leaving: 'cde', agoMs: 1e9 }, ''],
  [
    'nodes that are back are learners first',
    { voters: 'cde', learners: 'ab', back: 'ab', agoMs: BACK_MS - 1 },
    '',
  ],
  ['and then vote', { voters: 'cde', learners: 'ab', back: 'ab', agoMs: BACK_MS }, 'acde abcde'],
  ['where that helps', { voters: 'cde', learners: 'ab', down: 'a', back: 'b', agoMs: 1e9 }, ''],
  [
    'they do not wait if a voter is down',
    { voters: 'cde', learners: 'a', down: 'c', back: 'a' },
    'acde ade',
  ],
  [
    'a witness gets its vote back',
    { voters: 'abc', learners: 'w', back: 'w', agoMs: BACK_MS, roles: { w: 'witness' } },
    'abcw abw',
  ],
  [
    'and so does a site',
    { voters: 'bcd', learners: 'a', back: 'a', agoMs: BACK_MS, sites: ['a', 'bd', 'c'] },
    'abcd abc',
  ],
];

describe('the vote of a node that is down', () => {
  it.each(cases)('%s', (_what, situation, sets) => {
    expect(setsAfter(situation).join(' ')).toBe(sets);
  });

  it('moves in steps that end, keep a quorum and three voters, and lose no spare vote in the end', () => {
    const roles = ['auto', 'auto', 'auto', 'voter', 'witness'] as const;
    for (let seed = 1; seed <= 2000; seed += 1) {
      const prng = forkPrng(seed, 'votes');
      const nodes = prng.shuffle([...'abcdefghij']).slice(0, prng.integer(3, 10));
      const count = prng.integer(3, Math.min(7, nodes.length));
      const some = (share: number): string => nodes.filter(() => prng.chance(share)).join('');
      const north = some(0.5);
      const situation = {
        voters: nodes.slice(0, count).join(''),
        learners: nodes.slice(count).join(''),
        down: some(0.3),
        back: some(0.3),
        agoMs: prng.pick([0, AWAY_MS]),
        roles: Object.fromEntries(nodes.map((node) => [node, prng.pick(roles)])),
        sites: prng.chance(0.5) ? [] : [north, some(0.5), nodes.join('')],
      };
      const dead = (set: string): number =>
        [...set].filter((it) => situation.down.includes(it)).length;
      const spare = (set: string): number => Math.floor((set.length - 1) / 2) - dead(set);
      if (spare(situation.voters) < 0) continue;
      const sets = setsAfter(situation);
      const last = sets.at(-1) ?? situation.voters;
      const story = `${JSON.stringify(situation)}: ${sets.join(' ')}`;
      expect(
        sets.every((set) => set.length >= 3 && spare(set) >= 0),
        story,
      ).toBe(true);
      expect(spare(last), story).toBeGreaterThanOrEqual(spare(situation.voters));
      const living = nodes.length - situation.down.length;
      if (situation.agoMs > 0) expect(dead(last), story).toBe(living >= 3 ? 0 : 1);
    }
  });
});
