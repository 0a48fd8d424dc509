import type { AddressWay } from '../../model/kinds/address-way.ts';
import type { KindParameter, ParameterProblem, Texts } from '../../model/kinds/parameters.ts';
import { PROVIDERS_LEVEL } from '../../model/levels.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { isIpv4, isLoopback } from '../../model/network/ip-address.ts';
import { SECRET_SCHEME, secretOfParameter } from '../../model/security/secret-names.ts';
import {
  ACCESS_ATTRIBUTE,
  accessIn,
  isProvider,
  type ProviderName,
  providerTitles,
} from './model.ts';

const declared: readonly KindParameter[] = [
  { name: 'token', summary: 'API token of the provider, as secret://NAME; OVH: the consumer key' },
  { name: 'application-key', summary: 'Application key at OVH' },
  { name: 'application-secret', summary: 'Application secret at OVH, as secret://NAME' },
  { name: 'endpoint', summary: 'URL of the API, if it is not the usual one', public: true },
  { name: 'program', summary: 'Path of the program that assigns the address', public: true },
];

interface Keys {
  readonly required: readonly string[];
  readonly optional: readonly string[];
}

const keysOf: Readonly<Record<ProviderName, Keys>> = {
  'hetzner-cloud': { required: ['token'], optional: ['endpoint'] },
  digitalocean: { required: ['token'], optional: ['endpoint'] },
  ovh: { required: ['application-key', 'application-secret', 'token'], optional: ['endpoint'] },
  program: { required: ['program'], optional: ['token'] },
};

/** The parameters that name secrets. */
export const secretKeys: readonly string[] = ['token', 'application-secret'];

export const addressWay: AddressWay = {
  names: Object.keys(providerTitles),
  parameters: declared.map((parameter) => ({ ...parameter, level: PROVIDERS_LEVEL })),
  problems: (parameters) => [...keyProblems(parameters), ...valueProblems(parameters)],
  needs: ({ program }) => (program === undefined ? [] : [{ kind: 'program', what: program }]),
  followsLater: true,
  attributes: [ACCESS_ATTRIBUTE],
  missing(parameters, attributes) {
    const state = accessIn(parameters, attributes);
    return state && { state, what: 'access to the API of the provider' };
  },
};

function keyProblems(parameters: Texts): readonly ParameterProblem[] {
  const { via } = parameters;
  if (!isProvider(via)) return [];
  const { required, optional } = keysOf[via];
  const missing = required.filter((key) => parameters[key] === undefined);
  const unused = declared
    .filter(({ name }) => name in parameters && ![...required, ...optional].includes(name))
    .map(({ name }) => ({ key: name, message: `has no effect with \`via: ${via}\`` }));
  if (missing.length === 0) return unused;
  const hint = `add ${missing.map((key) => `${key}: ${exampleOf(key)}`).join(', ')}`;
  return [{ key: 'via', message: `${via} needs ${missing.join(', ')}`, hint }, ...unused];
}

function exampleOf(key: string): string {
  if (secretKeys.includes(key)) return `${SECRET_SCHEME}NAME`;
  return key === 'program' ? '/usr/local/bin/move-address' : 'KEY';
}

/** No message repeats a value, because it may be a token in the wrong place. */
function valueProblems(parameters: Texts): readonly ParameterProblem[] {
  const { ip = '', endpoint, program, via } = parameters;
  const list = readAddressList(ip);
  const problems: ParameterProblem[] = secretKeys
    .filter((key) => key in parameters && secretOfParameter(parameters[key] ?? '') === undefined)
    .map((key) => ({
      key,
      message: 'must name a secret',
      hint: `write ${key}: ${SECRET_SCHEME}${key}, and store the value: holdfast secret set ${key}`,
    }));
  if (typeof list !== 'string' && list.length > 1) {
    const place = via === 'digitalocean' ? 'keep those of IPv4 `apart`' : 'put them into a group';
    const hint = `write one resource for each address, and ${place}`;
    problems.push({ key: 'ip', message: 'a provider assigns one address at a time', hint });
  }
  if (endpoint !== undefined && !isSafeEndpoint(endpoint)) {
    const hint = 'such as https://ca.api.ovh.com/1.0; http only to a private IPv4 address';
    problems.push({ key: 'endpoint', message: 'must be an https URL without a password', hint });
  }
  if (program !== undefined && !program.startsWith('/')) {
    const hint = `such as ${exampleOf('program')}`;
    problems.push({ key: 'program', message: 'must be an absolute path', hint });
  }
  return problems;
}

/** The token must not cross the Internet in clear text. A proxy in the private network may take it so. */
function isSafeEndpoint(text: string): boolean {
  const url = URL.parse(text);
  if (url === null || `${url.username}${url.password}${url.search}${url.hash}` !== '') return false;
  const { protocol, hostname } = url;
  const isPrivate =
    isLoopback(hostname) || /^(?:10|192\.168|172\.(?:1[6-9]|2\d|3[01]))\./.test(hostname);
  return protocol === 'https:' || (protocol === 'http:' && isIpv4(hostname) && isPrivate);
}
