import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { installLinks, linkNames, removeLinks } from '../../src/cli/import/pacemaker-links.ts';
import { projectRoot } from '../lab/project.ts';

const program = '/usr/lib/holdfast/bin/holdfast';
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'pacemaker-links-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

describe('the links for the commands of Pacemaker', () => {
  it('can be installed twice, and removed twice', () => {
    installLinks(directory, program);
    installLinks(directory, program);
    expect(readdirSync(directory)).toEqual(linkNames);
    removeLinks(directory);
    removeLinks(directory);
    expect(readdirSync(directory)).toEqual([]);
  });

  it('point to the copy of holdfast that has installed them last', () => {
    installLinks(directory, '/srv/try/bin/holdfast');
    installLinks(directory, program);
    expect(readlinkSync(join(directory, 'crm_mon'))).toBe(program);
  });

  it.each([
    ['a file', (path: string) => writeFileSync(path, 'Pacemaker')],
    ['a broken link', (path: string) => symlinkSync('/nowhere/crm_mon', path)],
  ])('are not installed beside %s of another program', (_what, make) => {
    make(join(directory, 'crm_mon'));
    expect(() => installLinks(directory, program)).toThrow(/another program: \S+crm_mon$/);
    expect(readdirSync(directory)).toEqual(['crm_mon']);
  });

  it('are removed without a file that Pacemaker has installed later', () => {
    installLinks(directory, program);
    rmSync(join(directory, 'cibadmin'));
    writeFileSync(join(directory, 'cibadmin'), 'Pacemaker');
    removeLinks(directory);
    expect(readdirSync(directory)).toEqual(['cibadmin']);
  });

  it.each([
    ['bin/holdfast', ' | '],
    ['packaging/before-remove', ' '],
  ])('are all known to %s', (file, separator) => {
    expect(readFileSync(join(projectRoot, file), 'utf8')).toContain(linkNames.join(separator));
  });
});
