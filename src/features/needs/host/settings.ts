import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { endText } from '../../../base/program-end.ts';
import {
  type KernelSetting,
  settingCommand,
  settingName,
  wrongValue,
} from '../../../model/readiness/kernel-settings.ts';
import { journal } from '../../../runtime/journal.ts';
import { ensureSetting, readSetting } from '../../../runtime/kernel-settings.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';
import { runProgram } from '../../../runtime/run-program.ts';

const udevFile = '/run/sysctl.d/zz-holdfast-devices.conf';

export function settingTrouble(setting: KernelSetting): Trouble | undefined {
  const found = wrongValue(setting, readSetting);
  if (found === undefined) return undefined;
  return { text: `${settingName(setting.path)} is ${found}`, fix: settingCommand(setting) };
}

/** The kernel settings that belong to the devices of holdfast. */
export class OwnSettings {
  readonly #file: string;
  readonly #restorecon: string | undefined;
  #shared: string | undefined;

  /** @param restorecon the program that sets labels; undefined: the host has no SELinux */
  constructor(
    file: string = udevFile,
    restorecon: string | undefined = existsSync('/sys/fs/selinux/enforce')
      ? 'restorecon'
      : undefined,
  ) {
    this.#file = file;
    this.#restorecon = restorecon;
  }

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
  async shareWithUdev(
    all: readonly { readonly setting: KernelSetting; readonly device: string }[],
  ): Promise<void> {
    const lines = all
      .filter(({ setting, device }) => setting.path.includes(`/${device}/`) && !setting.unless)
      .map(({ setting }) => `-${settingName(setting.path)} = ${setting.value}\n`);
    const text = [...new Set(lines)].join('');
    if (text === this.#shared) return;
    this.#shared = text;
    try {
      if (text === '') return rmSync(this.#file, { force: true });
      mkdirSync(dirname(this.#file), { recursive: true });
      writeFileSync(
        this.#file,
        `# holdfast writes this file for the devices of its virtual MACs.\n${text}`,
      );
      await this.#label();
    } catch (error) {
      journal('warning', `agent: udev may change the settings of virtual MACs: ${error}`);
    }
  }

  /** A new directory gets the label of /run, and SELinux does not let systemd-sysctl read files with that label. */
  async #label(): Promise<void> {
    if (this.#restorecon === undefined) return;
    const end = await runProgram([this.#restorecon, '--', dirname(this.#file), this.#file]);
    if (end.exitCode !== 0) throw new Error(endText(end));
  }
}
