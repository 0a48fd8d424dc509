import { isName } from '../../../model/ids.ts';
import { isAddress } from '../../../model/network/ip-address.ts';
import { SECRET_SCHEME, secretOfParameter } from '../../../model/security/secret-names.ts';
import { isImageName } from '../../../model/text/image-name.ts';
import { splitWords } from '../../../model/text/words.ts';
import { type Limit, readLimits } from './limits.ts';

/** `env.NAME` is a variable, `secret.NAME` the file `/run/secrets/NAME`. */
export const variablePrefix = 'env.';
export const secretPrefix = 'secret.';

export const pullPolicies: readonly string[] = ['missing', 'newer', 'always', 'never'];

type Texts = Readonly<Record<string, string>>;

/** Whether a container may end with exit code 0, and whether its start waits for that. */
export const finishWords = ['never', 'allowed', 'required'] as const;
export type Finish = (typeof finishWords)[number];

export interface PublishedPort {
  /** As `podman run --publish` takes it. */
  readonly text: string;
  readonly address: string | undefined;
  /** A number or a range. */
  readonly hostPort: string;
  readonly protocol: string;
}

/** The parameters of the agent `container`, read. */
export interface ContainerSpec {
  readonly image: string;
  readonly pull: string;
  readonly command: readonly string[];
  /** Undefined: that of the image. */
  readonly entrypoint: readonly string[] | undefined;
  readonly user: string | undefined;
  readonly workdir: string | undefined;
  readonly ports: readonly PublishedPort[];
  readonly volumes: readonly string[];
  /** Undefined: the default network of podman. */
  readonly network: string | undefined;
  readonly aliases: readonly string[];
  readonly health: string | undefined;
  readonly fall: number;
  readonly finish: Finish;
  readonly stopSignal: string | undefined;
  readonly limits: readonly Limit[];
  readonly options: readonly string[];
  readonly variables: Texts;
  readonly secrets: Texts;
}

export interface ContainerProblem {
  readonly key: string;
  readonly message: string;
  readonly hint?: string | undefined;
}

/** The container is usable only if there are no problems. */
export function readContainer(parameters: Texts): {
  readonly spec: ContainerSpec;
  readonly problems: readonly ContainerProblem[];
} {
  const problems: ContainerProblem[] = [];
  const words = (key: string): readonly string[] => {
    const found = splitWords(parameters[key] ?? '');
    if (found === undefined) problems.push({ key, message: 'has a quote without end' });
    return found ?? [];
  };
  const { image = '', pull = 'missing', user, workdir, network, health, fall = '3' } = parameters;
  const ports = words('ports').flatMap((text) => {
    const port = readPort(text);
    const hint = '80, 8080:80, 192.0.2.10:80:80, 53/udp or 9000-9010, separated by blanks';
    if (port === undefined)
      problems.push({ key: 'ports', message: `'${text}' is not a port`, hint });
    return port ?? [];
  });
  words('health');
  const { limits, problems: limitProblems } = readLimits(parameters);
  problems.push(...limitProblems);
  const finish = finishWords.find((word) => word === (parameters.finish ?? 'never'));
  if (finish === undefined) {
    const message = `must be never, allowed or required, not '${parameters.finish}'`;
    problems.push({ key: 'finish', message });
  }
  const spec: ContainerSpec = {
    image,
    pull,
    user,
    workdir,
    ports,
    network,
    health,
    command: words('command'),
    entrypoint: parameters.entrypoint === undefined ? undefined : words('entrypoint'),
    volumes: words('volumes'),
    aliases: words('aliases'),
    fall: /^\d{1,4}$/.test(fall) ? Number(fall) : 0,
    finish: finish ?? 'never',
    stopSignal: parameters['stop-signal'],
    limits,
    options: words('options'),
    variables: withPrefix(parameters, variablePrefix),
    secrets: withPrefix(parameters, secretPrefix),
  };
  return { spec, problems: [...problems, ...problemsOf(spec), ...misplacedSecrets(parameters)] };
}

/** Whether it is the name of a network of podman in which containers find each other by name. */
export function isNamedNetwork(network: string | undefined): network is string {
  return network !== undefined && !['host', 'none', 'bridge', 'podman'].includes(network);
}

function withPrefix(parameters: Texts, prefix: string): Texts {
  return Object.fromEntries(
    Object.entries(parameters)
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value]),
  );
}

const portPattern =
  /^(?:(\[[^\]]+\]|[\d.]+):(?=.*:))?(?:(\d+(?:-\d+)?):)?(\d+(?:-\d+)?)(?:\/(tcp|udp|sctp))?$/;

/** One number is the same port on the host: podman would choose another one at each start. */
export function readPort(text: string): PublishedPort | undefined {
  const [, address, outer, inner, protocol = 'tcp'] = portPattern.exec(text) ?? [];
  if (inner === undefined) return undefined;
  if (address !== undefined && !isAddress(address.replace(/^\[|\]$/g, ''))) return undefined;
  const hostPort = outer ?? inner;
  const count = portCount(inner);
  if (count < 1 || count !== portCount(hostPort)) return undefined;
  const ports = `${hostPort}:${inner}/${protocol}`;
  return {
    text: address === undefined ? ports : `${address}:${ports}`,
    address,
    hostPort,
    protocol,
  };
}

function portCount(range: string): number {
  const [first = 0, last = first] = range.split('-').map(Number);
  return first < 1 || last > 65_535 ? 0 : last - first + 1;
}

