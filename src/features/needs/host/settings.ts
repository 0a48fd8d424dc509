import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  type KernelSetting,
  settingCommand,
  settingName,
  wrongValue,
} from '../../../model/readiness/kernel-settings.ts';
import { journal } from '../../../runtime/journal.ts';
import { ensureSetting, readSetting } from '../../../runtime/kernel-settings.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';

const udevFile = '/run/sysctl.d/zz-holdfast-devices.conf';

export function settingTrouble(setting: KernelSetting): Trouble | undefined {
  const found = wrongValue(setting, readSetting);
  if (found === undefined) return undefined;
  return { text: `${settingName(setting.path)} is ${found}`, fix: settingCommand(setting) };
}

/** The kernel settings that belong to the devices of holdfast. */
export class OwnSettings {
  #shared: string | undefined;

  repair(setting: KernelSetting): Trouble | undefined {
    const trouble = settingTrouble(setting);
    if (trouble === undefined) return undefined;
    if (ensureSetting(setting)) {
      journal('warning', `agent: ${trouble.text}: set it to ${setting.value} again`);
      return undefined;
    }
    const fix = 'let holdfast.service write to /proc/sys/net, or remove the parameter mac';
    return { text: `${trouble.text} and cannot be changed`, fix };
  }

  /** udev applies sysctl.d to a new device after the heart has set it up. There, a line with its name wins over all patterns. */
  shareWithUdev(
    all: readonly { readonly setting: KernelSetting; readonly device: string }[],
  ): void {
    const lines = all
      .filter(({ setting, device }) => setting.path.includes(`/${device}/`) && !setting.unless)
      .map(({ setting }) => `-${settingName(setting.path)} = ${setting.value}\n`);
    const text = [...new Set(lines)].join('');
    if (text === this.#shared) return;
    this.#shared = text;
    try {
      if (text === '') return rmSync(udevFile, { force: true });
      mkdirSync(dirname(udevFile), { recursive: true });
      writeFileSync(
        udevFile,
        `# holdfast writes this file for the devices of its virtual MACs.\n${text}`,
      );
    } catch (error) {
      journal('warning', `agent: udev may change the settings of virtual MACs: ${error}`);
    }
  }
}
