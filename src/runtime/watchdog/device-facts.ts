import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { release } from 'node:os';
import { basename } from 'node:path';
import type { WatchdogSetting } from '../../model/fencing/watchdog.ts';

export const sysDirectory = '/sys/class/watchdog';

/** WDIOF_MAGICCLOSE of linux/watchdog.h. */
const MAGIC_CLOSE = 0x100;

const driverNames = /wdt|dog|tco|i6300esb/i;
/** Parameters of drivers that may change when the timeout is set. */
const timeoutNames = /^(timeout|heartbeat|soft_margin|start_now)$/;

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
  const timeoutS = Number(read('timeout'));
  const state = read('state');
  const options = read('options');
  return {
    timeoutS: timeoutS > 0 ? timeoutS : undefined,
    isCounting: state === undefined ? undefined : state === 'active',
    isUnstoppable: read('nowayout') === '1',
    hasMagicClose: options === undefined ? undefined : (Number(options) & MAGIC_CLOSE) !== 0,
  };
}

/**
 * Changes with everything that the real time of a watchdog may depend on: device and timeout, the driver with its parameters,
 * the kernel, the machine and its firmware.
 */
export function deviceIdentity({ device, timeoutMs }: WatchdogSetting, sys = '/sys'): string {
  const ofDevice = ['identity', 'pretimeout', 'device/modalias'].map((name) =>
    attributeOf(device, name, `${sys}/class/watchdog`),
  );
  const ofMachine = ['product_uuid', 'board_name', 'bios_version'].map((name) =>
    textOf(`${sys}/class/dmi/id/${name}`),
  );
  // Softdog and the drivers of the old interface have no link from the device to their module.
  const drivers = namesIn(`${sys}/module`).filter((name) => driverNames.test(name));
  const ofDrivers = drivers.map((driver) => {
    const folder = `${sys}/module/${driver}/parameters`;
    const names = namesIn(folder).filter((name) => !timeoutNames.test(name));
    return [driver, names.map((name) => [name, textOf(`${folder}/${name}`)])];
  });
  const all = [device, timeoutMs, release(), ofDevice, ofMachine, ofDrivers];
  return createHash('sha256').update(JSON.stringify(all)).digest('hex');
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
  if (!existsSync(device)) return undefined;
  return textOf(`${sys}/${kernelName(realpathSync(device))}/${name}`);
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return undefined;
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return [];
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