function* problemsOf(spec: ContainerSpec): Generator<ContainerProblem> {
  const { image, pull, network, workdir, stopSignal, health } = spec;
  if (image.trim() !== '' && !isImageName(image)) {
    const hint = 'such as docker.io/library/nginx:1.27';
    yield { key: 'image', message: `'${image}' is not the name of an image`, hint };
  }
  if (!pullPolicies.includes(pull)) {
    yield { key: 'pull', message: `must be missing, newer, always or never, not '${pull}'` };
  }
  if (spec.fall < 1) yield { key: 'fall', message: 'must be a whole number from 1 to 9999' };
  if (health?.trim() === '') yield { key: 'health', message: 'must not be empty' };
  if (health !== undefined && spec.finish === 'required') {
    yield { key: 'health', message: 'has no effect with finish: required', hint: 'remove one' };
  }
  if (workdir?.startsWith('/') === false) {
    yield { key: 'workdir', message: `'${workdir}' is not an absolute path` };
  }
  if (stopSignal !== undefined && !/^(?:\d{1,2}|[A-Za-z][A-Za-z\d+-]+)$/.test(stopSignal)) {
    yield {
      key: 'stop-signal',
      message: `'${stopSignal}' is not a signal`,
      hint: 'such as SIGINT',
    };
  }
  if (network !== undefined && !isName(network)) {
    const hint = 'host, none, or a name such as shop';
    yield { key: 'network', message: `'${network}' is not a network`, hint };
  }
  if (spec.ports.length > 0 && (network === 'host' || network === 'none')) {
    yield { key: 'ports', message: `have no effect with network: ${network}`, hint: 'remove one' };
  }
  if (spec.aliases.length > 0 && !isNamedNetwork(network)) {
    yield { key: 'aliases', message: 'need a network with a name', hint: 'such as network: shop' };
  }
  for (const volume of spec.volumes.filter((text) => !isVolume(text))) {
    const hint = '/srv/www:/var/www, /srv/www:/var/www:ro or NAME:/var/www, separated by blanks';
    yield { key: 'volumes', message: `'${volume}' is not a volume`, hint };
  }
  if (spec.variables[''] !== undefined) {
    yield { key: variablePrefix, message: 'needs the name of a variable', hint: 'such as env.TZ' };
  }
  for (const name of Object.keys(spec.secrets).filter((text) => !/^\w[\w.-]*$/.test(text))) {
    yield { key: `${secretPrefix}${name}`, message: `'${name}' cannot name a file` };
  }
  yield* optionProblems(spec.options);
}

function* optionProblems(options: readonly string[]): Generator<ContainerProblem> {
  for (const [i, option] of options.entries()) {
    const hint = optionRefusal(option);
    if (hint !== undefined) yield { key: 'options', message: `${option} cannot be used`, hint };
    if (isStrayWord(option, options[i - 1])) {
      const hint = 'each value needs its own option: --cap-add=NET_ADMIN --cap-add=NET_RAW';
      yield { key: 'options', message: `'${option}' is not an option`, hint };
    }
  }
}

/** Whether a word is neither an option nor its value. podman would take it as the image, and the real image as its command. */
export function isStrayWord(word: string, before = ''): boolean {
  return word === '--' || !(word.startsWith('-') || /^-[^=]+$/.test(before));
}

/** Anywhere else the container would get the text `secret://NAME` itself, perhaps as its password. */
function* misplacedSecrets(parameters: Texts): Generator<ContainerProblem> {
  for (const [key, text] of Object.entries(parameters)) {
    if (!text.includes(SECRET_SCHEME)) continue;
    if (!key.startsWith(variablePrefix) && !key.startsWith(secretPrefix)) {
      const hint = 'use env.NAME or secret.NAME, and read that in the container';
      yield { key, message: 'cannot contain a secret', hint };
    } else if (secretOfParameter(text) === undefined) {
      const hint = 'store the whole text as a secret';
      yield { key, message: 'secret://NAME must be the whole value', hint };
    }
  }
}

/** `SOURCE:TARGET[:OPTIONS]`, or only the target for an anonymous volume. */
export function isVolume(text: string): boolean {
  return /^(?:\/[^:]*|(?:\/[^:]*|[A-Za-z\d][\w.-]*):\/[^:]*(?::[\w,=/.-]+)?)$/.test(text);
}

const refusals: readonly (readonly [RegExp, string])[] = [
  [
    /^--(?:cgroups|cgroup-parent|pod|pod-id-file)$/,
    'the container would not end with the lease of its node',
  ],
  [/^--restart$/, 'the cluster restarts the container'],
  [
    /^(?:-d|--(?:detach|name|rm|replace|pidfile|conmon-pidfile|cidfile|log-driver|log-opt))$/,
    'holdfast sets this option',
  ],
  [/^(?:-m|--memory)$/, 'use the parameter memory'],
  [/^--cpus$/, 'use the parameter cpus'],
  [/^--pids-limit$/, 'use the parameter processes'],
  [
    /^(?:-c|--(?:memory.*|cpu.*|blkio-.*|device-(?:read|write)-.*|cgroup-conf))$/,
    'limits other than memory, cpus and processes need a systemd unit as the resource',
  ],
  [/^--(?:network|net)$/, 'use the parameter network'],
  [/^--pull$/, 'use the parameter pull'],
];

/** Why an option of `podman run` cannot be used; undefined: it can. */
export function optionRefusal(option: string): string | undefined {
  const name = option.replace(/=.*/s, '');
  return refusals.find(([pattern]) => pattern.test(name))?.[1];
}
