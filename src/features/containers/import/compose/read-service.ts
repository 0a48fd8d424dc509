import type { Names } from '../../../../import/names.ts';
import type { Place } from '../../../../import/notes.ts';
import { isImageName } from '../../../../model/text/image-name.ts';
import { shellWord } from '../../../../model/text/shell-words.ts';
import type { Project } from './project.ts';
import { readDeploy } from './read-deploy.ts';
import { type Variables, variableParameters } from './read-environment.ts';
import { readHealth, readStep, readStop } from './read-health.ts';
import { readMounts } from './read-mounts.ts';
import { readNetwork } from './read-network.ts';
import { readOptions, reasonOf } from './read-options.ts';
import { readFinish } from './read-restart.ts';
import type { Condition } from './start-order.ts';
import type { Value } from './value.ts';

type Texts = Readonly<Record<string, string>>;

export interface ServiceContext {
  readonly project: Project;
  readonly services: readonly Value[];
  readonly names: Names;
  readonly place: Place;
  readonly variables: Variables;
  /** The conditions with which other services wait for this one. */
  readonly awaited: ReadonlySet<Condition>;
}

/** A service as an entry of `resources:`. Each of its keys is converted or named in a note. */
export function readService(
  service: Value,
  context: ServiceContext,
): Readonly<Record<string, unknown>> {
  const { project, services, names, place, variables, awaited } = context;
  const image = readImage(service, project, place);
  const { network, aliases, ports } = readNetwork(service, services, project, place);
  const { volumes, secrets, options } = readMounts(service, project, names, place);
  const health = awaited.has('service_completed_successfully')
    ? readStep(service, place)
    : readHealth(service, awaited.has('service_healthy'), place);
  const isServer = ports.length > 0 || health.parameters.health !== undefined;
  const finish = readFinish(service, awaited, isServer, place);
  const list = (words: readonly string[]): string | undefined =>
    words.map(shellWord).join(' ') || undefined;
  const line = (value: Value | undefined): string | undefined =>
    value?.kind === 'list' ? (list(value.texts()) ?? '') : value?.text().trim();
  const parameters = {
    ...image,
    entrypoint: line(service.take('entrypoint')),
    command: line(service.take('command')) || undefined,
    user: service.take('user')?.text() || undefined,
    workdir: service.take('working_dir')?.text() || undefined,
    network,
    aliases: list(aliases),
    ports: list(ports),
    volumes: list(volumes),
    ...variableParameters(variables, project, names, place.from(service.take('environment'))),
    ...secrets,
    ...health.parameters,
    finish: finish === 'never' ? undefined : finish,
    ...readDeploy(service, place),
    'stop-signal': service.take('stop_signal')?.text(),
    options: list([...readOptions(service, project, place), ...options]),
  };
  const lines = Object.entries<string | undefined>(parameters).filter(([key]) =>
    ['entrypoint', 'command', 'health', 'options'].includes(key),
  );
  for (const [key, text = ''] of lines) {
    if (!project.passwords.isInCommand(text)) continue;
    place.decide(
      `${key} seems to contain a password, which all users of the node can see: put it into env.NAME as a secret`,
    );
  }
  const stop = readStop(service);
  service.noteRest(place, reasonOf);
  // As in Compose, the failures of one service neither stop nor move the others.
  const alone = services.length > 1 ? { independent: true, restarts: 'unlimited' } : {};
  return { agent: 'container', with: parameters, ...health.operations, stop, ...alone };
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
      .decide(
        `build: the cluster builds no images; build ${image} with podman build --format docker, and load it on each node`,
        'left-out',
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
