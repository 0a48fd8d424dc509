import { readMap } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { checkNativeParameters } from '../../../model/config-file/native-parameters.ts';
import { shown } from '../../../model/config-file/shown.ts';
import { readTexts } from '../../../model/config-file/texts.ts';
import { resourceId } from '../../../model/ids.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { isAddress } from '../../../model/network/ip-address.ts';
import { parseNetwork } from '../../../model/network/networks.ts';
import { namesClients, usualClients } from '../model/access.ts';
import type { DatabaseConfig } from '../model/database.ts';
import { checkServerSetting } from './server-settings.ts';

const SETTING_PREFIX = 'settings.';

/** Reads `with` of the resource at `place`. Wrong values are reported and left out. */
export function readDatabase(value: unknown, place: Place): DatabaseConfig {
  const at = place.in('with');
  const { settings, ...others } = readMap(value, at) ?? {};
  const list = Array.isArray(others.clients) && { clients: others.clients.join(',') || 'none' };
  const texts = readTexts({ ...others, ...list }, at);
  checkNativeParameters({ kind: 'postgresql' }, texts, place);
  const valid = (key: string, test: (text: string) => boolean, wanted: string) => {
    const text = texts[key];
    if (text === undefined || test(text)) return text;
    at.in(key).add(`must be ${wanted}, not '${shown(text)}'`);
    return undefined;
  };
  const [address, readers] = ['address', 'readers'].map((key) =>
    valid(key, hasPrefix, 'an IP address with a prefix length, such as 192.0.2.150/24'),
  );
  if (readers !== undefined && readers.split('/')[0] === address?.split('/')[0])
    at.in('readers').add('must differ from `address`');
  const cluster = valid(
    'cluster',
    (text) => /^\d+\/\w+$/.test(text),
    'a version and a name from pg_lsclusters, such as 15/main',
  );
  const alone = valid('without-replica', (it) => /^(continue|wait)$/.test(it), 'continue or wait');
  const usual = usualClients(address);
  const named =
    texts.clients === undefined ? undefined : readClients(texts.clients, at.in('clients'));
  return {
    name: resourceId(place.key),
    ...(address && { address }),
    ...(readers && { readers }),
    ...(cluster && { cluster }),
    clients: named ?? usual,
    ...(usual.length > 0 && named?.join() === usual.join() && { namesUsualClients: true }),
    withoutReplica: alone === 'wait' ? 'wait' : 'continue',
    settings: readServerSettings(settings, texts, at),
  };
}

/** The inverse of `readDatabase`, without default values. */
export function parametersOf(database: DatabaseConfig): Texts {
  const { address, readers, cluster, clients, withoutReplica, settings } = database;
  return {
    ...(address && { address }),
    ...(readers && { readers }),
    ...(cluster && { cluster }),
    ...(namesClients(database) && { clients: clients.join(',') || 'none' }),
    ...(withoutReplica === 'wait' && { 'without-replica': withoutReplica }),
    ...Object.fromEntries(
      Object.entries(settings).map(([name, value]) => [SETTING_PREFIX + name, value]),
    ),
  };
}

function hasPrefix(text: string): boolean {
  return isAddress(text) && text.includes('/');
}

function readClients(text: string, place: Place): readonly string[] {
  if (text === 'none') return [];
  return text
    .trim()
    .split(/[\s,]+/)
    .flatMap((word) => {
      const network = hasPrefix(word) ? parseNetwork(word) : undefined;
      const hint = 'such as 192.0.2.0/24, several with commas, or none';
      if (network === undefined) place.add(`'${shown(word)}' is not a network`, hint);
      return network ?? [];
    });
}

/** They stand in the map `settings`, or beside it as `settings.NAME`. */
function readServerSettings(map: unknown, texts: Texts, place: Place): Texts {
  const nested = Object.entries(readTexts(map, place.in('settings'))).map(
    ([key, value]) => [key, value, place.in('settings', key)] as const,
  );
  const dotted = Object.entries(texts)
    .filter(([key]) => key.startsWith(SETTING_PREFIX))
    .map(([key, value]) => [key.slice(SETTING_PREFIX.length), value, place.in(key)] as const);
  const settings = new Map<string, string>();
  for (const [key, value, at] of [...nested, ...dotted]) {
    const name = key.toLowerCase();
    if (settings.has(name)) at.addKey(`${shown(name)} is set twice`);
    checkServerSetting(name, value, at);
    settings.set(name, value);
  }
  return Object.fromEntries(settings);
}
