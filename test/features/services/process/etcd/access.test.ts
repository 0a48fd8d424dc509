import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { EtcdFile } from '../../../../../src/features/services/model/etcd.ts';
import { readEtcdFile } from '../../../../../src/features/services/port/etcd-file.ts';
import { checkWrite, logIn } from '../../../../../src/features/services/process/etcd/access.ts';
import { membersOf } from '../../../../../src/features/services/process/etcd/members.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { UserFiles } from '../../../../../src/runtime/user-paths/user-files.ts';
import { removeScratch } from '../../../../remove-scratch.ts';

const usual = { port: 2379, listen: [], advertise: [], remoteWrites: false };
const tls = { certificate: '', key: '' };

test('other machines write only with users, an authority or `remote-writes`', () => {
  expect(() => checkWrite(usual, 'local-writer')).not.toThrow();
  expect(() => checkWrite(usual, 'local-reader')).toThrow('usermod');
  for (const more of [{}, { tls }]) {
    expect(() => checkWrite({ ...usual, ...more }, 'remote')).toThrow('may only read');
  }
  for (const more of [{ remoteWrites: true }, { users: [] }, { tls: { ...tls, authority: '' } }]) {
    expect(() => checkWrite({ ...usual, ...more }, 'remote')).not.toThrow();
  }
});

test('the list of members names other nodes only where the client can use them', () => {
  const nodes = [
    { node: nodeId('alpha'), address: '192.0.2.1' },
    { node: nodeId('bravo'), address: '2001:db8::2' },
  ];
  const urls = (more: Partial<EtcdFile>, asked: string, open: readonly string[]): string =>
    membersOf({ ...usual, ...more }, { self: 'alpha', nodes, open, asked, host: 'db:2379' })
      .flatMap((member) => (member as { readonly clientURLs: readonly string[] }).clientURLs)
      .join(' ');
  const own = 'http://db:2379';
  const both = 'http://db:2379 http://[2001:db8::2]:2379';
  expect(urls({}, '192.0.2.1', ['192.0.2.1'])).toBe(both);
  expect(urls({}, '198.51.100.1', ['198.51.100.1'])).toBe(own);
  expect(urls({}, '127.0.0.1', ['192.0.2.1'])).toBe(own);
  expect(urls({ remoteWrites: true }, '127.0.0.1', ['127.0.0.1'])).toBe(own);
  expect(urls({ remoteWrites: true }, '127.0.0.1', ['192.0.2.1'])).toBe(both);
  expect(urls({ advertise: ['http://a:1'] }, '192.0.2.1', [])).toBe('http://a:1');
});

test('a file that cannot be used closes the port instead of opening it to everyone', () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-users-'));
  onTestFinished(() => removeScratch(directory));
  const users = join(directory, 'users');
  const read = (text: string, more: object = {}): EtcdFile | string => {
    writeFileSync(users, text, { mode: 0o600 });
    return readEtcdFile({ ...usual, users, ...more }, 'test', new UserFiles());
  };
  const file = read('\uFEFF# shop\r\n\r\npatroni:a:b é \r\n') as EtcdFile;
  expect(JSON.stringify(file)).not.toContain(logIn(file, 'test', 'patroni', 'a:b é'));
  expect(read('')).toContain('has no line NAME:PASSWORD');
  expect(read('patroni secret')).toMatch(/closed on this node: line 1 .* NAME:PASSWORD/);
  expect(read('', { users: `${users}-missing` })).toContain('closed on this node');
  expect(read('a:b', { tls: { certificate: users, key: users } })).toContain('must be PEM files');
});
