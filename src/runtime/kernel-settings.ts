import { writeFileSync } from 'node:fs';
import { type KernelSetting, wrongValue } from '../model/readiness/kernel-settings.ts';
import { readText } from './gate/proc.ts';

/** A `ReadSetting` of this host. */
export function readSetting(path: string): string | undefined {
  return readText(`/proc/sys/${path}`)?.trim().replaceAll('\t', ' ');
}

/** Writes a setting that is wrong, and reads it back. False: it is still wrong. */
export function ensureSetting(setting: KernelSetting): boolean {
  if (wrongValue(setting, readSetting) === undefined) return true;
  try {
    writeFileSync(`/proc/sys/${setting.path}`, setting.value);
  } catch {
    // A container may not change it, or its device has just been deleted.
  }
  return wrongValue(setting, readSetting) === undefined;
}
