import { cleanText } from '../../base/clean-text.ts';
import type { ClusterConfig, ResourceConfig } from '../../model/config.ts';
import {
  checkHealth,
  checkLineLevels,
  readListCheck,
} from '../../model/config-file/checks/check-health.ts';
import { serviceBody } from '../../model/config-file/checks/listening-service.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import { isNamed, removeEntries } from '../../model/config-file/edits/forget-name.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Findings, Place } from '../../model/config-file/findings.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import type { ResourceNames } from '../../model/config-file/read-resources.ts';
import { readRolePart } from '../../model/config-file/rules/rule-parts.ts';
import { shown } from '../../model/config-file/shown.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { targetText } from '../../model/health/health-checks.ts';
import { addressText, readAddressPort } from '../../model/network/address-port.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { complete, usualValues, type Written } from '../../model/settings/setting.ts';
import { durationText } from '../../model/text/duration.ts';
import { discoverySettings } from './config/discovery-settings.ts';
import { readDiscovery } from './config/read-discovery.ts';
import { addressCheckSettings, serviceSettings } from './config/settings.ts';
import { addressForm } from './model/address-form.ts';
import {
  type AddressCheck,
  isDnsLabel,
  type ServedResource,
  type ServiceAddress,
  type ServiceConfig,
  servedText,
} from './model.ts';

type Fields = Written<typeof serviceSettings>;

const shape = shapeOf(serviceSettings);
const TAG_MAX = 255;

export const featureConfig: FeatureConfig = {
  rank: 3,
  earlySettings: [
    'discovery.local-writes',
    'discovery.clear-text-passwords',
    'options.http-names',
    'options.legacy-http',
  ],
  keys: [
    { kind: 'named', key: 'services', level: 7, each: 'service', shape },
    {
      kind: 'service',
      key: 'discovery',
      level: 7,
      settings: discoverySettings,
      mainSetting: 'domain',
    },
  ],
  read(file, { names, resources }, root) {
    const services = readServices(file.services, names, resources, root);
    const discovery = readDiscovery(file.discovery, root);
    return { ...(services && { services }), ...(discovery && { discovery }) };
  },
  write: ({ services, discovery }) => ({
    ...serviceBody('discovery', discoverySettings, discovery),
    ...some('services', servicesBody(services)),
  }),
  remark: noteServices,
  newerValues: (file) => checkLineLevels(file, 'services'),
  checkSentences: ({ services = [] }) => services.flatMap(checkSentence),
  forgetResource: (document, name) =>
    removeEntries(document, 'services', 'service', (service) => isNamed(service.get('of'), name)),
};

/** Reads `services:`. Undefined where nothing is written. */
function readServices(
  value: unknown,
  names: ResourceNames,
  resources: readonly ResourceConfig[],
  root: Place,
): readonly ServiceConfig[] | undefined {
  const read = (item: unknown, place: Place) => readService(item, place, names, resources);
  const services = readNamed(value, root.in('services'), 'service', read);
  return services.length === 0 ? undefined : services.map(([, service]) => service);
}

function readService(
  value: unknown,
  place: Place,
  names: ResourceNames,
  resources: readonly ResourceConfig[],
): ServiceConfig {
  const fields = readFields(value, place, shape) ?? {};
  const written = readSettings(serviceSettings, fields, place);
  const { of, at, check, ...service } = complete(serviceSettings, written);
  const isOnlyName = of === undefined && at === undefined && service.elsewhere !== undefined;
  if ((of === undefined) === (at === undefined) && !isOnlyName) {
    const message = of === undefined ? 'has no instances' : 'has both `of` and `at`';
    place.addKey(message, '`of: RESOURCE` for what the cluster runs, or `at: [ADDRESS:PORT]`');
  }
  for (const [i, tag] of service.tags.entries()) checkTag(tag, place.in('tags', i));
  if (of !== undefined && service.open === true) {
    const hint = 'programs can register under another name';
    place.in('open').addKey('is not possible for what the cluster runs', hint);
  }
  if (at === undefined && check !== undefined) {
    const hint = 'the cluster already monitors its resources: see `monitor`';
    place.in('check').addKey('is only for addresses in `at`', hint);
  }
  return {
    name: place.key,
    ...(of === undefined ? {} : { of: readServed(of, place.in('of'), names, resources) }),
    ...(at === undefined ? {} : { at: readAddresses(written, place) }),
    ...(at === undefined ? {} : { check: readCheck(check, place.in('check')) }),
    ...service,
  };
}

function checkTag(tag: string, place: Place): void {
  if (tag.length > TAG_MAX) place.add(`is longer than ${TAG_MAX} characters`);
  else if (tag === '' || cleanText(tag, TAG_MAX) !== tag) {
    place.add('must be a text without control characters');
  }
}

