import { describe, expect, it } from 'vitest';
import type { VoterFacts } from '../../../src/core/node/leader/voter-choice.ts';
import { handedOver, nextConfiguration } from '../../../src/core/node/leader/voter-policy.ts';
import type { RaftConfiguration } from '../../../src/core/raft/entry.ts';
import { type ClusterConfig, defaultNode, type NodeConfig } from '../../../src/model/config.ts';
import { type FenceDevice, noFencing } from '../../../src/model/fencing/fencing.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import type { MemberStatus } from '../../../src/model/status.ts';
import { configOf } from '../store/store-world.ts';

interface Case {
  readonly what: string;
  readonly voters: string;
  readonly learners: string;
  /** Members; in brackets those that are known and not joined. */
  readonly members: string;
  readonly roles?: Readonly<Record<string, NodeConfig['role']>>;
  readonly silent?: string;
  /** Those that leave or have left. */
  readonly going?: string;
  /** `VOTERS | LEARNERS` after one step; undefined: nothing is to be done. */
  readonly next: string | undefined;
}

const cases: readonly Case[] = [
  { what: 'one node votes alone', voters: 'a', learners: '', members: 'a', next: undefined },
  {
    what: 'a new node comes in as a learner',
    voters: 'a',
    learners: '',
    members: 'a b',
    next: 'a | b',
  },
  {
    what: 'a second voter would survive nothing more',
    voters: 'a',
    learners: 'b',
    members: 'a b',
    next: undefined,
  },
  {
    what: 'with a third node two become voters, one at a time',
    voters: 'a',
    learners: 'b c',
    members: 'a b c',
    next: 'a b | c',
  },
  {
    what: 'the second of them follows',
    voters: 'a b',
    learners: 'c',
    members: 'a b c',
    next: 'a b c | ',
  },
  {
    what: 'a node that has not joined gets no vote',
    voters: 'a',
    learners: 'b c',
    members: 'a b (c)',
    next: undefined,
  },
  {
    what: 'a node that is not heard gets no vote',
    voters: 'a',
    learners: 'b c',
    members: 'a b c',
    silent: 'c',
    next: undefined,
  },
  {
    what: 'a voter keeps its vote if the quorum would then need one that is about to end',
    voters: 'a b c',
    learners: '',
    members: 'a b c',
    roles: { b: 'learner' },
    going: 'c',
    next: undefined,
  },
  {
    what: 'a removed learner goes',
    voters: 'a',
    learners: 'b x',
    members: 'a b',
    next: 'a | b',
  },
  {
    what: 'a removed voter goes before anybody comes',
    voters: 'a b x',
    learners: '',
    members: 'a b c',
    next: 'a b | ',
  },
  {
    what: 'who shall only learn loses its vote',
    voters: 'a b c',
    learners: '',
    members: 'a b c',
    roles: { b: 'learner' },
    next: 'a c | b',
  },
  {
    what: 'it keeps its vote while the others have no majority without it',
    voters: 'a b c',
    learners: '',
    members: 'a b (c)',
    silent: 'c',
    roles: { b: 'learner' },
    next: undefined,
  },
  {
    what: 'meanwhile another node may take the vote',
    voters: 'a b c',
    learners: 'd',
    members: 'a b (c) d',
    silent: 'c',
    roles: { b: 'learner' },
    next: 'a b c d | ',
  },
  {
    what: 'a witness gets a vote before others',
    voters: 'a',
    learners: 'b c w',
    members: 'a b c w',
    roles: { w: 'witness' },
    next: 'a w | b c',
  },
  {
    what: 'a voter that leaves is replaced by a learner',
    voters: 'a b c',
    learners: 'd',
    members: 'a b c d',
    going: 'a',
    next: 'a b c d | ',
  },
  {
    what: 'one that has been replaced loses its vote',
    voters: 'a b c d',
    learners: '',
    members: 'a b c d',
    going: 'a',
    next: 'b c d | a',
  },
  {
    what: 'a voter that leaves keeps its vote where nobody can take it',
    voters: 'a b c',
    learners: 'd',
    members: 'a b c (d)',
    going: 'a',
    next: undefined,
  },
  {
    what: 'of two voters the one that leaves loses its vote, and the other goes on alone',
    voters: 'a b',
    learners: '',
    members: 'a b',
    going: 'a',
    next: 'b | a',
  },
  {
    what: 'of two voters that both leave each keeps its vote: it is as before when they are back',
    voters: 'a b',
    learners: 'c',
    members: 'a b (c)',
    going: 'a b',
    next: undefined,
  },
  {
    what: 'a vote is not handed to one that leaves as well',
    voters: 'a b c',
    learners: 'd',
    members: 'a b c d',
    going: 'a d',
    next: undefined,
  },
  {
    what: 'no vote goes where the others would have no quorum',
    voters: 'a b',
    learners: '',
    members: 'a b',
    silent: 'b',
    going: 'a',
    next: undefined,
  },
  {
    what: 'a fourth voter that a broken hand-over left goes again',
    voters: 'a b c d',
    learners: '',
    members: 'a b c d',
    next: 'a b c | d',
  },
  {
    what: 'of four voters the one that is away goes, unless people asked for it',
    voters: 'a b c d',
    learners: '',
    members: '(a) b c d',
    next: 'b c d | a',
  },
  {
    what: 'whom people asked to vote keeps its vote among four',
    voters: 'a b c d',
    learners: '',
    members: 'a b c d',
    roles: { d: 'witness', c: 'voter' },
    next: 'a c d | b',
  },
  {
    what: 'seven voters are enough',
    voters: 'a b c d e f g',
    learners: 'h i',
    members: 'a b c d e f g h i',
    next: undefined,
  },
];

