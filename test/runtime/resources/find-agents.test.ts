import { chmodSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { unitName } from '../../../src/model/agents/unit-name.ts';
import { findAgents, writableByOthers } from '../../../src/runtime/resources/find-agents.ts';
import { slicePath } from '../../../src/runtime/systemd/unit-groups.ts';
import { UserPaths } from '../../../src/runtime/user-paths/user-paths.ts';
import { removeScratch } from '../../remove-scratch.ts';

describe('agents of this host', () => {
  let directory = '';
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-agents-'));
  });
  afterEach(() => removeScratch(directory));

  function write(path: string, mode: number): string {
    const full = join(directory, path);
    mkdirSync(join(full, '..'), { recursive: true });
    writeFileSync(full, '');
    chmodSync(full, mode);
    return full;
  }

  test('programs are listed by class and name, and what lies beside them is not', async () => {
    write('ocf/resource.d/heartbeat/nginx', 0o755);
    write('ocf/resource.d/heartbeat/IPaddr2', 0o755);
    write('ocf/resource.d/heartbeat/notes.txt', 0o644);
    write('ocf/resource.d/heartbeat/.ocf-shellfuncs', 0o755);
    write('ocf/resource.d/other/thing.sh', 0o755);
    write('init.d/old', 0o755);
    write('plugins/check_http', 0o755);
    write('plugins/utils.sh', 0o755);
    write('units/web.service', 0o644);
    write('units/getty@.service', 0o644);
    write('units/web.socket', 0o644);
    const places = {
      ocfRoot: join(directory, 'ocf'),
      lsbDirectory: join(directory, 'init.d'),
      unitDirectories: [join(directory, 'units'), join(directory, 'none')],
      pluginDirectories: [join(directory, 'plugins')],
    };
    expect(await findAgents(places)).toEqual([
      ...['address', 'check', 'container', 'notify', 'postgresql', 'process'],
      ...['ocf:heartbeat:IPaddr2', 'ocf:heartbeat:nginx'],
      ...['lsb:old', 'check:check_http', 'systemd:web'],
    ]);
  });

  test('a program that others can change, itself or through a directory or link, is told', async () => {
    const path = write('a/b/agent', 0o755);
    expect(await writableByOthers(path, new UserPaths())).toBeUndefined();
    const link = join(directory, 'link');
    symlinkSync(path, link);
    expect(await writableByOthers(link, new UserPaths())).toBeUndefined();
    chmodSync(join(directory, 'a'), 0o770);
    expect(await writableByOthers(link, new UserPaths())).toMatch(
      /\/a can be written by others \(mode 770\)/,
    );
    chmodSync(join(directory, 'a'), 0o755);
    chmodSync(path, 0o757);
    expect(await writableByOthers(path, new UserPaths())).toMatch(/agent can be written by others/);
  });

  test('units and slices have the names that systemd gives them', async () => {
    expect(['web', 'web.service', 'data.mount', 'a.b'].map(unitName)).toEqual([
      ...['web.service', 'web.service', 'data.mount', 'a.b.service'],
    ]);
    expect(slicePath('system.slice')).toBe('/system.slice');
    expect(slicePath('a-b-c.slice')).toBe('/a.slice/a-b.slice/a-b-c.slice');
    expect(slicePath('-.slice')).toBe('/');
  });
});
