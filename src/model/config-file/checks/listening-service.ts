import { isListenName } from '../../network/listen-addresses.ts';
import { type Given, type Settings, usualValues } from '../../settings/setting.ts';
import { settingsBody } from '../declared-settings.ts';
import type { Place } from '../findings.ts';
import type { Plain } from '../plain.ts';
import { shown } from '../shown.ts';

/** Checks of the settings of a service for clients: the place is its section of the file. */
export function checkListen(listen: readonly string[], place: Place, key = 'listen'): void {
  for (const [i, name] of listen.entries()) {
    if (isListenName(name)) continue;
    const hint = 'such as 192.0.2.1, 192.0.2.0/24 or eth1';
    place.in(key, i).add(`'${shown(name)}' is no IP address, network or device`, hint);
  }
}

type PortSetting = readonly [path: readonly string[], port: number | undefined];

/** One process listens on all of them, and possibly on the same address. */
export function checkPorts(ports: readonly PortSetting[], place: Place): void {
  for (const [i, [path, number]] of ports.entries()) {
    const same = ports.slice(0, i).find(([, other]) => number !== undefined && other === number);
    if (same === undefined) continue;
    place.in(...path).add(`${number} is already the \`${same[0].join('.')}\` of this service`);
  }
}

export function checkPath(
  path: string | undefined,
  what: 'directory' | 'file',
  place: Place,
): void {
  if (path === undefined || /^\/[^\r\n\0]+$/.test(path)) return;
  place.add(`must be the absolute path of a ${what}`);
}

/** A service of the cluster as a whole, without default values. Its key alone switches it on. */
export function serviceBody<T extends Settings>(
  key: string,
  settings: T,
  service: Given<T> | undefined,
): Plain {
  if (service === undefined) return {};
  return { [key]: settingsBody(settings, service, usualValues(settings)) };
}
