import { closeSync, constants, openSync, writeSync } from 'node:fs';

/** Names the kernel's log, `/dev/kmsg`. The unit file sets it; without it nothing is written. */
export const kernelLogVariable = 'HOLDFAST_KERNEL_LOG';

/** KERN_CRIT: the console shows it also after a boot with `quiet`. */
const PRIORITY = 2;
/** The kernel refuses a line of about 1000 bytes. */
const LINE_MAX_CHARS = 400;

/** One line for the kernel's log. Unlike the journal it reaches the console and netconsole before the call returns. */
export function logInKernel(path: string | undefined, text: string): void {
  if (!path) return;
  const line = text.replace(/\p{Cc}+/gu, ' ').slice(0, LINE_MAX_CHARS);
  try {
    const file = openSync(path, constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK);
    try {
      writeSync(file, `<${PRIORITY}>holdfast: ${line}\n`);
    } finally {
      closeSync(file);
    }
  } catch {
    // A container has no access to it.
  }
}
