import { describe, expect, test } from 'vitest';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

function remarksOn(text: string): readonly string[] {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(read.problems[0]?.message);
  const remarks = configRemarks(text, read.config).map(({ message }) => message);
  return remarks.filter((message) => message.includes('cannot work'));
}

function named(text: string): readonly string[] {
  const { notes } = importCib(text, 0);
  return notes.flatMap((note) => /^resource (\S+) cannot work/.exec(note.text)?.[1] ?? []);
}

describe('agents that need Pacemaker or corosync', () => {
  const storage = `node one
    primitive dlm ocf:pacemaker:controld
    primitive locks lvmlockd
    primitive volume LVM-activate params vgname=a vg_access_mode=lvmlockd
    primitive files Filesystem params device=/dev/a/b directory=/b fstype=gfs2
    primitive own LVM-activate params vgname=c vg_access_mode=system_id
    primitive plain Filesystem params device=/dev/c/d directory=/d fstype=xfs
    group storage dlm locks volume files
    clone everywhere storage`;

  test('are named by the import, and by the check of its result', () => {
    expect(named(storage)).toEqual(['dlm', 'locks', 'volume', 'files']);
    expect(remarksOn(importCib(storage, 0).text)).toHaveLength(4);
  });

  test('booth is left out, with what replaces it, and the rule about its ticket stays', () => {
    const { text, problems } = importCib(
      `node one
      primitive geo-ip IPaddr2 params ip=192.0.2.50
      primitive geo ocf:pacemaker:booth-site params config=shop op monitor interval=10s
      group geo-group geo-ip geo
      primitive shop systemd:shop
      order first Mandatory: geo shop
      rsc_ticket needed main: shop loss-policy=stop`,
      0,
    );
    expect(problems).toEqual([]);
    expect(text).not.toContain('booth-site');
    expect(text).toContain('docs/guides/tickets.md');
    expect(text).toMatch(/ticket:\s+name: main/);
  });

  test.each([
    ['ocf:pacemaker:booth-site', 1],
    ['systemd:booth@shop', 1],
    ['systemd:dlm.service', 1],
    ['ocf:lvm2:clvmd', 1],
    ['systemd:o2cb', 0],
    ['systemd:phonebooth', 0],
  ])('%s in a file of holdfast gets %i remarks', (agent, count) => {
    expect(remarksOn(`cluster: a\nresources:\n  it: { agent: "${agent}" }\n`)).toHaveLength(count);
  });
});