function names(text: string): readonly string[] {
  return text.split(' ').filter((name) => name !== '');
}

function member(text: string): MemberStatus {
  const isJoined = !text.startsWith('(');
  return {
    node: nodeId(text.replace(/[()]/g, '')),
    number: 1,
    addresses: [],
    incarnation: 1,
    presence: isJoined ? 'joined' : 'absent',
    selfStopMs: 500,
    sinceMs: 0,
    version: '1',
  };
}

function calmFacts(members: readonly MemberStatus[], config: ClusterConfig): VoterFacts {
  const always = (): boolean => true;
  const leader = nodeId('a');
  return { members, config, leader, isHeard: always, isInStep: always, going: [], wallMs: 0 };
}

describe('the voters that a cluster should have', () => {
  it.each(cases)('$what', ({ voters, learners, members, roles = {}, silent, going = '', next }) => {
    const present: RaftConfiguration = {
      voters: names(voters).map(nodeId),
      learners: names(learners).map(nodeId),
    };
    const nodes = Object.entries(roles).map(([name, role]) => [name, { ...defaultNode, role }]);
    const config: ClusterConfig = { ...configOf(), nodes: Object.fromEntries(nodes) };
    const found = nextConfiguration(present, {
      ...calmFacts(names(members).map(member), config),
      isHeard: (node) => node !== silent,
      going: names(going).map(nodeId),
    });
    const text = found && `${found.voters.join(' ')} | ${found.learners.join(' ')}`;
    expect(text).toBe(next);
  });
});

describe('the voters of several sites', () => {
  /** `a:north`; steps until nothing is left to do, and tells how many steps that took. */
  function settle(
    voters: string,
    nodes: string,
    roles: Readonly<Record<string, NodeConfig['role']>> = {},
  ): string {
    const placed = names(nodes).map((text) => text.split(':') as [string, string | undefined]);
    const config: ClusterConfig = {
      ...configOf(),
      nodes: Object.fromEntries(
        placed.map(([name, site]) => {
          const attributes: Record<string, string> = site === undefined ? {} : { site };
          return [name, { ...defaultNode, role: roles[name] ?? 'auto', attributes }];
        }),
      ),
    };
    let present: RaftConfiguration = {
      voters: names(voters).map(nodeId),
      learners: placed.map(([name]) => nodeId(name)).filter((it) => !names(voters).includes(it)),
    };
    const members = placed.map(([name]) => member(name));
    for (let steps = 0; steps < 30; steps += 1) {
      const next = nextConfiguration(present, calmFacts(members, config));
      if (next === undefined) return present.voters.toSorted().join(' ');
      const changed = Math.abs(next.voters.length - present.voters.length);
      expect(changed).toBeLessThanOrEqual(1);
      present = next;
    }
    throw new Error('it never ends');
  }

  it('are one on each of three, whoever came first', () => {
    expect(settle('a b c', 'a:north b:north c:south d:west')).toBe('a c d');
    expect(settle('a', 'a:north b:north c:north d:south')).toBe('a b d');
  });

  it('are no more than three on any of three where seven vote', () => {
    const nodes = 'a:x b:x c:x d:x e:x f:x g:y h:y i:z j:z';
    expect(settle('a b c d e f g', nodes)).toBe('a b c g h i j');
  });

  it('stay where people asked for them', () => {
    const roles = { a: 'voter', b: 'voter' } as const;
    expect(settle('a b c', 'a:north b:north c:south d:west', roles)).toBe('a b c');
  });

  it('stay where no node names a site', () => {
    expect(settle('a b c', 'a b c d')).toBe('a b c');
  });
});

