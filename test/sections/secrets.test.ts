import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SecretFiles } from '../../src/features/secrets/host/secret-files.ts';
import { secretUses } from '../../src/features/secrets/model.ts';
import { newerSettings } from '../../src/model/config-file/newer-settings.ts';
import { configOf } from '../forecast/sample.ts';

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
    files.keep(version, 'value');
    rmSync(join(path, 'db'));
    expect([files.has(version), files.value(version)]).toEqual([false, 'value']);
  });

  it('do not remove a newer value, the file of a person, or that of another cluster', () => {
    const path = directory();
    const files = new SecretFiles(path, 'cluster');
    files.keep(version, 'old');
    files.keep({ name: 'db', id: 'two' }, 'new');
    writeFileSync(join(path, 'own'), 'mine');
    new SecretFiles(path, 'former').keep({ name: 'mail', id: 'one' }, 'kept');
    files.remove(version);
    expect(files.versions()).toEqual([{ name: 'db', id: 'two' }]);
    expect(readFileSync(join(path, 'db'), 'utf8')).toBe('new');
  });
});
