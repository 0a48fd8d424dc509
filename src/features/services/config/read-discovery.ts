import {
  checkListen,
  checkPath,
  checkPorts,
} from '../../../model/config-file/checks/listening-service.ts';
import { readSettings, shapeOf } from '../../../model/config-file/declared-settings.ts';
import { readFields } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { shown } from '../../../model/config-file/shown.ts';
import { complete } from '../../../model/settings/setting.ts';
import type { DiscoveryConfig, TlsPaths } from '../model/discovery.ts';
import { discoverySettings } from './discovery-settings.ts';

const shape = shapeOf(discoverySettings);

/** A name in DNS (RFC 1035), in small letters because that is how clients write the domain. */
const domainPattern =
  /^(?=.{1,100}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/;

/** Reads `discovery:`. Undefined where nothing is written: the cluster has no such service. */
export function readDiscovery(value: unknown, root: Place): DiscoveryConfig | undefined {
  if (value === undefined) return undefined;
  const place = root.in('discovery');
  if (value === null) {
    place.add('has no value', '`discovery: {}` runs the service with its defaults');
    return undefined;
  }
  const fields = readFields(value, place, shape) ?? {};
  const config = complete(discoverySettings, readSettings(discoverySettings, fields, place));
  const { listen, httpPort, dnsPort, domain, tokens } = config;
  checkListen(listen, place);
  for (const [part, names] of Object.entries(config.listenFor ?? {})) {
    checkListen(names, place.in('listen-for'), part);
  }
  checkPorts(
    [
      [['http-port'], httpPort],
      [['dns-port'], dnsPort],
      [['tls', 'port'], config.tls?.port],
      [['etcd', 'port'], config.etcd?.port],
    ],
    place,
  );
  checkPath(tokens, 'file', place.in('tokens'));
  checkTls(config.tls, place);
  if (config.etcd !== undefined) checkEtcd(config.etcd, place.in('etcd'));
  if (!domainPattern.test(domain)) {
    place.in('domain').add(`'${shown(domain)}' is no domain`, 'such as consul or services.example');
  }
  return config;
}

function checkTls(tls: TlsPaths | undefined, place: Place): void {
  if (tls === undefined) return;
  for (const key of ['certificate', 'key', 'authority'] as const) {
    checkPath(tls[key], 'file', place.in('tls', key));
  }
  if (tls.certificate === undefined || tls.key === undefined) {
    place.in('tls').add('needs `certificate` and `key`');
  }
}

function checkEtcd(etcd: NonNullable<DiscoveryConfig['etcd']>, place: Place): void {
  const { listen, users, tls, advertise } = etcd;
  checkListen(listen, place);
  checkPath(users, 'file', place.in('users'));
  checkTls(tls, place);
  const scheme = tls === undefined ? 'http' : 'https';
  for (const [i, url] of advertise.entries()) {
    if (new RegExp(`^${scheme}://[\\w.:[\\]-]+:\\d{1,5}$`).test(url) && URL.canParse(url)) continue;
    const hint = `such as ${scheme}://alpha.example.org:${etcd.port}`;
    place.in('advertise', i).add(`'${shown(url)}' must be ${scheme}://HOST:PORT`, hint);
  }
}
