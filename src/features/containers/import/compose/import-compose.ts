import { basename, join } from 'node:path';
import { stringify } from 'yaml';
import { importedText } from '../../../../import/import-text.ts';
import { TextBudget } from '../../../../import/limits.ts';
import { Names } from '../../../../import/names.ts';
import { type Note, Notes, type Place } from '../../../../import/notes.ts';
import type { ConfigProblem } from '../../../../model/config-file/config-problem.ts';
import { readConfig } from '../../../../model/config-file/read-config.ts';
import { decisionLines } from './decision-lines.ts';
import { ExtendedServices } from './extended-services.ts';
import { ComposeMistake } from './mistake.ts';
import { KnownPasswords } from './passwords.ts';
import { type Project, sourceOf } from './project.ts';
import { replicasOf } from './read-deploy.ts';
import { readEnvironment } from './read-environment.ts';
import { readService } from './read-service.ts';
import { dependenciesOf, inStartOrder, orderRule } from './start-order.ts';
import { flatHint, parseCompose, type Value } from './value.ts';
import { interpolate, readVariables } from './variables.ts';

export interface ComposeInput {
  readonly text: string;
  /** The absolute path of the file's directory. */
  readonly directory: string;
  /** The variables of the caller, which are stronger than those of the file. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The file of variables; undefined: there is none. */
  readonly variables: { readonly name: string; readonly text: string } | undefined;
  readonly readFile: Project['readFile'];
  readonly readSecret?: Project['readSecret'] | undefined;
  readonly storesSecrets?: boolean | undefined;
  /** A floating IP address for the services. */
  readonly address: string | undefined;
  /** The result is this part of a configuration, and not a whole one. */
  readonly part?: string | undefined;
}

export interface ImportedCompose {
  /** The configuration in YAML, with its comments. */
  readonly text: string;
  readonly notes: readonly Note[];
  /** The notes that need a decision, as lines for people. */
  readonly decisions: readonly string[];
  readonly containers: number;
  /** Problems that must be corrected by hand before the text can be applied. */
  readonly problems: readonly ConfigProblem[];
}

/** The result together with the secrets, which no output may contain. */
export interface ComposeWithSecrets extends ImportedCompose {
  readonly secrets: Project['secrets'];
}

/** All services run on one node. */
const SERVICES_MAX = 500;

const overrides: readonly string[] = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yaml`,
  `${name}.override.yml`,
]);

/** Makes one group of the services of a Compose file. Throws a `ComposeMistake` where a file has a mistake. */
export function importCompose(input: ComposeInput): ComposeWithSecrets {
  const notes = new Notes();
  const whole = notes.at(undefined);
  const project = readProject(input, whole);
  const surplus = project.root.take('services')?.entries()[SERVICES_MAX];
  if (surplus !== undefined) {
    throw new ComposeMistake(surplus, `it has more than ${SERVICES_MAX} services`);
  }
  const all = new ExtendedServices(project).all();
  const names = new Names([project.name], true);
  const ids = new Map(
    all.map((service) => [service, names.another(`${project.name}-${service.key}`)]),
  );
  const placeOf = (service: Value): Place => notes.at(service, 'resources', ids.get(service) ?? '');
  const dependencies = new Map(
    all.map((service) => [service, dependenciesOf(service, placeOf(service))]),
  );
  const services = inStartOrder(all, dependencies).filter((service) => {
    const why = whyNotRun(service, project);
    if (why !== undefined) whole.from(service).leftOut(`the service ${service.key}: ${why}`);
    return why === undefined;
  });
  if (services.length === 0) throw new ComposeMistake(project.root, 'it has no service to start');
  const awaited = services.flatMap((service) => dependencies.get(service) ?? []);
  const ruleIds = new Names([], true);
  const rules = services.flatMap((service) =>
    (dependencies.get(service) ?? []).flatMap((dependency) => {
      const other = services.find(({ key }) => key === dependency.service);
      const first = other && ids.get(other);
      const then = ids.get(service);
      if (first && then) return [orderRule(first, then, dependency, ruleIds)];
      if (dependency.isRequired) {
        placeOf(service).decide(`it starts without ${dependency.service}, which is left out`);
      }
      return [];
    }),
  );
  const environments = services.map((service) => {
    const variables = readEnvironment(service, project, placeOf(service));
    for (const [name, value] of variables) project.passwords.learn(name, value);
    return { service, variables };
  });
  learnSecrets(project, names);
  const containers = environments.map(({ service, variables }) => {
    const conditions = awaited.flatMap((it) => (it.service === service.key ? it.condition : []));
    const place = placeOf(service);
    const context = { project, services, names, place, variables, awaited: new Set(conditions) };
    return [ids.get(service), readService(service, context)];
  });
  const { address: ip } = input;
  const address =
    ip === undefined
      ? []
      : [[names.another(`${project.name}-ip`), { agent: 'address', with: { ip } }]];
  const resources = [...address, ...containers];
  const groups = { [project.name]: { members: resources.map(([id]) => id) } };
  for (const service of services) service.noteUnread(placeOf(service));
  noteProject(project, services, notes);
  const plain = stringify(
    { cluster: project.name, resources: Object.fromEntries(resources), groups, rules },
    { lineWidth: 0 },
  );
  const read = readConfig(plain);
  const list = notes.list();
  const result = {
    notes: list,
    decisions: decisionLines(list),
    containers: containers.length,
    secrets: project.secrets,
  };
  const { part } = input;
  const named = (text: string): string =>
    part === undefined ? text : text.replace(/^cluster: .*\n/m, stringify({ part }));
  if (read.kind === 'valid') {
    return {
      ...result,
      text: named(importedText({ config: read.config, notes: list }, 'a Compose file')),
      problems: [],
    };
  }
  const comments = list.map(
    ({ path, kind, text }) =>
      `# ${[...path.slice(1), kind, text].join(': ').replaceAll('\n', ' ')}\n`,
  );
  return { ...result, text: `${comments.join('')}${named(plain)}`, problems: read.problems };
}

