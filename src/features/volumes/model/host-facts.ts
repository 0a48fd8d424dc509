/* What a host has for a volume, and what `apply` makes of that. */

import type { NodeId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { shellWord } from '../../../model/text/shell-words.ts';
import { durabilityRefusal, type MemoryServer, type ServerSettings } from './durability.ts';
import { accountRepair } from './owners.ts';
import { storageOf } from './storage.ts';
import type { Volume } from './volume.ts';
import { usualSizeMb, type Wanted } from './wanted.ts';

export interface HostWish {
  readonly paths: readonly string[];
  readonly storage?: string | undefined;
  /** From feature level 30 on. */
  readonly servers?: readonly MemoryServer[] | undefined;
}

export interface HostFacts {
  /** The packages whose programs are missing. */
  readonly missing: readonly string[];
  /** The version of the kernel's module; undefined: it has none. */
  readonly module: string | undefined;
  /** The room in the storage, or why it cannot be used. */
  readonly room: number | string;
  readonly directories: readonly Directory[];
  /** The ids of `user NAME` and `group NAME`. */
  readonly accounts: Readonly<Record<string, number>>;
  /** Those of the wish that the host has. */
  readonly servers?: readonly ServerSettings[] | undefined;
}

export interface Directory {
  readonly path: string;
  /** `link`: also below one. `mount`: it is a mount point, or contains one. */
  readonly kind: 'directory' | 'missing' | 'link' | 'mount' | 'file';
  /** Of a link. */
  readonly realPath?: string | undefined;
  /** A large tree is not measured to its end. */
  readonly usedMb: number;
  /** As in `accounts`. */
  readonly owners: readonly string[];
}

export interface Checked {
  readonly node: NodeId;
  readonly facts: HostFacts;
}

export interface Refusal {
  /** Another node might not have this fault. */
  readonly node?: NodeId;
  readonly text: string;
  readonly hint: string;
}

/** `hosts`: those that may get a copy. `volume`: what exists already. */
export function refusalOf(
  wanted: Wanted,
  volume: Volume | undefined,
  hosts: readonly Checked[],
  servers: readonly MemoryServer[] = [],
): Refusal | undefined {
  const fresh = wanted.paths.filter((path) => !volume?.paths.includes(path));
  const on = hosts.map(({ node, facts }) => ({
    node,
    facts: { ...facts, directories: facts.directories.filter(({ path }) => fresh.includes(path)) },
  }));
  const absent = fresh.find((path) =>
    on.every(({ facts }) =>
      facts.directories.some((it) => it.path === path && it.kind === 'missing'),
    ),
  );
  const usedMb = Math.max(...on.map(usedMbOf));
  const at = ({ node }: Checked, refusal: Refusal | undefined): Refusal | undefined =>
    refusal && { ...refusal, node };
  return [
    ...on.map((host) => at(host, softwareRefusal(host))),
    ...on.map((host) => at(host, directoryRefusal(host))),
    on.length > 0 &&
      absent !== undefined && {
        text: `${absent} exists on no node`,
        hint: `correct the path, or: mkdir -p ${shellWord(absent)}`,
      },
    ...on.flatMap((host) => on.map((other) => at(other, accountRefusal(host, other)))),
    ...on.map((host) => at(host, roomRefusal(host, wanted, volume, usedMb))),
    ...on.flatMap((host) => servers.map((server) => at(host, serverRefusal(host, server, wanted)))),
  ].find((it) => it !== undefined && it !== false);
}

function serverRefusal(
  { node, facts }: Checked,
  server: MemoryServer,
  { paths }: Wanted,
): Refusal | undefined {
  const settings = facts.servers?.find(({ resource }) => resource === server.resource);
  return settings && durabilityRefusal(server, settings, node, paths);
}

function softwareRefusal({ node, facts: { missing, module } }: Checked): Refusal | undefined {
  if (missing.length > 0)
    return {
      text: `${node} lacks ${listText(missing)}`,
      hint: `on ${node}: apt install ${missing.join(' ')}`,
    };
  if (module === undefined)
    return {
      text: `the kernel of ${node} has no module drbd`,
      hint: "boot the distribution's own kernel; on Ubuntu install linux-modules-extra-$(uname -r)",
    };
  return module.startsWith('8.4.')
    ? undefined
    : {
        text: `${node} has the module of DRBD ${module}, and only 8.4 is supported`,
        hint: "remove drbd-dkms, so that the kernel's own module is used",
      };
}

function directoryRefusal({ node, facts }: Checked): Refusal | undefined {
  const { path, kind, realPath } =
    facts.directories.find((it) => it.kind !== 'directory' && it.kind !== 'missing') ?? {};
  if (kind === 'link')
    return {
      text: `${path} leads through a symbolic link on ${node}`,
      hint: `name the real directory, ${realPath}`,
    };
  if (kind === 'file')
    return {
      text: `${path} is no directory on ${node}`,
      hint: 'name its directory, or use `files` for configuration',
    };
  return (
    kind && {
      text: `${path} is or contains a mount point on ${node}`,
      hint: 'name a directory within one file system',
    }
  );
}

/** Files keep the numbers of their owners. */
function accountRefusal({ node, facts }: Checked, other: Checked): Refusal | undefined {
  const differs = (owner: string): boolean =>
    facts.accounts[owner] !== undefined && facts.accounts[owner] !== other.facts.accounts[owner];
  const { path, owners } = facts.directories.find((it) => it.owners.some(differs)) ?? {};
  const owner = owners?.find(differs);
  if (owner === undefined) return undefined;
  const id = facts.accounts[owner];
  const theirs = other.facts.accounts[owner];
  return {
    text: `the ${owner} has files in ${path}, and its id is ${id} on ${node} but ${theirs ?? 'missing'} on ${other.node}`,
    hint: accountRepair(other.node, owner, id, theirs),
  };
}

function usedMbOf({ facts }: Checked): number {
  return facts.directories.reduce((sum, { usedMb }) => sum + usedMb, 0);
}

/** The file system and DRBD need about a tenth for themselves. */
function roomRefusal(
  { node, facts: { room } }: Checked,
  wanted: Wanted,
  volume: Volume | undefined,
  usedMb: number,
): Refusal | undefined {
  const { kind } = storageOf({ id: '', storage: wanted.storage });
  const hasCopy = volume?.nodes.includes(node) === true;
  if (hasCopy && kind === 'device') return undefined;
  if (typeof room === 'string')
    return {
      text: `on ${node}, ${room}`,
      hint:
        kind === 'device'
          ? `name an empty device. To erase this one: wipefs -a ${wanted.storage}; dd if=/dev/zero of=${wanted.storage} bs=1M count=1`
          : 'correct `storage`',
    };
  const sizeMb =
    wanted.sizeMb ?? (volume?.sizeMb || (kind === 'device' ? room : usualSizeMb(usedMb)));
  const neededMb = sizeMb - (hasCopy ? (volume?.sizeMb ?? 0) : 0);
  if (usedMb > sizeMb * 0.9)
    return {
      text: `${usedMb}MB of data do not fit into a volume of ${sizeMb}MB`,
      hint: `set \`replicate.size\`, such as ${usualSizeMb(usedMb)}MB`,
    };
  return neededMb <= room
    ? undefined
    : {
        text: `${node} has room for ${room}MB, and the volume needs ${neededMb}MB`,
        hint: 'make room, or set `replicate.size` or `replicate.storage`',
      };
}
