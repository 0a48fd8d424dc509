import { resolve } from 'node:path';
import { isTextKey } from '../../model/config-file/texts.ts';
import { isImageName, variablePrefix } from '../../model/container.ts';
import type { Names } from '../names.ts';
import type { Place } from '../notes.ts';
import { quotedWord } from '../quoted-word.ts';
import { containsPassword, isPassword } from './passwords.ts';
import type { Project } from './project.ts';
import { readHealth, readStop } from './read-health.ts';
import { readMounts } from './read-mounts.ts';
import { readNetwork } from './read-network.ts';
import { readOptions, reasonOf } from './read-options.ts';
import type { Value } from './value.ts';
import { readVariables } from './variables.ts';

type Texts = Readonly<Record<string, string>>;

export interface ServiceContext {
  readonly project: Project;
  readonly services: readonly Value[];
  readonly names: Names;
  readonly place: Place;
  /** Another service waits until this one is healthy. */
  readonly isAwaited: boolean;
}

/** A service as an entry of `resources:`. Each of its keys is converted or named in a note. */
export function readService(
  service: Value,
  context: ServiceContext,
): Readonly<Record<string, unknown>> {
  const { project, services, names, place, isAwaited } = context;
  const image = readImage(service, project, place);
  const { network, aliases, ports } = readNetwork(service, services, project, place);
  const { volumes, secrets, options } = readMounts(service, project, names, place);
  const health = readHealth(service, isAwaited, place);
  const list = (words: readonly string[]): string | undefined =>
    words.map(quotedWord).join(' ') || undefined;
  const line = (value: Value | undefined): string | undefined =>
    value?.kind === 'list' ? (list(value.texts()) ?? '') : value?.text().trim();
  const parameters = {
    ...image,
    entrypoint: line(service.take('entrypoint')),
    command: line(service.take('command')) || undefined,
    user: service.take('user')?.text() || undefined,
    workdir: service.take('working_dir')?.text() || undefined,
    ...{ network, aliases: list(aliases), ports: list(ports), volumes: list(volumes) },
    ...readEnvironment(service, context),
    ...secrets,
    ...health.parameters,
    'stop-signal': service.take('stop_signal')?.text(),
    options: list([...readOptions(service, project, place), ...options]),
  };
  const lines = Object.entries<string | undefined>(parameters).filter(([key]) =>
    ['entrypoint', 'command', 'health', 'options'].includes(key),
  );
  for (const [key, text = ''] of lines) {
    if (!containsPassword(text, [...project.secrets.keys()])) continue;
    place.adapted(
      `${key} seems to contain a password, which all users of the node can see: put it into env.NAME as a secret`,
    );
  }
  const restart = service.take('restart');
  if (restart !== undefined && !['always', 'unless-stopped'].includes(restart.text())) {
    place
      .from(restart)
      .adapted(`restart: ${restart.text()}: the cluster restarts it after every end`);
  }
  const stop = readStop(service);
  service.noteRest(place, reasonOf);
  return { agent: 'container', with: parameters, ...health.operations, stop };
}

function readImage(service: Value, project: Project, place: Place): Texts {
  const [given, build, policy] = ['image', 'build', 'pull_policy'].map((key) => service.take(key));
  const written = given?.text() ?? `${project.name}-${service.key}`.toLowerCase();
  if (given === undefined && build === undefined)
    throw service.mistake('has neither image nor build');
  if (!isImageName(written) || written.endsWith(':')) {
    throw (given ?? service).mistake(
      `has '${written}', which is not the name of an image`,
      'check its variables in .env',
    );
  }
  const image = fullName(written, build !== undefined);
  if (build !== undefined) {
    place
      .from(build)
      .leftOut(
        `build: the cluster builds no images; build ${image} with podman, and load it on each node`,
      );
  } else if (!/@|:(?!latest$)[^/]+$/.test(image)) {
    place
      .from(given)
      .adapted('the image has no fixed version, so nodes may download different ones');
  }
  const word = policy?.text() ?? 'missing';
  if (image.startsWith('localhost/') || word === 'never') return { image, pull: 'never' };
  if (['missing', 'if_not_present', 'build'].includes(word)) return { image };
  place
    .from(policy)
    .adapted(`pull_policy: ${word} is \`pull: newer\`, so that a failover needs no registry`);
  return { image, pull: 'newer' };
}

/** Docker completes short names, and podman refuses them. */
function fullName(image: string, isBuilt: boolean): string {
  if (/^(?:[^/]*[.:][^/]*|localhost)\//.test(image)) return image;
  if (isBuilt) return `localhost/${image}`;
  return `docker.io/${image.includes('/') ? '' : 'library/'}${image}`;
}

/** `env_file` and `environment` as parameters. Passwords become secrets of the cluster. */
function readEnvironment(service: Value, { project, names, place }: ServiceContext): Texts {
  const variables = new Map(
    service
      .take('env_file')
      ?.items()
      .flatMap((item) => [...variablesIn(item, project, place)]),
  );
  const environment = service.take('environment');
  const at = place.from(environment);
  for (const [name, given] of environment?.pairs() ?? []) {
    const value = given ?? project.valueOf(name);
    if (value === undefined) at.leftOut(`the variable ${name}: it has no value`);
    else variables.set(name, value);
  }
  const parameters = [...variables].flatMap(([name, value]) => {
    const key = `${variablePrefix}${name}`;
    if (name === '' || !isTextKey(key)) {
      at.leftOut(
        `the variable '${name}': its name has other characters than letters, digits and _.:-`,
      );
      return [];
    }
    if (!isPassword(name, value)) return [[key, value]];
    const { secret, variable } = project.secrets.get(value) ?? {
      secret: names.another(`${project.name}-${name.toLowerCase()}`),
      variable: name,
    };
    project.secrets.set(value, { secret, variable });
    at.adapted(
      variable === name
        ? `store the value of ${name} first: holdfast secret set ${secret}`
        : `${name} has the same value as ${variable}, and uses its secret`,
    );
    return [[key, `secret://${secret}`]];
  });
  return Object.fromEntries(parameters);
}

function variablesIn(item: Value, project: Project, place: Place): ReadonlyMap<string, string> {
  const long = item.kind === 'map' ? item : undefined;
  const file = long === undefined ? item.text() : (long.take('path')?.text() ?? '');
  const isRequired = long?.take('required')?.flag() ?? true;
  const isRaw = long?.take('format')?.text() === 'raw';
  long?.noteRest(place);
  const text = project.readFile(resolve(project.directory, file));
  if (text === undefined && isRequired) throw item.mistake(`names ${file}, which does not exist`);
  if (text === undefined)
    place.from(item).leftOut(`the optional env_file ${file}: it does not exist`);
  if (isRaw) {
    return new Map(
      [...(text ?? '').matchAll(/^([^#=\s]+)=(.*)$/gm)].map(([, name = '', value = '']) => [
        name,
        value,
      ]),
    );
  }
  const onUnset = (name: string): void =>
    place.from(item).adapted(`${file} uses the variable ${name}, which has no value`);
  return readVariables(file, text ?? '', { valueOf: project.valueOf, onUnset });
}
