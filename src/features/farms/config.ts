import { type Document, isSeq } from 'yaml';
import * as z from 'zod';
import { checkLineLevels } from '../../model/config-file/checks/check-health.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig, TemporaryKeys } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import type { Shape } from '../../model/config-file/shape-parts.ts';
import { shown } from '../../model/config-file/shown.ts';
import { checkName, readNamed } from '../../model/config-file/texts.ts';
import { isName } from '../../model/ids.ts';
import { readAddressPort } from '../../model/network/address-port.ts';
import { isIpv4, isIpv6 } from '../../model/network/ip-address.ts';
import { complete, usualValues } from '../../model/settings/setting.ts';
import { checkProbes, probeSentence, withoutLine } from './config/check-probes.ts';
import { checkSticky, checkStickyPorts, stickyLevels } from './config/check-sticky.ts';
import { checkUdp, udpLevels } from './config/check-udp.ts';
import { farmNames, withFarms } from './config/farm-resources.ts';
import { farmSettings } from './config/settings.ts';
import {
  addressName,
  balancerName,
  type FarmConfig,
  type FarmListener,
  ownAddresses,
  readListener,
} from './model.ts';

/** A rule keeps each pair of addresses apart. */
const ADDRESSES_MAX = 16;

/** One back end or service needs no list. */
const farmShape: Shape = {
  ...shapeOf(farmSettings),
  to: z
    .union([z.string(), z.array(z.string()).min(1).max(farmSettings.to.maxLength)], {
      error: 'must be a service, or a list of services and addresses',
    })
    .meta({ description: farmSettings.to.means }),
};

const farmKeys: readonly string[] = ['on', 'listen', 'to'];

export const featureConfig: FeatureConfig = {
  rank: 4,
  keys: [
    {
      kind: 'named',
      key: 'farms',
      level: 7,
      each: 'farm',
      shape: farmShape,
      required: farmKeys,
      // The clone of its balancers has the name of the farm.
      consistsOf: { names: ({ farms }) => farmNames(farms), parts: partsOfFarm },
      temporary: drainedIn,
    },
  ],
  expand(file, root) {
    const farms = readFarms(file.farms, root);
    return { file: withFarms(file, farms, root), config: farms.length === 0 ? {} : { farms } };
  },
  write: ({ farms }) => some('farms', farmsBody(farms)),
  newerValues: (file) => [
    ...udpLevels(file),
    ...stickyLevels(file),
    ...checkLineLevels(file, 'farms'),
  ],
  checkSentences: ({ farms = [] }) => farms.map(probeSentence),
  nodePlaces: [['farms', '*', 'on']],
};

/** Reads `farms:`. Empty where nothing is written. */
function readFarms(value: unknown, root: Place): readonly FarmConfig[] {
  const farms = readNamed(value, root.in('farms'), 'farm', readFarm).map(([, farm]) => farm);
  checkListeners(farms, root);
  checkStickyPorts(farms, root);
  return farms;
}

function readFarm(value: unknown, place: Place): FarmConfig | undefined {
  const fields = readFields(value, place, farmShape, farmKeys);
  if (fields?.on === undefined || fields.listen === undefined || fields.to === undefined) {
    return undefined;
  }
  const to = typeof fields.to === 'string' ? [fields.to] : fields.to;
  const written = readSettings(farmSettings, { ...fields, to }, place);
  const all = complete(farmSettings, written);
  const farm: FarmConfig = {
    name: place.key,
    ...all,
    check: withoutLine(all.check, place.in('check')),
  };
  checkNodes(farm, place);
  checkAddresses(farm, place);
  checkBackEnds(farm, place);
  checkTls(farm, place);
  checkProbes(farm, place.in('check'));
  checkSticky(farm, place);
  checkMode(farm, place);
  checkUdp(farm, place);
  checkFiles(farm, place);
  return farm;
}

function checkNodes({ on }: FarmConfig, place: Place): void {
  for (const [i, node] of on.entries()) {
    checkName(node, place.in('on', i), 'node');
    if (on.indexOf(node) !== i) place.in('on', i).add(`${shown(node)} is listed twice`);
  }
}

function checkAddresses(farm: FarmConfig, place: Place): void {
  const { name, listen } = farm;
  const hint = 'such as 192.0.2.101/24:80 or [2001:db8::101]/64:80';
  const known: FarmListener[] = [];
  for (const [i, text] of listen.entries()) {
    const at = place.in('listen', i);
    const found = readListener(text);
    if (found === undefined) {
      at.add(`'${shown(text)}' is no IP address with a port`, hint);
      continue;
    }
    const same = known.filter(({ host }) => host === found.host);
    if (same.some(({ port }) => port === found.port)) at.add('is listed twice');
    else if (same.some(({ address }) => address !== found.address)) {
      at.add(`${found.host} is listed with another prefix length`);
    }
    known.push(found);
  }
  const addresses = ownAddresses(farm);
  if (addresses.length > ADDRESSES_MAX) {
    place
      .in('listen')
      .add(`has ${addresses.length} addresses, and a farm at most ${ADDRESSES_MAX}`);
  }
  const names = [balancerName(name), ...addresses.map((address) => addressName(name, address))];
  const long = isName(name) ? names.find((item) => !isName(item)) : undefined;
  if (long !== undefined) {
    place.addKey(`is too long for the name of its resource ${long}`, 'use a shorter name');
  }
}

