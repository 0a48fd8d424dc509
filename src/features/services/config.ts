import { cleanText } from '../../base/clean-text.ts';
import { readAddressPort } from '../../model/address-port.ts';
import type { ResourceConfig } from '../../model/config.ts';
import { readSettings, shapeOf } from '../../model/config-file/declared-settings.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import type { ResourceNames } from '../../model/config-file/read-resources.ts';
import { readRolePart } from '../../model/config-file/rule-parts.ts';
import { shown } from '../../model/config-file/shown.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { primitivesOf, resourceById } from '../../model/resources.ts';
import { complete, type Written } from '../../model/settings/setting.ts';
import { addressCheckSettings, serviceSettings } from './config/settings.ts';
import {
  type AddressCheck,
  addressText,
  type ServedResource,
  type ServiceAddress,
  type ServiceConfig,
} from './model.ts';

type Fields = Written<typeof serviceSettings>;

const shape = shapeOf(serviceSettings);
const TAG_MAX = 255;

/** Reads `services:`. Undefined where nothing is written. */
export function readServices(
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
  if ((of === undefined) === (at === undefined)) {
    const message = of === undefined ? 'has no instances' : 'has both `of` and `at`';
    place.addKey(message, '`of: RESOURCE` for what the cluster runs, or `at: [ADDRESS:PORT]`');
  }
  for (const [i, tag] of service.tags.entries()) checkTag(tag, place.in('tags', i));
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
  return check;
}
