import type { MetaConfig } from '../../config.ts';
import { type Demands, fixedAddress } from '../../health/health-checks.ts';
import {
  type HealthForm,
  isHostName,
  isIpAddress,
  type NetworkForm,
  readHealthForm,
  readStatuses,
} from '../../health/health-form.ts';
import { CHECK_LINE_LEVEL } from '../../levels.ts';
import { SECRET_MASK } from '../../security/mask-secrets.ts';
import type { NewerValue } from '../feature-config.ts';
import { entriesOf, fieldOf, isRecord } from '../fields.ts';
import type { Place } from '../findings.ts';

type Health = Demands & { readonly check: string };

/** The settings that only some forms have, each with its key and the words for these forms. */
const limited: readonly (readonly [
  keyof Demands,
  string,
  readonly HealthForm['kind'][],
  string,
])[] = [
  ['status', 'status', ['http', 'https', 'socket'], 'an HTTP check'],
  ['text', 'text', ['http', 'https', 'socket'], 'an HTTP check'],
  ['host', 'host', ['http', 'https', 'socket'], 'an HTTP check'],
  ['ca', 'ca', ['https'], 'an https:// check'],
  ['verify', 'verify', ['https'], 'an https:// check'],
  ['connectOnly', 'connect-only', ['port'], 'the check of a port'],
];

/** Reports what is wrong with one `health:`. `isLong`: it is written as a map. */
export function checkHealth(health: Health, place: Place, isLong: boolean): void {
  // A role that may not see the line simulates with the mask; `masksForSecrets` keeps that out of a cluster.
  if (health.check === SECRET_MASK) return;
  const form = readHealthForm(health.check);
  if (form.kind === 'wrong') {
    (isLong ? place.in('check') : place).add(form.message, form.hint);
    return;
  }
  if (form.kind !== 'off') checkDemands(health, form.kind, (key) => place.in(key));
}

/** Reports the settings beside the line of any check that are wrong, or have no effect with its form. `line`: the key of that line. */
export function checkDemands(
  demands: Demands,
  kind: HealthForm['kind'],
  at: (key: string) => Place,
  line = 'check',
): void {
  const idle = limited.filter(
    ([name, , kinds]) => demands[name] !== undefined && !kinds.includes(kind),
  );
  for (const [, key, , needed] of idle)
    at(key).addKey(`needs ${needed}`, `remove it, or change \`${line}\``);
  if (idle.length === 0) checkValues(demands, at);
}

function checkValues(
  { status, text, host, ca, verify }: Demands,
  at: (key: string) => Place,
): void {
  if (status !== undefined && readStatuses(status) === undefined) {
    at('status').add('is not an HTTP status', 'such as 200, 200-299 or "200, 401"');
  }
  if (text === '') at('text').add('must not be empty');
  if (host !== undefined && !isHostName(host)) {
    const hint = isIpAddress(host)
      ? 'write the address into `check`'
      : 'such as shop.example, without scheme and port';
    at('host').add('is not a host name', hint);
  }
  if (ca?.startsWith('/') === false)
    at('ca').add('is not an absolute path', 'such as /etc/ssl/shop-ca.pem');
  if (ca !== undefined && verify === false) {
    at('ca').addKey('has no effect with `verify: false`', 'remove one of them');
  }
}

/** A check asks one certain service, at all times. */
export function refuseHealth(meta: MetaConfig, place: Place): void {
  if (meta.health === undefined) return;
  place
    .in('health')
    .addKey('cannot be set here', 'write it on a resource, group, clone or template');
}

/**
 * Reads the line of a check that asks each address of a list; its port is 0 unless it names one. Undefined: the line is
 * wrong or cannot be asked there, which is reported.
 */
export function readListCheck(line: string, place: Place): NetworkForm | 'off' | undefined {
  const form = readHealthForm(line, 0);
  const hint = 'such as 8080, /healthz or https://shop.example:8443/healthz';
  if (form.kind === 'off') return 'off';
  if (form.kind === 'wrong') place.add(form.message, hint);
  else if (!('port' in form))
    place.add(`is a ${form.kind}, and this check only asks over the network`, hint);
  else if (fixedAddress(form) !== undefined)
    place.add('names an address, and this check asks each address of its list', hint);
  else if ('login' in form && form.login !== undefined)
    place.add('has a login, which every role could read', 'remove it, and expect `status: 401`');
  else return form;
  return undefined;
}

/** The entries of a section whose `check` is a line in place of a map. */
export function checkLineLevels(file: unknown, section: string): readonly NewerValue[] {
  return entriesOf(fieldOf(file, section))
    .filter(([, entry]) => !isRecord(fieldOf(entry, 'check') ?? {}))
    .map(([name]) => ({ path: [section, name, 'check'], level: CHECK_LINE_LEVEL }));
}
