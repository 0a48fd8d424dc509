import { describe, expect, test } from 'vitest';
import {
  isAddressRange,
  isInRange,
} from '../../../../src/features/coordination/tree/address-range.ts';
import {
  addressIdentity,
  certificateIdentity,
  digestIdentities,
  digestOf,
} from '../../../../src/features/coordination/tree/identities.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { textOf, WireReader } from '../../../../src/features/coordination/tree/wire.ts';
import { type AclItem, create, read, remove, setAcl, setData } from './requests.ts';
import { type Answer, TestServer } from './test-server.ts';

function aclOf({ record }: Answer): readonly string[] {
  const input = new WireReader().reset(record);
  return Array.from(
    { length: input.int() },
    () => `${input.int()} ${textOf(input.text())}:${textOf(input.text())}`,
  );
}

const only = (scheme: string, id: string, rights = 31): { readonly acl: readonly AclItem[] } => ({
  acl: [{ rights, scheme, id }],
});

describe('ACLs', () => {
  test('digests are those of ZooKeeper', () => {
    expect(digestOf('super:test')).toBe('super:D/InIHSb7yEEbrWz8b9l71RjZJU=');
  });

  test('a node is open to those whom its list names, and to the super user', () => {
    const server = new TestServer();
    const ann = server.open([
      addressIdentity('192.0.2.7'),
      ...digestIdentities('ann:x', undefined),
    ]);
    const other = server.open();
    const admin = server.open(digestIdentities('root:y', digestOf('root:y')));
    expect(ann.send(create('/mine', only('auth', ''))).error).toBe(0);
    expect(other.errors(read(op.getData, '/mine'), setData('/mine', ''))).toEqual([-102, -102]);
    expect(other.errors(read(op.exists, '/mine'), read(op.getAcl, '/mine'))).toEqual([-102, -102]);
    expect(ann.errors(read(op.getData, '/mine'), create('/mine/a'))).toEqual([0, 0]);
    expect(admin.errors(setData('/mine', 'z'), remove('/mine/a'))).toEqual([0, 0]);
    expect(aclOf(ann.send(read(op.getAcl, '/mine')))).toEqual([`31 digest:${digestOf('ann:x')}`]);
  });

  test('the right to delete is that of the parent', () => {
    const client = new TestServer().open();
    client.send(create('/a', only('world', 'anyone', 31 - 8)));
    client.send(create('/a/b'));
    expect(client.send(remove('/a/b')).error).toBe(code.notAllowed);
  });

  test('who may read a list but not change it sees no hashes of passwords', () => {
    const server = new TestServer();
    const client = server.open();
    const acl = [...only('digest', 'ann:hash').acl, ...only('world', 'anyone', 1).acl];
    client.send(create('/a', { acl }));
    expect(aclOf(client.send(read(op.getAcl, '/a')))).toEqual([
      '31 digest:ann:x',
      '1 world:anyone',
    ]);
  });

  test('lists that no client could match are refused', () => {
    const client = new TestServer().open();
    const bad = [
      ...[only('auth', ''), only('world', 'all'), only('digest', 'ann'), only('digest', 'a:b:c')],
      ...[only('ip', '1.2.3'), only('ip', '1.2.3.4/33'), only('kerberos', 'a'), { acl: [] }],
    ];
    expect(bad.map((acl) => client.send(create('/a', acl)).error)).toEqual(
      bad.map(() => code.badAcl),
    );
  });

  test('setACL needs the right of an admin and the version of the list', () => {
    const server = new TestServer();
    const client = server.open([certificateIdentity('CN=app,O=shop')]);
    client.send(create('/a'));
    const { acl } = only('x509', 'CN=app,O=shop');
    expect(client.errors(setAcl('/a', acl, 1), setAcl('/a', acl, 0), setAcl('/a', [], 1))).toEqual([
      -103, 0, -114,
    ]);
    expect(server.open().send(setAcl('/a', acl)).error).toBe(code.notAllowed);
    expect(client.errors(setAcl('/a', acl, 1), setAcl('/no', acl), setAcl('a', acl))).toEqual([
      0, -101, -8,
    ]);
  });

  test('address ranges', () => {
    expect(isInRange('192.0.2.7', '192.0.2.0/24')).toBe(true);
    expect(isInRange('192.0.3.7', '192.0.2.0/24')).toBe(false);
    expect(isInRange('192.0.3.7', '192.0.2.0/23')).toBe(true);
    expect(isInRange('192.0.2.7', '192.000.02.007')).toBe(true);
    expect(isInRange('10.1.2.3', '0.0.0.0/0')).toBe(true);
    expect(isInRange('2001:db8::1', '2001:db8::/32')).toBe(true);
    expect(isInRange('2001:db8:0:0:0:0:0:1', '2001:db8::1')).toBe(true);
    expect(isInRange('192.0.2.7', '::/0')).toBe(false);
    const bad = [
      '',
      '1.2.3.4.5',
      '1.2.3.256',
      '1::2::3',
      '1:2',
      ':::',
      'g::',
      '1.2.3.4/',
      '::/129',
    ];
    expect(bad.filter(isAddressRange)).toEqual([]);
  });
});