describe('the voters of two nodes', () => {
  /** `devices`: the nodes that a fence device can switch off. */
  function step(
    voters: string,
    learners: string,
    members: string,
    devices: string,
    on = true,
  ): readonly NodeId[] | undefined {
    const device = (node: string): FenceDevice => ({
      id: node,
      agent: 'fence_ipmilan',
      parameters: {},
      secrets: {},
      targets: [{ node: nodeId(node), plug: undefined }],
      runners: undefined,
      timeoutMs: 1000,
      checkEveryMs: undefined,
    });
    const plain = configOf();
    const config: ClusterConfig = {
      ...plain,
      options: { ...plain.options, takeover: 'fencing', twoNode: on },
      fencing: { ...noFencing, devices: names(devices).map(device) },
    };
    const present = { voters: names(voters).map(nodeId), learners: names(learners).map(nodeId) };
    return nextConfiguration(present, calmFacts(names(members).map(member), config))?.voters;
  }

  it('both vote in the two-node mode', () => {
    expect(step('a', 'b', 'a b', 'a b')).toEqual(['a', 'b']);
    expect(step('a b', '', 'a b', 'a b')).toBeUndefined();
  });

  it('one votes where the mode is off, or a device is missing', () => {
    expect(step('a', 'b', 'a b', 'a')).toBeUndefined();
    expect(step('a b', '', 'a b', 'a')).toEqual(['a']);
    expect(step('a b', '', 'a b', 'a b', false)).toEqual(['a']);
  });

  it('a third node ends the mode: three vote', () => {
    expect(step('a b', 'c', 'a b c', 'a b')).toEqual(['a', 'b', 'c']);
  });
});

describe('voters that have left and are still needed', () => {
  /** `LEFT`: those that have left; the rest of `going` still moves things away. */
  function step(voters: string, left: string, heard: string, going = left): string | undefined {
    const present = { voters: names(voters).map(nodeId), learners: [] };
    const members = names(voters).map((name) =>
      names(left).includes(name) ? ({ ...member(name), presence: 'left' } as const) : member(name),
    );
    const isHeard = (node: NodeId): boolean => names(heard).includes(node);
    const found = handedOver(present, members, isHeard, names(going).map(nodeId));
    return found?.voters.join(' ');
  }

  it('lose their votes, those that are away first, until those that stay are a majority', () => {
    expect(step('a b c', 'a b', 'b c')).toBe('b c');
    expect(step('b c', 'b', 'b c')).toBe('c');
    expect(step('c', '', 'c')).toBeUndefined();
  });

  it('keep their votes where the others have a quorum without them', () => {
    expect(step('a b c', 'a', 'a b c')).toBeUndefined();
  });

  it('keep their votes where nobody stays: a cluster that is switched on again needs a majority of all', () => {
    expect(step('a b c', 'a b', 'b c', 'a b c')).toBeUndefined();
    expect(step('a b c', 'a b c', 'b c')).toBeUndefined();
  });

  it('keep their votes when they are off: nobody waits', () => {
    expect(step('a b c', 'a b', 'c')).toBeUndefined();
  });

  it('keep their votes while one that stays is lost', () => {
    expect(step('a b c', 'a', 'a b')).toBeUndefined();
  });
});
