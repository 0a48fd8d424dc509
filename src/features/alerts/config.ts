import { isSeq } from 'yaml';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import { removeEntries, staysWithout } from '../../model/config-file/edits/forget-name.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import { secretPattern } from '../../model/config-file/read-fencing.ts';
import { type ResourceNames, reportUnknownName } from '../../model/config-file/read-resources.ts';
import { anything } from '../../model/config-file/shape-parts.ts';
import { shown } from '../../model/config-file/shown.ts';
import { checkSecretFiles, readNamed } from '../../model/config-file/texts.ts';
import { complete, type Given, usualValues, type Written } from '../../model/settings/setting.ts';
import { isMailAddress } from '../../model/text/mail-address.ts';
import { alertSettings } from './config/settings.ts';
import { type AlertChannel, type AlertConfig, alertDefaults } from './model.ts';

type Fields = Written<typeof alertSettings>;

const shape = { ...shapeOf(alertSettings), with: anything, secrets: anything };
const channels = ['script', 'mail', 'webhook', 'syslog'] as const;
const facilities =
  /^(?:auth|authpriv|cron|daemon|ftp|kern|lpr|mail|news|syslog|user|uucp|local[0-7])$/;
const hostPattern = /^[A-Za-z0-9[][A-Za-z0-9.:\]-]*$/;

export const featureConfig: FeatureConfig = {
  rank: 1,
  keys: [{ kind: 'named', key: 'alerts', each: 'alert', shape: shapeOf(alertSettings) }],
  read(file, { names }, root) {
    const alerts = readAlerts(file.alerts, names, root);
    return alerts === undefined ? {} : { alerts };
  },
  write: ({ alerts }) => some('alerts', alertsBody(alerts)),
  // An alert that was only for this resource goes with it.
  forgetResource: (document, name) =>
    removeEntries(document, 'alerts', 'alert', (alert) => {
      const list = alert.get('resources', true);
      return isSeq(list) && !staysWithout(list, name);
    }),
};

/** Reads `alerts:`. Undefined where nothing is written. */
function readAlerts(
  value: unknown,
  names: ResourceNames,
  root: Place,
): readonly AlertConfig[] | undefined {
  if (value === undefined || value === null) return undefined;
  const read = (item: unknown, place: Place) => readAlert(item, place, names);
  return readNamed(value, root.in('alerts'), 'alert', read).map(([, alert]) => alert);
}

function readAlert(value: unknown, place: Place, known: ResourceNames): AlertConfig {
  const fields = readFields(value, place, shape) ?? {};
  const written = readSettings(alertSettings, fields, place);
  const all = complete(alertSettings, written);
  const { script, mail, webhook, syslog, to, timeFormat, ...alert } = all;
  checkSettings(alert.parameters, alert.secrets, place);
  for (const [i, name] of (alert.resources ?? []).entries()) {
    const kind = known.get(name);
    const at = place.in('resources', i);
    if (kind === undefined) reportUnknownName(name, at, known.keys());
    else if (kind === 'tag' || kind === 'template')
      at.add(`${name} is a ${kind}: use its resources`);
  }
  const kind = readKind(written, place);
  checkPlaces(kind, fields, place);
  return { id: place.key, channel: readChannel(kind, written, place), ...alert };
}

function readKind(fields: Fields, place: Place): AlertChannel['kind'] {
  const given = channels.filter((key) => fields[key] !== undefined);
  const [kind = 'mail'] = given;
  if (given.length !== 1) {
    const text =
      given.length === 0 ? 'has no channel' : `has several channels: ${given.join(' and ')}`;
    place.addKey(text, `needs one of ${channels.join(', ')}`);
  }
  return kind;
}

function readChannel(kind: AlertChannel['kind'], fields: Fields, place: Place): AlertChannel {
  const { script = '', mail = [], webhook = '', syslog = '', to = [] } = fields;
  const { timeFormat = alertDefaults.timeFormat } = fields;
  const bad = (text: string, hint?: string): void => place.in(kind).add(text, hint);
  switch (kind) {
    case 'script':
      if (!/^\/[^\r\n\0]{1,300}$/.test(script)) bad('must be the absolute path of a program');
      if (to.some((item) => /[\r\n\0]/.test(item)))
        place.in('to').add('must not contain line breaks');
      return { kind, file: script, to, timeFormat };
    case 'mail':
      for (const [i, address] of mail.entries()) {
        if (isMailAddress(address)) continue;
        place.in('mail', i).add(`'${shown(address)}' is not a mail address`);
      }
      return { kind, to: mail };
    case 'webhook':
      if (!/^(?:https?:\/\/[^\s/]+\S*|\/[^\r\n\0]+)$/.test(webhook)) {
        bad('must be an address with https://, or the path of a file that holds it');
      }
      return { kind, webhook };
    case 'syslog':
      if (!facilities.test(syslog)) bad(`'${shown(syslog)}' is no facility`, 'daemon, local0, …');
      for (const [i, host] of to.entries()) {
        if (!hostPattern.test(host)) place.in('to', i).add('must be HOST or HOST:PORT');
      }
      return { kind, facility: syslog, to };
  }
}

/** Refuses keys that this channel does not use, because they would have no effect. */
function checkPlaces(
  kind: AlertChannel['kind'],
  fields: Readonly<Record<string, unknown>>,
  place: Place,
): void {
  const places: readonly (readonly [string, readonly AlertChannel['kind'][]])[] = [
    ['to', ['script', 'syslog']],
    ['with', ['script', 'webhook']],
    ['secrets', ['script', 'webhook']],
    ['time-format', ['script']],
  ];
  for (const [key, kinds] of places) {
    if (fields[key] === undefined || kinds.includes(kind)) continue;
    place.in(key).addKey(`has no effect for ${kind}`);
  }
}

/** Whether the value of this parameter must be in its own file. */
export function isSecretParameter(name: string): boolean {
  return secretPattern.test(name) || /^authorization$/i.test(name);
}

function checkSettings(
  parameters: Readonly<Record<string, string>>,
  secrets: Readonly<Record<string, string>>,
  place: Place,
): void {
  for (const [name, text] of Object.entries(parameters)) {
    const at = place.in('with', name);
    if (/[\r\n]/.test(text)) at.add('must be one line');
    if (isSecretParameter(name)) {
      const hint = `secrets: { ${name}: /etc/holdfast/alerts/${place.key} }`;
      at.add('a secret must not be in the configuration: put it into a file on each node', hint);
    }
  }
  checkSecretFiles(secrets, place.in('secrets'));
}

/** `alerts:` without default values. */
export function alertsBody(alerts: readonly AlertConfig[] | undefined): Plain {
  const usual = usualValues(alertSettings);
  const bodies = (alerts ?? []).map(({ id, channel, ...alert }) => [
    id,
    settingsBody(alertSettings, { ...settingsOfChannel(channel), ...alert }, usual),
  ]);
  return Object.fromEntries(bodies);
}

function settingsOfChannel(channel: AlertChannel): Given<typeof alertSettings> {
  switch (channel.kind) {
    case 'script':
      return { script: channel.file, to: channel.to, timeFormat: channel.timeFormat };
    case 'mail':
      return { mail: channel.to };
    case 'webhook':
      return { webhook: channel.webhook };
    case 'syslog':
      return { syslog: channel.facility, to: channel.to };
  }
}
