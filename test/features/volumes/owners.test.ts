import { expect, it } from 'vitest';
import { DirectoryOwners } from '../../../src/features/volumes/host/directory-owners.ts';
import { namedBy, ownerFault } from '../../../src/features/volumes/model/owners.ts';

const directory = [{ path: '/var/lib/notes', kind: 'user', id: 999 }];

/** The fault after both hosts have seen each other's report. Their reports must not change any more. */
function faultOf(onAlpha, onBravo) {
  const [alpha, bravo] = [onAlpha, onBravo].map((users) => (theirs) => {
    const accounts = { user: new Map(Object.entries(users)), group: new Map() };
    return namedBy(accounts, directory, theirs);
  });
  const second = bravo(alpha([]));
  const first = alpha(second);
  expect(bravo(first)).toEqual(second);
  return ownerFault({ node: 'alpha', owners: first }, { node: 'bravo', owners: second });
}

it.each([
  [{ notes: 999 }, { other: 950, notes: 999 }],
  [{ notes: 999 }, { alias: 999, notes: 999 }],
  [{}, {}],
])('accepts %o beside %o', (onAlpha, onBravo) => {
  expect(faultOf(onAlpha, onBravo)).toBeUndefined();
});

it.each([
  [
    { notes: 999 },
    { notes: 950 },
    'on bravo, while none of its processes runs: usermod -u 999 notes',
  ],
  [
    { notes: 950 },
    { notes: 999 },
    'on alpha, while none of its processes runs: usermod -u 999 notes',
  ],
  [{ notes: 999 }, {}, 'on bravo, while none of its processes runs: useradd -u 999 notes'],
])('repairs the node that lacks the id: %o, %o', (onAlpha, onBravo, hint) => {
  expect(faultOf(onAlpha, onBravo)?.hint).toContain(hint);
});

it('gives no command if both nodes use the id, because either could be the right one', () => {
  const { text, hint } = faultOf({ notes: 999, redis: 998 }, { redis: 999, notes: 998 });
  expect(text).toContain('which is notes on alpha but redis on bravo');
  expect(hint).not.toContain('usermod');
});

it('does not compare with a node that has not seen the present owner yet', () => {
  const named = [{ ...directory[0], name: 'notes' }];
  const former = [{ ...directory[0], id: 0, name: 'root' }];
  for (const owners of [undefined, former])
    expect(ownerFault({ node: 'alpha', owners: named }, { node: 'bravo', owners })).toBeUndefined();
});

it('reads the owner of a directory, and the accounts of the host', async () => {
  const root = { path: '/', id: 0, name: 'root' };
  const owners = new DirectoryOwners();
  expect(owners.named(['/'], directory, [])).toMatchObject(directory);
  await expect
    .poll(() => owners.named(['/'], directory, []))
    .toEqual([
      { ...root, kind: 'user' },
      { ...root, kind: 'group' },
    ]);
});
