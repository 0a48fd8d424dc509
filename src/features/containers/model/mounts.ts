/** The mounts of a container, from its parameters `volumes` and `options`, and the data that it keeps in them. */

import type { DataUse } from '../../../model/local-data/data-status.ts';
import type { ContainerSpec } from './container.ts';

export type MountSpec = Pick<ContainerSpec, 'volumes' | 'options'>;

interface Mount {
  readonly kind: 'anonymous' | 'named' | 'other';
  /** The name of a volume, or a path of the node. */
  readonly source: string;
  readonly target: string;
  readonly isWritten: boolean;
}

/** Paths of a node that hold no data of a service: devices, sockets, settings, and what a boot removes. */
const systemPaths =
  /^\/(?:$|(?:dev|proc|sys|run|var\/run|tmp|(?:usr\/)?lib\/modules|etc\/(?:localtime|timezone))(?:\/|$))|\.sock$/;

/** `found`: the paths that its image declares as volumes. */
export function containerData(
  resource: string,
  spec: MountSpec,
  found: readonly string[],
): readonly DataUse[] {
  const anonymous = (path: string): DataUse => ({
    name: anonymousName(resource, path),
    isWritten: true,
    isAnonymous: true,
  });
  const given = mountsOf(spec).flatMap(({ kind, source: name, target, isWritten }) => {
    if (kind === 'anonymous') return [anonymous(target)];
    return kind === 'named' && !systemPaths.test(name)
      ? [{ name, isWritten, isAnonymous: false }]
      : [];
  });
  return [...given, ...unmounted(spec, found).map(anonymous)];
}

/** What it writes to, in the words of the author of its parameters. */
export function writtenMounts(spec: MountSpec): readonly string[] {
  return mountsOf(spec).flatMap(({ kind, source, target, isWritten }) => {
    if (kind === 'anonymous') return `the volume at ${target}`;
    const isData = kind === 'named' && isWritten && !systemPaths.test(source);
    if (!isData) return [];
    return source.startsWith('/') ? source : `volume ${source}`;
  });
}

/** Those of the paths at which the parameters mount nothing. */
export function unmounted(spec: MountSpec, paths: readonly string[]): readonly string[] {
  const targets = mountsOf(spec).map(({ target }) => target);
  return [...new Set(paths.map(plainPath))].filter((path) => !targets.includes(path)).toSorted();
}

/**
 * The volume that stands for an anonymous one: `holdfast-db_var_lib_mysql`. podman removes a volume without a name
 * together with its container. No two owners or paths get the same name.
 */
export function anonymousName(owner: string, path: string): string {
  const escaped = (text: string): string =>
    text.replace(/[^A-Za-z\d/-]/gu, (sign) => `.${sign.codePointAt(0)?.toString(16)}.`);
  return `holdfast-${escaped(owner)}${escaped(plainPath(path)).replaceAll('/', '_')}`;
}

/** The same mounts with a name for each anonymous volume, and with one for each of `imagePaths`. */
export function withNamedVolumes(
  owner: string,
  spec: MountSpec,
  imagePaths: readonly string[],
): MountSpec {
  const named = (option: string | undefined, text: string): string => {
    const { kind, target = '' } = readMount(option, text) ?? {};
    if (kind !== 'anonymous') return text;
    const name = anonymousName(owner, target);
    return option === 'mount' ? `${text},source=${name}` : `${name}:${text}`;
  };
  return {
    volumes: [...spec.volumes, ...imagePaths].map((text) => named('volume', text)),
    options: optionWords(spec.options).map(({ option, head, text }) => head + named(option, text)),
  };
}

/** The values of an option of `podman run`, by its long name. */
export function optionValues({ options }: MountSpec, name: string): readonly string[] {
  return optionWords(options).flatMap(({ option, text }) => (option === name ? [text] : []));
}

function mountsOf({ volumes, options }: MountSpec): readonly Mount[] {
  return [
    ...volumes.flatMap((text) => readMount('volume', text) ?? []),
    ...optionWords(options).flatMap(({ option, text }) => readMount(option, text) ?? []),
  ];
}

/** A word of `options`, which is `head` and `text`. `option`: the long name of the option whose value `text` is. */
interface OptionWord {
  readonly option: string | undefined;
  readonly head: string;
  readonly text: string;
}

function optionWords(words: readonly string[]): readonly OptionWord[] {
  return words.map((word, at) => {
    const [head = '', long = 'volume'] = /^(?:--([\w-]+)=|-v=?(?=.))/.exec(word) ?? [];
    if (head !== '') return { option: long, head, text: word.slice(head.length) };
    const before = word.startsWith('-') ? '' : (words[at - 1] ?? '');
    return {
      option: before === '-v' ? 'volume' : /^--([\w-]+)$/.exec(before)?.[1],
      head,
      text: word,
    };
  });
}

function readMount(option: string | undefined, text: string): Mount | undefined {
  if (option === 'mount') return longMount(text);
  const [first = '', target, flags = ''] = text.split(':');
  if (option === 'tmpfs') return mount('other', '', first);
  if (option !== 'volume') return undefined;
  if (target === undefined) return mount('anonymous', '', first);
  // `O` is an overlay, whose changes podman discards.
  const isRead = flags.split(',').some((flag) => flag === 'ro' || flag === 'O');
  return mount('named', first, target, !isRead);
}

function longMount(text: string): Mount {
  const fields = text.split(',').map((field) => field.split(/=(.*)/s));
  const field = (...keys: readonly string[]): string | undefined =>
    fields.flatMap(([key = '', value = 'true']) => (keys.includes(key) ? [value] : []))[0];
  const type = field('type') ?? 'volume';
  const source = field('source', 'src');
  const target = field('target', 'destination', 'dest', 'dst') ?? '';
  if (type !== 'volume' && type !== 'bind') return mount('other', '', target);
  if (type === 'volume' && source === undefined) return mount('anonymous', '', target);
  const isRead = field('ro', 'readonly') === 'true' || field('rw') === 'false';
  return mount('named', source ?? target, target, !isRead);
}

function mount(kind: Mount['kind'], source: string, target: string, isWritten = true): Mount {
  return { kind, source: plainPath(source), target: plainPath(target), isWritten };
}

/** Without `.`, `..`, and slashes that mean nothing. Other texts stay as they are. */
function plainPath(text: string): string {
  if (!text.startsWith('/')) return text;
  const parts: string[] = [];
  for (const part of text.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}
