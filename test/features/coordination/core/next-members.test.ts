import { expect, test } from 'vitest';
import type { RaftConfiguration } from '../../../../src/core/raft/entry.ts';
import type { ServiceMember } from '../../../../src/features/coordination/core/contract.ts';
import { nextMembers } from '../../../../src/features/coordination/core/next-members.ts';
import type { NodeId } from '../../../../src/model/ids.ts';

/** `a b +c` are two voters and a learner. */
function configuration(text: string): RaftConfiguration {
  const names = text.split(' ').filter((name) => name !== '');
  return {
    voters: names.filter((name) => !name.startsWith('+')) as NodeId[],
    learners: names.filter((name) => name.startsWith('+')).map((name) => name.slice(1) as NodeId),
  };
}

function wanted(text: string): readonly ServiceMember[] {
  const { voters, learners } = configuration(text);
  return [
    ...voters.map((node) => ({ node, votes: true })),
    ...learners.map((node) => ({ node, votes: false })),
  ];
}

test.each([
  ['new servers first get the log', 'a', 'a b c', 'b c', 'a +b +c'],
  ['then they vote, one after the other', 'a +b +c', 'a b c', 'b c', 'a b +c'],
  ['a server that does not answer gets no vote', 'a +b +c', 'a b c', 'c', 'a c +b'],
  ['one that only follows never votes', 'a +b', 'a +b', 'b', undefined],
  ['a voter stays until its replacement votes', 'a b c +d', 'a b d', 'b c d', 'a b c d'],
  ['a silent one goes before that', 'a b c +d', 'a b d', 'b d', 'a b +d'],
  ['a removed voter goes', 'a b c', 'a b', 'b c', 'a b'],
  ['a voter stays while its replacement does not answer', 'a b c +d', 'a b d', 'b c', undefined],
  ['but not if enough others remain', 'a b c d +e', 'a b d e', 'b c d', 'a b d +e'],
  ['a voter stays while the others have no majority without it', 'a b c', 'a b', 'c', undefined],
  ['so does the leader', 'a b c', 'b c', 'b', undefined],
  ['a removed learner goes', 'a +b', 'a', 'b', 'a'],
  ['a voter that only follows from now on stays as a learner', 'a b', 'a +b', 'b', 'a +b'],
  ['the last voter stays', 'a', 'b', '', 'a +b'],
  ['nothing changes where all is as wanted', 'a b c', 'a b c', '', undefined],
])('%s', (_, present, members, up, next) => {
  const isUp = (node: NodeId): boolean => node === 'a' || up.includes(node);
  const expected = next === undefined ? undefined : configuration(next);
  const found = nextMembers(configuration(present), wanted(members), isUp);
  expect(found).toEqual(expected);
});