/** An address cannot follow two farms, and a port cannot lead to two. */
function checkListeners(farms: readonly FarmConfig[], root: Place): void {
  const owners = new Map<string, string>();
  for (const farm of farms) {
    const place = root.in('farms', farm.name, 'listen');
    const taken = (what: string): string | undefined => {
      const owner = owners.get(what) ?? farm.name;
      owners.set(what, owner);
      return owner === farm.name ? undefined : owner;
    };
    const refused = new Set<string>();
    for (const { host } of ownAddresses(farm)) {
      const owner = taken(host);
      if (owner === undefined) continue;
      refused.add(host);
      place.add(
        `${host} is an address of the farm ${owner}`,
        'to share it, set `own-addresses: false`',
      );
    }
    const protocols = farm.mode !== 'udp' ? ['TCP'] : farm.alsoTcp ? ['UDP', 'TCP'] : ['UDP'];
    for (const { host, port } of farm.listen.flatMap((text) => readListener(text) ?? [])) {
      for (const what of protocols.map((protocol) => `${protocol} port ${port} of ${host}`)) {
        const owner = taken(what);
        if (owner && !refused.has(host)) place.add(`the farm ${owner} listens at ${what} too`);
      }
    }
  }
}

function checkBackEnds({ to, drained, fallback, shares }: FarmConfig, place: Place): void {
  for (const [i, text] of to.entries()) {
    const at = place.in('to', i);
    if (to.indexOf(text) !== i) at.add(`${shown(text)} is listed twice`);
    else if (isIpv4(text) || isIpv6(text)) {
      at.add(`${text} needs its port`, `such as ${text.includes(':') ? `[${text}]` : text}:8080`);
    } else if (readAddressPort(text) === undefined && !isName(text)) reportBackEnd(text, at);
  }
  const lists = [
    ['drained', drained],
    ['fallback', fallback],
  ] as const;
  for (const [key, list] of lists) {
    for (const [i, text] of list.entries()) {
      if (readAddressPort(text) === undefined) reportBackEnd(text, place.in(key, i));
    }
  }
  for (const [text, share] of Object.entries(shares)) {
    const at = place.in('weights', text);
    if (readAddressPort(text) === undefined) reportBackEnd(text, at);
    if (share < 1 || share > 65_535) at.add('must be a whole number from 1 to 65535');
  }
}

function reportBackEnd(text: string, place: Place): void {
  const isHost = /^[\w.-]+:\d+$/.test(text);
  const why = isHost ? 'has a host name, which balancers do not look up' : 'is no back end';
  place.add(`'${shown(text)}' ${why}`, 'such as 192.0.2.11:8080 or [2001:db8::11]:8080');
}

function checkTls({ tls, listen, mode }: FarmConfig, place: Place): void {
  if (tls === undefined) return;
  const ports = listen.map((text) => readListener(text)?.port);
  if (!ports.includes(tls.port)) {
    const hint = `add it with the port ${tls.port} to \`listen\`, or set \`tls: { port: … }\``;
    place.in('tls').add(`no address of \`listen\` has the port ${tls.port}`, hint);
  }
  if (!tls.redirect) return;
  if (mode !== 'http') place.in('tls', 'redirect').addKey('needs `mode: http`');
  else if (ports.every((port) => port === tls.port)) {
    place.in('tls', 'redirect').addKey('has no effect: all addresses have the port of TLS');
  }
}

/** What only HTTP has. */
function checkMode({ mode, page, clientAddress }: FarmConfig, place: Place): void {
  if (mode === 'http') return;
  if (page !== undefined) place.in('page').addKey('needs `mode: http`');
  if (clientAddress === 'header') {
    const other = mode === 'tcp' ? 'proxy-protocol' : 'source';
    place
      .in('client-address')
      .add('needs `mode: http`', `\`${other}\` works for \`mode: ${mode}\``);
  }
}

function checkFiles({ tls, page }: FarmConfig, place: Place): void {
  const files = [
    [['tls', 'certificate'], tls?.certificate],
    [['page'], page],
  ] as const;
  for (const [path, file] of files) {
    // HAProxy reads quotes, `$`, `#` and `\` in its file as more than themselves.
    if (file === undefined || /^\/[\w.,@%+=:~/-]{1,500}$/.test(file)) continue;
    const hint = 'letters, digits and `.,@%+=:~/-`';
    place.in(...path).add('must be the absolute path of a file', hint);
  }
}

/** `farms:` without default values. */
function farmsBody(farms: readonly FarmConfig[] = []): Plain {
  const bodies = farms.map(({ name, ...farm }) => {
    const { to, ...body } = settingsBody(farmSettings, farm, usualValues(farmSettings));
    const [only, second] = farm.to;
    return [name, { ...body, to: second === undefined ? only : to }];
  });
  return Object.fromEntries(bodies);
}

/** The resources of a farm that rules may name. */
function partsOfFarm(document: Document, farm: string): readonly string[] {
  const written = document.getIn(['farms', farm, 'listen'], true);
  const listen: unknown = isSeq(written) ? written.toJSON() : [];
  const addresses = ownAddresses({
    listen: Array.isArray(listen) ? listen.map(String) : [],
    ownAddresses: document.getIn(['farms', farm, 'own-addresses']) !== false,
  });
  return [balancerName(farm), ...addresses.map((address) => addressName(farm, address))];
}

function drainedIn(farm: string, body: Plain): TemporaryKeys | undefined {
  const drained = Array.isArray(body.drained) ? body.drained.map(String) : [];
  const [first] = drained;
  if (first === undefined) return undefined;
  const text = `${drained.join(', ')} ${drained.length === 1 ? 'is' : 'are'} drained in the farm ${farm}`;
  return { keys: ['drained'], text, end: `farm drain ${farm} ${first} --undo` };
}
