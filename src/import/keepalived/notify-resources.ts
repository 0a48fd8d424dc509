import { isLinkLocal, plainAddress } from '../../model/network/address-identity.ts';
import { shellWord } from '../../model/text/shell-words.ts';
import type { Names } from '../names.ts';
import type { Script, Track, Tracking } from './node-settings.ts';
import { type OfNode, type Parameters, withSameKeys, withVariants } from './per-node.ts';
import { counterpartOf } from './shared-instances.ts';
import { hasScripts, type WrittenResource } from './unit-resources.ts';
import { instancesOf, trackingsOf, type Unit } from './units.ts';

/** A resource with the agent `notify`, which runs as a clone. */
export interface NotifyResource extends WrittenResource {
  readonly clone: string;
  readonly nodes: readonly (string | undefined)[];
}

/** The keys of the checks from which the notify scripts of a unit learn of a FAULT. */
export function faultChecks(unit: Unit): readonly string[] {
  const tracks = hasScripts(unit) ? trackingsOf(unit).flatMap(({ value }) => value.tracks) : [];
  return tracks.filter(meansFault).map(({ check }) => check);
}

function meansFault({ weight }: Track): boolean {
  return weight.points === 0;
}

/**
 * One resource for each instance and sync group that has scripts. All members of a sync group have the same state.
 * @param checks the resources of the checks, by their keys
 */
export function notifyResources(
  unit: Unit,
  parts: readonly WrittenResource[],
  checks: ReadonlyMap<string, string>,
  names: Names,
  units: readonly Unit[],
): readonly NotifyResource[] {
  // The address that is set last, so that a script finds all of them.
  const last = unit.members.flatMap(({ on }) => on[0]?.value.addresses ?? []).at(-1);
  const follows = last?.ip.replace(/\/.*/, '') ?? parts.at(-1)?.id ?? '';
  const owners = [...unit.members, { name: unit.name, on: unit.groups }];
  return owners.flatMap(({ name, on }: { name: string; on: readonly OfNode<Tracking>[] }) => {
    if (on.every(({ value }) => Object.keys(value.scripts).length === 0)) return [];
    const parameters = on.map(({ node, value }) => ({
      node,
      value: {
        follows,
        ...followedDevice(unit, node, units),
        ...scriptParameters(value),
        ...faultParameters(unit, node, checks),
      },
    }));
    const id = names.another(`${names.of(name)}-notify`);
    const body = { agent: 'notify', ...withVariants(withSameKeys(parameters)) };
    return [{ id, body, clone: names.another(`${id}-clone`), nodes: on.map(({ node }) => node) }];
  });
}

/** Only for a link-local address that is repeated, because the parameter needs a higher feature level. */
function followedDevice(
  { members }: Unit,
  node: string | undefined,
  units: readonly Unit[],
): Parameters {
  const { on = [] } = members.findLast((it) => it.on[0]?.value.addresses.length) ?? {};
  const first = on[0]?.value;
  const last = first?.addresses.at(-1);
  if (first === undefined || last === undefined || !isLinkLocal(last.ip)) return {};
  const all = units.flatMap((it) => it.members).flatMap((it) => it.on[0]?.value.addresses ?? []);
  if (all.filter(({ ip }) => plainAddress(ip) === plainAddress(last.ip)).length < 2) return {};
  const own = on.find((it) => it.node === node)?.value ?? first;
  const device = last.mac?.device ?? counterpartOf(last, first, own)?.device ?? last.device;
  return device === undefined ? {} : { 'follows-device': device };
}

/** A resource has one user, and keepalived one for each script. */
function scriptParameters({ scripts }: Tracking): Parameters {
  const all = Object.values(scripts);
  const user = all[0]?.user;
  const isSame = all.every((script) => script.user === user && script.group === undefined);
  const lines = Object.entries(scripts).map(([key, script]) => [
    key,
    isSame ? script.command : asUser(script),
  ]);
  return { ...Object.fromEntries(lines), ...(isSame && user !== undefined ? { user } : {}) };
}

function asUser({ command, user, group }: Script): string {
  if (user === undefined) return command;
  const identity = ['-u', user, ...(group === undefined ? [] : ['-g', group])].map(shellWord);
  return `runuser ${identity.join(' ')} -- ${command}`;
}

function faultParameters(
  unit: Unit,
  node: string | undefined,
  resources: ReadonlyMap<string, string>,
): Parameters {
  const here = trackingsOf(unit).flatMap((it) => (it.node === node ? [it.value] : []));
  const devices = instancesOf(unit).flatMap((it) => (here.includes(it) ? it.devices : []));
  const checks = here
    .flatMap(({ tracks }) => tracks.filter(meansFault))
    .map(({ check, weight }) => `${weight.isReversed ? '!' : ''}${resources.get(check)}`);
  const lists = Object.entries({ devices, checks }).filter(([, list]) => list.length > 0);
  return Object.fromEntries(lists.map(([key, list]) => [key, [...new Set(list)].join()]));
}
