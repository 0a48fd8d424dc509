import { resolve } from 'node:path';
import type { Names } from '../../../../import/names.ts';
import type { Place } from '../../../../import/notes.ts';
import { settingsText } from '../../../../model/local-data/data-advice.ts';
import { listText } from '../../../../model/reason-text.ts';
import { shellWord } from '../../../../model/text/shell-words.ts';
import { isVolume, secretPrefix } from '../../model/container.ts';
import { type MountSpec, writtenMounts } from '../../model/mounts.ts';
import { definitionOf, type Project, sourceOf } from './project.ts';
import type { Value } from './value.ts';

export interface Mounts {
  readonly volumes: string[];
  /** Options of `podman run`. */
  readonly options: string[];
  /** Parameters `secret.NAME`. */
  readonly secrets: Record<string, string>;
}

/** Only Docker Desktop knows these. */
const idleOptions: readonly string[] = ['cached', 'delegated', 'consistent'];

/** Reads `volumes`, `configs` and `secrets` of a service. */
export function readMounts(service: Value, project: Project, names: Names, place: Place): Mounts {
  const mounts: Mounts = { volumes: [], options: [], secrets: {} };
  const add = (item: Value, parts: readonly (string | undefined)[]): void => {
    const volume = parts.filter((part) => part).join(':');
    if (isVolume(volume)) mounts.volumes.push(volume);
    else place.from(item).leftOut(`the volume ${volume}: it needs absolute paths of Linux`);
  };
  for (const item of service.take('volumes')?.items() ?? []) {
    const at = place.from(item);
    const { type, source, target, options } =
      item.kind === 'map' ? longVolume(item, at) : shortVolume(item);
    if (type === 'tmpfs')
      mounts.options.push(`--tmpfs=${[target, options.join(',')].filter((it) => it).join(':')}`);
    else if (type !== 'bind' && type !== 'volume')
      at.leftOut(`the volume ${target} of type ${type}`);
    else if (!source) add(item, [target]);
    else {
      const isWritable = !options.includes('ro');
      const own =
        type === 'bind'
          ? hostPath(source, isWritable, project, at)
          : volumeName(source, item, project, at);
      add(item, [own, target, options.filter((option) => !idleOptions.includes(option)).join(',')]);
    }
  }
  noteData(mounts, place.from(service.take('volumes')));
  for (const item of service.take('configs')?.items() ?? []) {
    const at = place.from(item);
    const { source, target = `/${source}` } = reference(item, at);
    const file = definitionOf(project, 'configs', source, item).take('file')?.text();
    if (file === undefined)
      at.leftOut(`the config ${source}: write it to a file on each node, and add that to volumes`);
    else add(item, [hostPath(file, false, project, at), target, 'ro']);
  }
  for (const item of service.take('secrets')?.items() ?? []) {
    const at = place.from(item);
    const { source, target = source } = reference(item, at);
    const known = sourceOf(definitionOf(project, 'secrets', source, item), project);
    const inside = target.replace(/^\/run\/secrets\//, '');
    const own = /^\w[\w.-]*$/.test(inside) ? inside : source;
    if (own !== inside) at.adapted(`the secret is /run/secrets/${own}, not ${target}`);
    const secret = names.of(`${project.name}-${source}`);
    const input = known !== undefined && 'file' in known ? ` < ${shellWord(known.file)}` : '';
    mounts.secrets[`${secretPrefix}${own}`] = `secret://${secret}`;
    if (known !== undefined) project.secrets.set(secret, known);
    if (known !== undefined && project.storesSecrets) continue;
    at.adapted(`store the secret first: holdfast secret set ${secret}${input}`);
  }
  return mounts;
}

interface Volume {
  readonly type: string;
  readonly source: string | undefined;
  readonly target: string;
  readonly options: readonly string[];
}

function shortVolume(item: Value): Volume {
  const [first = '', target, ...more] = item.text().split(':');
  if (target === undefined)
    return { type: 'volume', source: undefined, target: first, options: [] };
  // One letter is a drive of Windows.
  const type = /^[./~]|^[A-Za-z]$|^$/.test(first) ? 'bind' : 'volume';
  if (first === '')
    throw item.mistake(
      `has '${item.text()}', whose source is empty`,
      'check its variables in .env',
    );
  if (more.length > 1 || !target.startsWith('/'))
    return {
      type,
      source: undefined,
      target: `${first}:${[target, ...more].join(':')}`,
      options: [],
    };
  return { type, source: first, target, options: more.flatMap((text) => text.split(',')) };
}

function longVolume(item: Value, place: Place): Volume {
  const [type = 'volume', source, target] = ['type', 'source', 'target'].map((key) =>
    item.take(key)?.text(),
  );
  if (target === undefined) throw item.mistake('needs a target');
  item.take('consistency');
  const [bind, volume, tmpfs] = ['bind', 'volume', 'tmpfs'].map((key) => item.take(key));
  // The note on the path says that it must exist.
  bind?.take('create_host_path');
  const [size, mode] = ['size', 'mode'].map((key) => tmpfs?.take(key));
  const options = [
    item.take('read_only')?.flag() ? 'ro' : undefined,
    bind?.take('propagation')?.text(),
    bind?.take('selinux')?.text(),
    volume?.take('nocopy')?.flag() ? 'nocopy' : undefined,
    size && `size=${size.text().replace(/b$/i, '')}`,
    mode && `mode=${octalMode(mode)}`,
  ].filter((option) => option !== undefined);
  for (const part of [item, bind, volume, tmpfs]) part?.noteRest(place);
  return { type, source, target, options };
}

/** Compose reads a number as YAML does: without a leading zero it is decimal. */
function octalMode(mode: Value): string {
  const text = mode.text();
  const bits = /^0o?[0-7]+$/.test(text) ? Number.parseInt(text.replace('o', ''), 8) : Number(text);
  if (!/^(?:0o?[0-7]*|[1-9]\d*)$/.test(text) || !(bits <= 0o7777)) {
    throw mode.mistake('is not a file mode', 'such as 01777');
  }
  return bits.toString(8);
}

function reference(
  item: Value,
  place: Place,
): { readonly source: string; readonly target?: string | undefined } {
  if (item.kind !== 'map') return { source: item.text() };
  const [source, target] = ['source', 'target'].map((key) => item.take(key)?.text());
  if (source === undefined) throw item.mistake('needs a source');
  item.noteRest(place);
  return { source, target };
}

/** One decision for all that a service writes. Only a node can see the volumes that its image declares. */
function noteData(mounts: MountSpec, place: Place): void {
  const written = writtenMounts(mounts);
  if (written.length === 0) return;
  const reading = written.some((name) => name.startsWith('/'))
    ? '; add :ro to a path that it only reads'
    : '';
  const choices = settingsText({ kind: 'stays', names: written });
  place.decide(
    `no failover, because only the node of its first start has ${listText(written)}: ${choices}${reading}`,
  );
}

function hostPath(source: string, isWritable: boolean, project: Project, place: Place): string {
  const path = resolve(
    project.directory,
    source.replace(/^~(?=\/|$)/, project.valueOf('HOME') ?? '/root'),
  );
  if (path.endsWith('/docker.sock'))
    place.adapted(`${path} shows no container of the cluster: podman runs them`);
  else if (!/^\/(?:etc\/(?:localtime|timezone)|dev|proc|sys|lib\/modules)(?:\/|$)/.test(path))
    place.decide(`${path} must exist on ${isWritable ? 'the node that runs it' : 'each node'}`);
  return path;
}

/** The name that Compose gives the volume. */
function volumeName(source: string, item: Value, project: Project, place: Place): string {
  const definition = definitionOf(project, 'volumes', source, item);
  const external = definition.take('external');
  const isExternal = external?.kind === 'map' || external?.flag() === true;
  const given = (external?.kind === 'map' ? external : definition).take('name')?.text();
  const name = given ?? (isExternal ? source : `${project.name}_${source}`);
  const driver = definition.take('driver')?.text() ?? 'local';
  const words = [
    ...(driver === 'local' ? [] : [`--driver=${driver}`]),
    ...(definition.take('driver_opts')?.pairs() ?? []).map(([key, text]) => `--opt=${key}=${text}`),
  ];
  if (words.length > 0) {
    const command = `podman volume create ${[...words, name].map(shellWord).join(' ')}`;
    place.decide(`create the volume on each node first: ${command}`);
  } else if (isExternal) {
    place.decide(
      `podman does not have the volume ${name} of Docker, and begins it empty: copy its data first`,
    );
  }
  definition.noteRest(place);
  return name;
}
