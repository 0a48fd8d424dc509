import { readSettings, shapeOf } from '../../model/config-file/declared-settings.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { checkListen, checkPath, checkPorts } from '../../model/config-file/listening-service.ts';
import { checkName } from '../../model/config-file/texts.ts';
import { durationText } from '../../model/duration.ts';
import { complete } from '../../model/settings/setting.ts';
import { coordinationSettings } from './config/settings.ts';
import type { CoordinationConfig } from './model.ts';

const shape = shapeOf(coordinationSettings);

/** Reads `coordination:`. Undefined where nothing is written: the cluster has no such service. */
export function readCoordination(value: unknown, root: Place): CoordinationConfig | undefined {
  if (value === undefined) return undefined;
  const place = root.in('coordination');
  if (value === null) {
    place.add('has no value', '`coordination: {}` runs the service with its defaults');
    return undefined;
  }
  const fields = readFields(value, place, shape) ?? {};
  const config = complete(coordinationSettings, readSettings(coordinationSettings, fields, place));
  checkListen(config.listen, place);
  for (const [i, node] of (config.nodes ?? []).entries()) {
    checkName(node, place.in('nodes', i), 'node');
    if (config.nodes?.indexOf(node) !== i) place.in('nodes', i).add(`${node} is listed twice`);
  }
  const { port, peerPort, adminPort, tls } = config;
  const ports = [
    [['port'], port],
    [['tls', 'port'], tls?.port],
    [['admin-port'], adminPort],
    [['peer-port'], peerPort],
  ] as const;
  checkPorts(ports, place);
  checkTimes(config, place);
  checkFiles(config, place);
  return config;
}

function checkTimes({ sessionMinMs, sessionMaxMs }: CoordinationConfig, place: Place): void {
  if (sessionMinMs <= sessionMaxMs) return;
  const [min, max] = [durationText(sessionMinMs), durationText(sessionMaxMs)];
  place.in('session').add(`session.min ≤ session.max does not hold: ${min} > ${max}`);
}

function checkFiles(
  { tls, superUser, saslUsers, directory }: CoordinationConfig,
  place: Place,
): void {
  const files = [
    [['tls', 'certificate'], tls?.certificate],
    [['tls', 'key'], tls?.key],
    [['tls', 'authority'], tls?.authority],
    [['super-user'], superUser],
    [['sasl-users'], saslUsers],
    [['directory'], directory],
  ] as const;
  for (const [path, file] of files) {
    checkPath(file, path[0] === 'directory' ? 'directory' : 'file', place.in(...path));
  }
  if ((tls?.certificate === undefined) === (tls?.key === undefined)) return;
  const missing = tls?.key === undefined ? 'key' : 'certificate';
  place.in('tls').add(`certificate and key belong together: add \`${missing}\``);
}
