import { expect, test } from 'vitest';
import { accountCreations } from '../../../src/provision/remote/origin/accounts.ts';
import { volumeAccounts } from '../../../src/provision/remote/volume-accounts.ts';

const path = '/var/lib/mysql';
const owners = [
  { path, kind: 'user', id: 105, name: 'mysql' },
  { path, kind: 'group', id: 111, name: 'mysql' },
];
const root = 'user root:x:0:0::/root:/bin/sh\ngroup root:x:0:\n';
const alpha = `${root}user mysql:x:105:111::/nonexistent:/bin/false
user dumps:x:106:111::/srv:/bin/sh\nuser other:x:107:0::/:/bin/sh\ngroup mysql:x:111:
owner user 105\nowner user 106\nowner group 0\n`;

/** `self` is asked and prints `asked`; the new server has the accounts `present`. */
function accountsFor(former: string, self: string, asked: string, present = root) {
  const volumes = [{ paths: [path], nodes: ['alpha', 'bravo'], copies: { alpha: { owners } } }];
  const members = ['alpha', 'bravo', 'gamma'].map((node) => ({ node }));
  const remote = { host: 'spare', read: async () => ({ stdout: present }) };
  const status = { self, nodes: {}, facts: { volumes, members } };
  return volumeAccounts(remote, { read: async () => asked }, status, former);
}

test('a server that takes over a copy gets the owners of its files', async () => {
  const { accounts, faults } = await accountsFor('bravo', 'alpha', alpha);
  expect([faults, accountCreations(accounts)]).toEqual([
    [],
    [
      "groupadd -r -g 111 'mysql'",
      "useradd -r -M -u 105 -g 111 -d '/nonexistent' -s '/bin/false' 'mysql'",
      "useradd -r -M -u 106 -g 111 -d '/srv' -s '/bin/sh' 'dumps'",
    ],
  ]);
});

test('a witness that is asked takes the owners from the reports, and not from its own accounts', async () => {
  const { accounts } = await accountsFor('bravo', 'gamma', `${root}user ntp:x:105:0::/:/bin/sh\n`);
  expect(accounts.map(({ kind, name, id }) => `${kind} ${name} ${id}`)).toEqual([
    'group mysql 111',
    'user mysql 105',
  ]);
});

test('an id that another account has is a fault, except on a server without a copy', async () => {
  const present = `${root}user ntp:x:105:0::/:/bin/sh\n`;
  expect((await accountsFor('bravo', 'alpha', alpha, present)).faults).toMatchObject([
    { severity: 'fault', text: expect.stringContaining('needs the id 105 for the user mysql') },
  ]);
  expect(await accountsFor('delta', 'alpha', alpha, present)).toBeUndefined();
});
