import type { Names } from '../../../../import/names.ts';
import type { Place } from '../../../../import/notes.ts';
import { quotedWord } from '../../../../import/quoted-word.ts';
import { isImageName } from '../../model/container.ts';
import type { Project } from './project.ts';
import { type Variables, variableParameters } from './read-environment.ts';
import { readHealth, readStop } from './read-health.ts';
import { readMounts } from './read-mounts.ts';
import { readNetwork } from './read-network.ts';
import { readOptions, reasonOf } from './read-options.ts';
import type { Value } from './value.ts';

type Texts = Readonly<Record<string, string>>;

export interface ServiceContext {
  readonly project: Project;
  readonly services: readonly Value[];
  readonly names: Names;
  readonly place: Place;
  readonly variables: Variables;
  /** Another service waits until this one is healthy. */
  readonly isAwaited: boolean;
}

/** A service as an entry of `resources:`. Each of its keys is converted or named in a note. */
export function readService(
  service: Value,
  context: ServiceContext,
): Readonly<Record<string, unknown>> {
  const { project, services, names, place, variables, isAwaited } = context;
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
    ...variableParameters(variables, project, names, place.from(service.take('environment'))),
    ...secrets,
    ...health.parameters,
    'stop-signal': service.take('stop_signal')?.text(),
    options: list([...readOptions(service, project, place), ...options]),
  };
  const lines = Object.entries<string | undefined>(parameters).filter(([key]) =>
    ['entrypoint', 'command', 'health', 'options'].includes(key),
  );
  for (const [key, text = ''] of lines) {
    if (!project.passwords.isInCommand(text)) continue;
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
