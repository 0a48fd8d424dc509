import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { OwnSettings } from '../../../src/features/needs/host/settings.ts';
import { removeScratch } from '../../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-settings-'));
afterAll(() => removeScratch(directory));

test('with SELinux, the file for udev and its new directory are labelled once', async () => {
  const file = join(directory, 'sysctl.d/own.conf');
  const restorecon = join(directory, 'restorecon');
  writeFileSync(restorecon, '#!/bin/sh\nls -d "$@" >> "$0.log"\n', { mode: 0o755 });
  const settings = new OwnSettings(file, restorecon);
  const needs = [{ device: 'gw', setting: { path: 'net/ipv4/conf/gw/arp_ignore', value: '1' } }];
  await settings.shareWithUdev(needs);
  await settings.shareWithUdev(needs);
  expect(readFileSync(`${restorecon}.log`, 'utf8')).toBe(`${dirname(file)}\n${file}\n`);
});
