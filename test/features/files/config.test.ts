import { describe, expect, it } from 'vitest';
import { maskedAs } from '../../../src/api/masked-answer.ts';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { fileResources, namesOtherFiles } from '../../../src/model/readiness/file-readiness.ts';
import { configOf } from '../../forecast/sample.ts';

const textWith = (files: string, more = ''): string =>
  `cluster: demo\nresources:\n  web: { agent: "systemd:nginx", files: { ${files} } }\n${more}`;

function problemsOf(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map(({ message }) => message);
}

describe('the setting files', () => {
  it('shows how a single path is written as a list', () => {
    expect(readConfig(textWith('paths: /etc/haproxy'))).toMatchObject({
      problems: [{ hint: 'write it in brackets: [/etc/haproxy]' }],
    });
  });

  it.each([
    ['paths: [/]', '/ contains /etc/holdfast, which belongs to holdfast'],
    ['paths: [/etc/]', '/etc contains /etc/holdfast'],
    ['paths: [//etc/holdfast/secrets]', 'is in /etc/holdfast'],
    ['paths: [/etc/shadow]', 'makes a host what it is'],
    ['paths: [/usr/bin]', 'a directory of the whole system'],
    ['paths: [/etc/nginx/../holdfast]', 'is not a plain absolute path'],
    ['paths: [nginx]', 'is not a plain absolute path'],
    ['paths: ["/etc/nginx/*.conf"]', 'takes no patterns'],
    ['paths: [/etc/nginx, /etc/nginx/conf.d]', 'already a part of /etc/nginx'],
    ['paths: [/etc/nginx, /etc/nginx/]', 'named twice'],
    ['paths: [/etc/nginx], exclude: [conf.d/own]', 'neither a name nor an absolute path'],
    ['paths: [/etc/nginx], exclude: [/etc/other]', 'is not below one of'],
    ['reload: false', 'must be a command'],
  ])('refuses %s', (files, message) => {
    expect(problemsOf(textWith(files))).toEqual([expect.stringContaining(message)]);
  });

  it.each([
    ['groups:\n  site: { members: [web], files: {} }\n', 'cannot be set here'],
    [
      '  disk: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv } }\n',
      'which disk mounts',
    ],
  ])('refuses it with %s', (more, message) => {
    expect(problemsOf(textWith('paths: [/srv/www]', more))).toEqual([
      expect.stringContaining(message),
    ]);
  });

  it('waits for the upgrade of all nodes', () => {
    expect(newerSettings(textWith('test: nginx -t'), { level: 15 })).toHaveLength(1);
  });

  it('hides its commands from the role view', () => {
    const [masked] = fileResources(
      maskedAs(configOf(textWith('paths: [/etc/nginx], test: check word, reload: off'))),
    ).values();
    expect(masked?.files).toMatchObject({ paths: ['/etc/nginx'], test: '***', reload: 'off' });
  });

  it.each([
    ['paths: [/etc/nginx/], exclude: [own], test: other', false],
    ['test: other', false],
    ['paths: [/etc/nginx]', true],
    ['paths: [/etc/nginx, /etc/ssh], exclude: [own]', true],
  ])('names other files with %s: %s', (files, isOther) => {
    const before = configOf(textWith('paths: [/etc/nginx], exclude: [own]'));
    expect(namesOtherFiles(before, configOf(textWith(files)))).toBe(isOther);
  });
});
