import { isRecord } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import type { Plain } from '../../../model/config-file/plain.ts';
import { shown } from '../../../model/config-file/shown.ts';
import {
  addressName,
  balancerName,
  type FarmConfig,
  farmPlace,
  farmRuleId,
  ownAddresses,
} from '../model.ts';

/** The score is so high that two addresses are on one node only when no other is left. */
const APART_SCORE = 1000;
/** The command must answer, not only run. */
const monitor = { every: '5s', timeout: '10s', depth: 10 };

/**
 * The parts of a farm as people would write them by hand: a clone of balancers, and an address for each of them, which is
 * only on a node whose balancer works. The rest of the product sees ordinary resources and rules.
 */
export interface FarmParts {
  readonly resources: Plain;
  readonly clones: Plain;
  readonly rules: readonly Plain[];
}

export function farmParts(farm: FarmConfig): FarmParts {
  const { name, on, stopped, managed, maintenance, overlap } = farm;
  const { file, main, health, script } = farmPlace(name);
  const switches = {
    ...(managed === false ? { managed } : {}),
    ...(maintenance === true ? { maintenance } : {}),
    ...(overlap === 'allowed' ? { overlap } : {}),
  };
  const addresses = ownAddresses(farm).map((listener) => ({
    id: addressName(name, listener),
    ip: listener.address,
  }));
  const command =
    farm.mode === 'udp' ? `sh ${script}` : `haproxy -W -db -S ${main},mode,600 -f ${file}`;
  const balancer = { agent: 'process', with: { command, ready: `unix:${health}` }, monitor };
  const id = (...words: readonly (string | number)[]): string => farmRuleId(name, ...words);
  return {
    resources: {
      [balancerName(name)]: balancer,
      ...Object.fromEntries(
        addresses.map((address) => [
          address.id,
          { agent: 'address', with: { ip: address.ip }, ...switches },
        ]),
      ),
    },
    clones: {
      [name]: {
        of: balancerName(name),
        max: on.length,
        ...(stopped === true ? { stopped } : {}),
        ...switches,
      },
    },
    rules: [
      { only: { id: id('on'), resource: name, nodes: on } },
      ...addresses.flatMap((address, i) => [
        { together: { id: id('together', i), dependent: address.id, with: name } },
        { order: { id: id('order', i), first: name, then: address.id } },
        ...addresses.slice(0, i).map((other, k) => ({
          apart: {
            id: id('apart', i, k),
            dependent: address.id,
            with: other.id,
            score: APART_SCORE,
          },
        })),
      ]),
    ],
  };
}

/** The names of the resources of farms, and the ids of their rules: those are not written into the file. */
export function farmNames(farms: readonly FarmConfig[] = []): ReadonlySet<string> {
  return new Set(
    farms.flatMap((farm) => {
      const { resources, clones, rules } = farmParts(farm);
      const ids = rules.flatMap((rule) => Object.values(rule).map((body) => Object(body).id));
      return [...Object.keys(resources), ...Object.keys(clones), ...ids];
    }),
  );
}

const sections = ['resources', 'groups', 'clones', 'bundles', 'templates', 'tags'] as const;

/** The parsed file with the parts of its farms. Reports names that something else has already. */
export function withFarms(top: Plain, farms: readonly FarmConfig[], root: Place): Plain {
  if (farms.length === 0) return top;
  let whole = top;
  for (const farm of farms) {
    const parts = farmParts(farm);
    const names = [...Object.keys(parts.clones), ...Object.keys(parts.resources)];
    whole = withoutNames(whole, names, farm.name, root);
    reportHolders(whole, names, farm.name, root);
    whole = {
      ...whole,
      resources: { ...Object(whole.resources), ...parts.resources },
      clones: { ...Object(whole.clones), ...parts.clones },
      ...(whole.rules === undefined || whole.rules === null || Array.isArray(whole.rules)
        ? { rules: [...(whole.rules ?? []), ...parts.rules] }
        : {}),
    };
  }
  return whole;
}

/** One message is enough for what a farm has: it is not read as if it were meant so. */
function withoutNames(top: Plain, names: readonly string[], farm: string, root: Place): Plain {
  const changed: Record<string, unknown> = { ...top };
  for (const section of sections) {
    const body = changed[section];
    if (!isRecord(body)) continue;
    const taken = names.filter((name) => Object.hasOwn(body, name));
    for (const name of taken) {
      const hint = `change it under \`farms: ${shown(farm)}:\`, or use another name`;
      root.in(section, name).addKey(`'${name}' belongs to the farm ${shown(farm)}`, hint);
    }
    if (taken.length === 0) continue;
    changed[section] = Object.fromEntries(
      Object.entries(body).filter(([name]) => !taken.includes(name)),
    );
  }
  return changed;
}

/** A farm places its parts itself, so nothing else can contain them. */
function reportHolders(top: Plain, names: readonly string[], farm: string, root: Place): void {
  const report = (name: unknown, place: Place): void => {
    if (typeof name !== 'string' || !names.includes(name)) return;
    place.add(`'${name}' belongs to the farm ${shown(farm)} and cannot be part of something else`);
  };
  for (const [group, body] of Object.entries(Object(top.groups))) {
    const members = isRecord(body) && Array.isArray(body.members) ? body.members : [];
    for (const [i, name] of members.entries()) report(name, root.in('groups', group, 'members', i));
  }
  for (const section of ['clones', 'bundles'] as const) {
    for (const [holder, body] of Object.entries(Object(top[section]))) {
      if (isRecord(body) && !names.includes(holder))
        report(body.of, root.in(section, holder, 'of'));
    }
  }
}