function readProject(input: ComposeInput, whole: Place): Project {
  const { text, directory, environment, variables, readFile } = input;
  const unset = (place: Place) => (name: string) =>
    place.decide(`the variable ${name} has no value, and counts as empty`);
  const given = (name: string): string | undefined =>
    Object.hasOwn(environment, name) ? environment[name] : undefined;
  const budget = new TextBudget();
  const passwords = new KnownPasswords();
  const inFile = new Map(
    variables &&
      readVariables(variables.name, variables.text, {
        valueOf: given,
        onUnset: unset(whole),
        budget,
      }),
  );
  for (const [name, value] of inFile) passwords.learn(name, value);
  const valueFor = (name: string): string | undefined => {
    const value = given(name) ?? inFile.get(name);
    passwords.learn(name, value ?? '');
    return value;
  };
  const parse = (content: string, file: string | undefined): Value =>
    parseCompose(content, file, (part, at) =>
      interpolate(part, { at, valueOf: valueFor, onUnset: unset(whole.from(at)), budget }),
    );
  const root = parse(text, undefined);
  const included = root.kind === 'map' ? root.take('include') : undefined;
  if (included !== undefined) throw included.mistake('is not supported', flatHint);
  if (root.kind !== 'map' || root.take('services') === undefined) {
    throw new ComposeMistake(root, 'it is not a Compose file: it has no `services:`');
  }
  const own = root.take('name')?.text();
  const written = valueFor('COMPOSE_PROJECT_NAME') || own || basename(directory);
  const name = written
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, '')
    .replace(/^[_-]+/, '')
    .slice(0, 40);
  // These are networks of podman with another meaning.
  const usable = ['', 'host', 'none', 'bridge', 'podman'].includes(name) ? `${name}app` : name;
  inFile.set('COMPOSE_PROJECT_NAME', usable);
  for (const file of overrides.filter((it) => readFile(join(directory, it)) !== undefined)) {
    whole.decide(`${file}: only one file is read; ${flatHint}`, 'left-out');
  }
  return {
    name: usable,
    root,
    directory,
    valueOf: valueFor,
    parse,
    readFile,
    readSecret: input.readSecret ?? (() => undefined),
    budget,
    passwords,
    variableSecrets: new Map(),
    secrets: new Map(),
    storesSecrets: input.storesSecrets === true,
  };
}

/** The values under `secrets:` are passwords too, and no variable may get the name of one of these secrets. */
function learnSecrets(project: Project, names: Names): void {
  for (const definition of project.root.take('secrets')?.entries() ?? []) {
    names.reserve(`${project.name}-${definition.key}`);
    const source = sourceOf(definition, project);
    const text = source && ('file' in source ? project.readSecret(source.file) : source.value);
    project.passwords.add(text ?? '');
  }
}

/** Undefined: the cluster runs it. */
function whyNotRun(service: Value, project: Project): string | undefined {
  const profiles = service.take('profiles')?.texts() ?? [];
  const active = (project.valueOf('COMPOSE_PROFILES') ?? '').split(',');
  if (profiles.length > 0 && ![...profiles, '*'].some((profile) => active.includes(profile))) {
    return `it needs a profile; import it with COMPOSE_PROFILES=${profiles[0]}`;
  }
  return replicasOf(service) === 0 ? 'it has 0 replicas' : undefined;
}

function noteProject({ root, name }: Project, services: readonly Value[], notes: Notes): void {
  const group = notes.at(undefined, 'groups', name);
  if (services.length > 1) {
    group.describe({
      attributes: {
        description:
          'All run on one node, and only the rules order them. A service that fails is restarted there;\nremove its `restarts` to move all of them after its fourth failure.',
      },
    });
  }
  const networks = root.take('networks')?.entries() ?? [];
  const used = new Set(
    services.flatMap((service) => service.take('networks')?.names() ?? ['default']),
  );
  if (used.size > 1) {
    group
      .from(networks[0])
      .adapted(
        `the networks ${[...used].join(', ')} are one network, ${name}: each container reaches all others`,
      );
  }
  for (const network of networks) {
    if (
      network
        .take('driver')
        ?.text()
        .match(/^(?!bridge$)/)
    )
      group.from(network).decide(`the driver of the network ${network.key}`, 'left-out');
    network.noteRest(
      group,
      () =>
        `of the network ${network.key}; to have it, create the network ${name} on each node with podman network create`,
    );
  }
  for (const key of ['volumes', 'secrets', 'configs']) {
    root.take(key)?.noteRest(notes.at(undefined), () => `no service uses this entry of ${key}`);
    root.take(key)?.noteUnread(notes.at(undefined));
  }
  // Compose itself ignores it.
  root.take('version');
  root.noteRest(notes.at(undefined));
}
