import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename } from 'node:path';

export const sysDirectory = '/sys/class/watchdog';

/** WDIOF_MAGICCLOSE of linux/watchdog.h. */
const MAGIC_CLOSE = 0x100;

/** What the kernel says about a watchdog without opening it. Drivers of the old interface, such as IPMI's, say nothing. */
export interface DeviceFacts {
  readonly timeoutS: number | undefined;
  readonly isCounting: boolean | undefined;
  /** `nowayout`: nothing stops the device once it counts. */
  readonly isUnstoppable: boolean;
  /** Only the letter V lets a close stop the device. Linux 6.1 does not say that. */
  readonly hasMagicClose: boolean | undefined;
}

export function deviceFacts(device: string, sys: string = sysDirectory): DeviceFacts {
  const read = (name: string): string | undefined => attributeOf(device, name, sys);
  const [timeoutS, state, options] = [Number(read('timeout')), read('state'), read('options')];
  return {
    timeoutS: timeoutS > 0 ? timeoutS : undefined,
    isCounting: state === undefined ? undefined : state === 'active',
    isUnstoppable: read('nowayout') === '1',
    hasMagicClose: options === undefined ? undefined : (Number(options) & MAGIC_CLOSE) !== 0,
  };
}

/** Whether the first process has the device open, as systemd does for `RuntimeWatchdogSec`. */
export function isHeldByInit(device: string, descriptors = '/proc/1/fd'): boolean {
  try {
    const name = kernelName(realpathSync(device));
    return readdirSync(descriptors).some(
      (fd) => kernelName(targetOf(`${descriptors}/${fd}`)) === name,
    );
  } catch {
    return false;
  }
}

function attributeOf(device: string, name: string, sys: string): string | undefined {
  try {
    return readFileSync(`${sys}/${kernelName(realpathSync(device))}/${name}`, 'utf8').trim();
  } catch {
    return undefined;
  }
}

/** The old name is that of the first device. */
function kernelName(path: string): string {
  return path === '/dev/watchdog' ? 'watchdog0' : basename(path);
}

function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return ''; // It was closed meanwhile.
  }
}
