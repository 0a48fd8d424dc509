import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import {
  parseSshSettings,
  parseSshTarget,
  readSshSettings,
  sshTargetText,
} from '../../../src/provision/ssh/ssh-settings.ts';
import { removeScratch } from '../../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'ssh-settings-'));
afterAll(() => removeScratch(directory));

describe('whom somebody named', () => {
  test.each([
    ['alpha', undefined, 'alpha', undefined],
    ['root@alpha', 'root', 'alpha', undefined],
    ['admin@192.0.2.1:2222', 'admin', '192.0.2.1', 2222],
    ['[2001:db8::1]:22', undefined, '2001:db8::1', 22],
    ['2001:db8::1', undefined, '2001:db8::1', undefined],
  ])('%s is understood', (text, user, host, port) => {
    const target = parseSshTarget(text);
    expect(target).toEqual({ user, host, port });
    if (target !== undefined) expect(parseSshTarget(sshTargetText(target))).toEqual(target);
  });

  test.each(['', 'a b', '-oProxyCommand=x', 'root@-x', 'alpha:0', 'alpha:70000', 'a:b:c', 'a@b@c'])(
    '%j is nobody',
    (text) => expect(parseSshTarget(text)).toBeUndefined(),
  );
});

describe('how a host is reached', () => {
  const target = { user: undefined, host: 'alpha', port: undefined };

  test('as ssh(1) itself reads its configuration: aliases, users, ports, jumps, files', async () => {
    const file = join(directory, 'config');
    writeFileSync(
      file,
      `Host alpha
  HostName 192.0.2.7
  User admin
  Port 2200
  ProxyJump gate@bastion:2222,inner
  IdentityFile /keys/one
  IdentityFile /keys/%r@%h-%p
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile /known/own /known/more
  GlobalKnownHostsFile /known/all
  HashKnownHosts yes
`,
    );
    expect(await readSshSettings(target, file)).toEqual({
      asked: 'alpha',
      certificateFiles: [],
      user: 'admin',
      host: '192.0.2.7',
      port: 2200,
      hostKeyAlias: undefined,
      identityFiles: ['/keys/one', '/keys/admin@192.0.2.7-2200'],
      identitiesOnly: true,
      agent: undefined,
      jumps: [
        { user: 'gate', host: 'bastion', port: 2222 },
        { user: undefined, host: 'inner', port: undefined },
      ],
      proxyCommand: undefined,
      knownHostsFiles: ['/known/own', '/known/more', '/known/all'],
      hashKnownHosts: true,
    });
    // What is typed wins over the file.
    const typed = await readSshSettings({ user: 'root', host: 'alpha', port: 22 }, file);
    expect([typed.user, typed.port]).toEqual(['root', 22]);
  });

  test('a mistake in the configuration is told in its own words', async () => {
    const file = join(directory, 'broken');
    writeFileSync(file, 'Host alpha\n  Prot 22\n');
    await expect(readSshSettings(target, file)).rejects.toThrow(/line 2: Bad configuration option/);
  });

  test('by the defaults of ssh(1) where there is none', () => {
    const settings = parseSshSettings('', { user: 'root', host: 'alpha', port: undefined });
    expect(settings).toMatchObject({ user: 'root', host: 'alpha', port: 22, jumps: [] });
    expect(settings.identityFiles.map((file) => file.replace(/.*\//, ''))).toEqual([
      'id_ed25519',
      'id_ecdsa',
      'id_rsa',
    ]);
  });
});