/** `web`, or `promoted postgres`. */
function readServed(
  text: string,
  place: Place,
  names: ResourceNames,
  resources: readonly ResourceConfig[],
): ServedResource {
  const { resource, word } = readRolePart(text, place, names);
  const kind = names.get(resource);
  if (kind === 'tag' || kind === 'template') {
    place.add(`${resource} is a ${kind}, not a resource, group or clone`);
  }
  if (word === undefined) return { resource };
  if (word !== 'promoted' && word !== 'unpromoted') {
    place.add(`'${word}' has no meaning here`, 'possible: promoted, unpromoted');
    return { resource };
  }
  const found = resourceById({ resources }, resource);
  const parts = found === undefined ? [] : primitivesOf(found);
  const isPromotable = resources.some(
    (item) =>
      item.kind === 'clone' &&
      item.promotable !== undefined &&
      parts.some((part) => primitivesOf(item).includes(part)),
  );
  if (found !== undefined && !isPromotable) {
    place.add(`no copy of ${resource} is ever promoted`, 'only clones with `promotable: true`');
  }
  return { resource, role: word };
}

function readAddresses({ at = [], port = 0 }: Fields, place: Place): readonly ServiceAddress[] {
  const found = at.map((text) => readAddressPort(text, port));
  for (const [i, address] of found.entries()) {
    const item = place.in('at', i);
    if (address === undefined) {
      const hint = 'such as 192.0.2.31:389 or [2001:db8::1]:389';
      item.add(`'${shown(at[i] ?? '')}' is no IP address with a port`, hint);
    } else if (found.slice(0, i).some((other) => other !== undefined && isSame(other, address))) {
      item.add(`${addressText(address)} is listed twice`);
    }
  }
  return found.filter((address) => address !== undefined);
}

function isSame(a: ServiceAddress, b: ServiceAddress): boolean {
  return a.address === b.address && a.port === b.port;
}

function readCheck(written: AddressCheck | undefined, place: Place): AddressCheck {
  const check = written ?? complete(addressCheckSettings, {});
  if (check.http !== undefined && !/^\/[\x21-\x7e]{0,1000}$/.test(check.http)) {
    place.in('http').add('must be a path such as /health');
  }
  const { check: line } = check;
  if (line === undefined) {
    const idle = ['status', 'text', 'host', 'ca', 'verify'].find((key) => key in check);
    if (idle !== undefined) place.in(idle).addKey('needs `check`', 'such as check: /health');
  } else if (check.http !== undefined || !check.tcp) {
    place.in('check').addKey('cannot be combined with `http` or `tcp`', 'remove one of them');
  } else if (readListCheck(line, place) !== undefined)
    checkHealth({ ...check, check: line }, place, true);
  return check;
}

function checkSentence({ name, at = [], check }: ServiceConfig): readonly string[] {
  const [first, second] = at;
  const form = first && check && addressForm(check, first.port);
  if (!form) return [];
  const target = `${targetText({ form }, first.address)}${second ? ' and its other addresses' : ''}`;
  return [`check of service ${name}: nodes ask ${target} every ${durationText(check.everyMs)}`];
}

/** `services:` without default values. */
function servicesBody(services: readonly ServiceConfig[] = []): Plain {
  const usual = { ...usualValues(serviceSettings), check: complete(addressCheckSettings, {}) };
  const bodies = services.map(({ name, of, at, ...service }) => {
    const written = {
      ...service,
      ...(of === undefined ? {} : { of: servedText(of) }),
      ...(at === undefined ? {} : { at: at.map(addressText) }),
    };
    return [name, settingsBody(serviceSettings, written, usual)];
  });
  return Object.fromEntries(bodies);
}

function noteServices(
  { services = [], discovery, sites }: ClusterConfig,
  findings: Findings,
): void {
  for (const [i, { name, check, elsewhere }] of services.entries()) {
    const isChecked = check !== undefined && addressForm(check, 0) !== undefined;
    if (isChecked && discovery === undefined) {
      const message = 'no node checks these addresses, so clients do not get them';
      findings.add(['services', name, 'at'], message, 'add `discovery: {}`');
    }
    if (elsewhere !== undefined && (sites === undefined || discovery === undefined)) {
      const hint = 'it needs `sites:`, and `discovery: {}` on each site';
      findings.add(['services', name, 'elsewhere'], 'has no effect', hint);
    }
    const same = services
      .slice(0, i)
      .find((other) => other.name.toLowerCase() === name.toLowerCase());
    const hint = 'letters, digits and `-`, at most 63';
    if (!isDnsLabel(name)) {
      findings.addKey(['services', name], 'clients cannot find this name by DNS', hint);
    } else if (same !== undefined) {
      const message = `DNS cannot distinguish it from ${same.name}`;
      findings.addKey(['services', name], message, 'use another name');
    }
  }
}
