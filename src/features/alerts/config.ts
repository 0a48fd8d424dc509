import { readSettings, shapeOf } from '../../model/config-file/declared-settings.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { secretPattern } from '../../model/config-file/read-fencing.ts';
import { type ResourceNames, reportUnknownName } from '../../model/config-file/read-resources.ts';
import { anything } from '../../model/config-file/shape-parts.ts';
import { shown } from '../../model/config-file/shown.ts';
import { checkSecretFiles, readNamed } from '../../model/config-file/texts.ts';
import { complete, type Written } from '../../model/settings/setting.ts';
import { alertSettings } from './config/settings.ts';
import { type AlertChannel, type AlertConfig, alertDefaults } from './model.ts';

type Fields = Written<typeof alertSettings>;

const shape = { ...shapeOf(alertSettings), with: anything, secrets: anything };
const channels = ['script', 'mail', 'webhook', 'syslog'] as const;
const facilities =
  /^(?:auth|authpriv|cron|daemon|ftp|kern|lpr|mail|news|syslog|user|uucp|local[0-7])$/;
/** No characters with a meaning for a shell, for a header, or as an option of sendmail. */
const addressPattern = /^[A-Za-z0-9_][A-Za-z0-9._%+=-]*(?:@[A-Za-z0-9.-]+)?$/;

export function isMailAddress(text: string): boolean {
  return addressPattern.test(text);
}
const hostPattern = /^[A-Za-z0-9[][A-Za-z0-9.:\]-]*$/;

/** Reads `alerts:`. Undefined where nothing is written. */
export function readAlerts(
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
