import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { cutLines, offeredValue } from '../../../src/features/secrets/cli/store-secret.ts';
import { SecretFiles } from '../../../src/features/secrets/host/secret-files.ts';
import { secretUses } from '../../../src/features/secrets/model.ts';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { passwordOf } from '../../../src/model/security/password-of.ts';
import { configOf } from '../../forecast/sample.ts';

const text = `cluster: demo
resources:
  db: { agent: "ocf:heartbeat:mysql", with: { replication_passwd: "secret://mysql" } }
groups:
  shop: { members: [db] }
fencing:
  devices:
    ipmi: { agent: fence_ipmilan, nodes: [alpha], secrets: { password: power } }
    rack: { agent: fence_apc, nodes: [alpha], secrets: { password: /etc/own } }
alerts:
  chat: { webhook: /etc/holdfast/secrets/chat, secrets: { authorization: token } }
`;

describe('secrets in the configuration', () => {
  it('are found with their users', () => {
    const found = secretUses(configOf(text)).map(({ name, user }) => `${user}: ${name}`);
    expect(found.toSorted()).toEqual(['chat: chat', 'chat: token', 'db: mysql', 'ipmi: power']);
  });

  it('are refused by name until all nodes know them', () => {
    const paths = newerSettings(text, { level: 11 }).map(({ path }) => path.at(-1));
    expect(paths).toEqual(['replication_passwd', 'password', 'authorization']);
  });
});

describe('the files of secrets', () => {
  const version = { name: 'db', id: 'one' };

  function directory(): string {
    const path = mkdtempSync(join(tmpdir(), 'holdfast-secrets-'));
    onTestFinished(() => rmSync(path, { recursive: true }));
    chmodSync(path, 0o700);
    return path;
  }

  it('keep the value of a file that an administrator has removed', () => {
    const path = directory();
    const files = new SecretFiles(path, 'cluster');
    files.keep(version, Buffer.from('value'));
    rmSync(join(path, 'db'));
    expect([files.has(version), String(files.value(version))]).toEqual([false, 'value']);
  });

  it('do not remove a newer value, the file of a person, or that of another cluster', () => {
    const path = directory();
    const files = new SecretFiles(path, 'cluster');
    files.keep(version, Buffer.from('old'));
    files.keep({ name: 'db', id: 'two' }, Buffer.from('new'));
    writeFileSync(join(path, 'own'), 'mine');
    new SecretFiles(path, 'former').keep({ name: 'mail', id: 'one' }, Buffer.from('kept'));
    files.remove(version);
    expect(files.versions()).toEqual([{ name: 'db', id: 'two' }]);
    expect(readFileSync(join(path, 'db'), 'utf8')).toBe('new');
  });
});

describe('the value of a secret', () => {
  const key = Buffer.from('\ufeffone\ntwo\r\n\n');
  const binary = Buffer.of(0xfe, 0xed, 0, 10);

  it('is stored byte for byte, and is a password without mark and last line breaks', () => {
    for (const bytes of [key, binary]) {
      expect(Buffer.from(offeredValue('key', bytes, 13).value, 'base64')).toEqual(bytes);
    }
    expect([passwordOf(key), passwordOf(binary)]).toEqual(['one\ntwo', undefined]);
  });

  it('is only that password while older nodes may get it, with a warning for a file', () => {
    const value = offeredValue('key', key, 12);
    expect([value, cutLines('key', key, value)]).toEqual([
      { value: 'one\ntwo' },
      [expect.stringContaining('loses its last line break')],
    ]);
    expect(() => offeredValue('key', binary, 12)).toThrow('needs feature level 13');
  });

  it('is neither empty nor larger than 32 KiB', () => {
    expect(() => offeredValue('key', Buffer.from('\n'), 13)).toThrow('is empty');
    expect(() => offeredValue('key', Buffer.alloc(32_769), 13)).toThrow('at most 32 KiB');
  });
});
