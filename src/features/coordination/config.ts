import type { ClusterConfig } from '../../model/config.ts';
import {
  checkListen,
  checkPath,
  checkPorts,
  serviceBody,
} from '../../model/config-file/checks/listening-service.ts';
import { readSettings, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Findings, Place } from '../../model/config-file/findings.ts';
import { checkName } from '../../model/config-file/texts.ts';
import { complete } from '../../model/settings/setting.ts';
import { durationText } from '../../model/text/duration.ts';
import { coordinationSettings } from './config/settings.ts';
import type { CoordinationConfig } from './model.ts';

const shape = shapeOf(coordinationSettings);

export const featureConfig: FeatureConfig = {
  rank: 2,
  keys: [
    {
      kind: 'service',
      key: 'coordination',
      level: 6,
      settings: coordinationSettings,
      mainSetting: 'port',
    },
  ],
  read(file, _, root) {
    const coordination = readCoordination(file.coordination, root);
    return coordination === undefined ? {} : { coordination };
  },
  write: ({ coordination }) => serviceBody('coordination', coordinationSettings, coordination),
  remark: noteStrangeServers,
  earlySettings: ['remote-writes', 'local-writes', 'clear-text-passwords'].map(
    (key) => `coordination.${key}`,
  ),
  nodePlaces: [['coordination', 'nodes']],
};

/** Reads `coordination:`. Undefined where nothing is written: the cluster has no such service. */
function readCoordination(value: unknown, root: Place): CoordinationConfig | undefined {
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
  const min = durationText(sessionMinMs);
  const max = durationText(sessionMaxMs);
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

/** Nodes need not be written down; but where other servers are, one that is not is probably a mistake. */
function noteStrangeServers({ nodes, coordination }: ClusterConfig, findings: Findings): void {
  const names = Object.keys(nodes);
  const servers = coordination?.nodes ?? [];
  const unknown = servers.filter((node) => !names.includes(node));
  if (unknown.length === servers.length) return;
  for (const node of unknown) {
    const path = ['coordination', 'nodes', servers.indexOf(node)];
    findings.add(path, `${node} is not under \`nodes:\``, `nodes: ${names.join(', ')}`);
  }
}
