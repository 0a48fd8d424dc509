import { expect, test } from 'vitest';
import {
  decryptRules,
  encryptRules,
  flatRules,
} from '../../../src/features/postgresql/host/server/rule-texts.ts';
import { accessChanges, admittedClients } from '../../../src/features/postgresql/model/access.ts';
import { configOf } from '../../forecast/sample.ts';

function config(more = '') {
  return configOf(`cluster: demo
resources:
  db: { agent: postgresql, with: { address: 192.0.2.150/24, ${more} } }`);
}

function flat(files) {
  const reader = {
    read: async (path) => files[path],
    list: async (directory) =>
      Object.keys(files).flatMap((it) =>
        it.startsWith(`${directory}/`) ? it.split('/').at(-1) : [],
      ),
  };
  return flatRules(reader, '/etc/hba');
}

test.each([
  ['', false, ['192.0.2.0/24']],
  ['', true, []],
  ['clients: 192.0.2.0/24', true, ['192.0.2.0/24']],
  ['clients: 10.0.0.0/8', true, ['10.0.0.0/8']],
  ['clients: none', false, []],
])('with "%s", a database that was in use (%s) admits %j', (more, wasInUse, networks) => {
  expect(admittedClients(config(more).databases[0], { wasInUse })).toEqual(networks);
});

test('an upgrade lists the clients that it can shut out', () => {
  const facts = { level: 29, replicaSets: [{ resource: 'db-server', primary: { node: 'bravo' } }] };
  expect(accessChanges(config(), facts)).toMatchObject([
    {
      subject: 'db',
      text: expect.stringContaining('192.0.2.0/24 that use no TLS or log in as a superuser'),
      fix: expect.stringMatching(/on bravo.*host DATABASE USER 192.0.2.0\/24 scram-sha-256$/),
    },
    { subject: 'db', text: expect.stringContaining('its replicas will get pg_hba.conf') },
  ]);
  expect(accessChanges(config('clients: none'), facts)).toHaveLength(1);
  expect(accessChanges(config(), { ...facts, level: 30 })).toEqual([]);
});

test('rules travel with the contents of the files that they name', async () => {
  const text = await flat({
    '/etc/hba': `local postgres holdfast_agent peer # added by holdfast
# include nothing, @nobody
include "more rules" # a comment
include_if_exists absent
include_dir /rules.d
host @lists/databases,"@plain" \\
  @lists/users all reject # @nobody
host all a@b all ldap ldapsuffix="@example.org"`,
    '/etc/more rules': 'local all all peer',
    '/etc/lists/databases': 'shop, "two words" # and\n@deeper\n',
    '/etc/lists/deeper': 'reports',
    '/etc/lists/users': 'ann\nbob\n',
    '/rules.d/2.conf': 'second\n',
    '/rules.d/1.conf': 'first\n',
    '/rules.d/.1.conf': 'hidden\n',
    '/rules.d/1.conf.old': 'old\n',
  });
  expect(text).toBe(`# include nothing, @nobody
local all all peer
first
second
host shop,"two words",reports,"@plain"   ann,bob all reject # @nobody
host all a@b all ldap ldapsuffix="@example.org"
`);
  expect(await flat({ '/etc/hba': text })).toBe(text);
});

test('rules that name a missing file, or themselves, do not travel', async () => {
  await expect(flat({ '/etc/hba': 'host all @gone all reject' })).rejects.toThrow('/etc/gone');
  await expect(flat({ '/etc/hba': 'include hba' })).rejects.toThrow('includes itself');
});

test('only a node with the secret reads or writes the published rules', () => {
  const rules = { hba: 'ldapbindpasswd=hidden', ident: '' };
  const text = encryptRules(rules, 'secret');
  expect(String(Buffer.from(text.split(': ')[1], 'base64'))).not.toContain('hidden');
  expect(decryptRules(text, 'secret')).toEqual(rules);
  expect(decryptRules(text, 'another')).toBeUndefined();
  for (const other of ['', 'a comment of the administrator'])
    expect(decryptRules(other, 'secret')).toBeUndefined();
});
