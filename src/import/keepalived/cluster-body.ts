import { keyOf } from '../../model/config-file/checks/check-addresses.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import { durationText } from '../../model/text/duration.ts';
import { Names } from '../names.ts';
import { type CheckResources, checkResources } from './check-resources.ts';
import { farmBodies } from './lvs/farm-bodies.ts';
import type { Instance, NodeSettings } from './node-settings.ts';
import { faultChecks, type NotifyResource, notifyResources } from './notify-resources.ts';
import type { Places, Remarks } from './remarks.ts';
import { type Server, testedServices } from './tested-services.ts';
import { unitResources, type WrittenResource } from './unit-resources.ts';
import { unitRules } from './unit-rules.ts';
import { instancesOf, trackingsOf, type Unit, unitsOf } from './units.ts';

export interface ClusterBody {
  /** The configuration, as it is written. */
  readonly body: Plain;
  readonly places: Places;
  readonly instances: number;
  readonly checks: number;
  /** The keys of the checks in whose place it has a server. */
  readonly replaced: ReadonlySet<string>;
}

/** More than all priorities and weights together, and less than the scores for a node on which the service works. */
const STAY = 10_000;

/** With keepalived, each node takes the addresses when it does not hear the others. */
const overlap: Plain = { overlap: 'allowed' };

/** A unit with its name and resources in the new configuration. */
interface PlacedUnit {
  readonly unit: Unit;
  readonly id: string;
  readonly parts: readonly WrittenResource[];
  readonly isGroup: boolean;
  /** They are the last of its parts. */
  readonly servers: readonly Server[];
}

export function clusterBody(nodes: readonly NodeSettings[], remarks: Remarks): ClusterBody {
  const units = unitsOf(nodes, remarks);
  const names = new Names(
    units.map(({ name }) => name),
    true,
  );
  const placed = placeUnits(units, nodes, names, remarks);
  const checks = checkResources(placed.flatMap(neededChecks), nodes, names, remarks);
  const notifiers = placed.flatMap(({ unit, parts }) =>
    notifyResources(unit, parts, checks.attributes, names, units),
  );
  const farms = farmBodies(nodes, holdersOf(placed), names, remarks);
  noteMajority(nodes, remarks);
  const nodeNames = nodes.map(({ node }) => node);
  const rules = [
    ...placed.flatMap((it) => rulesOf(it, nodeNames, checks, remarks)),
    ...notifiers
      .filter((it) => it.nodes.length < nodes.length)
      .map((it) => ({ only: { resource: it.clone, nodes: it.nodes } })),
    ...farms.rules,
  ];
  const body = {
    cluster: 'keepalived',
    ...some('nodes', Object.fromEntries(nodeNames.flatMap((node) => (node ? [[node, {}]] : [])))),
    ...resourceSections(placed, checks, notifiers, names),
    ...some('farms', farms.bodies),
    ...(rules.length === 0 ? {} : { rules }),
    ...some('alerts', alertsBody(nodes, placed, remarks)),
  };
  const ofFarms = [...farms.names].map(([origin, name]) => [origin, ['farms', name]] as const);
  const places = new Map([...placesOf(placed, checks, nodes), ...ofFarms]);
  const instances = units.flatMap(({ members }) => members).length;
  const replaced = new Set(placed.flatMap(({ servers }) => servers.flatMap((it) => it.checks)));
  return { body, places, instances, checks: checks.resources.length, replaced };
}

function placeUnits(
  units: readonly Unit[],
  nodes: readonly NodeSettings[],
  names: Names,
  remarks: Remarks,
): readonly PlacedUnit[] {
  return [...testedServices(units, nodes, remarks)].flatMap(([unit, services]): PlacedUnit[] => {
    const id = names.of(unit.name);
    const parts = unitResources(unit, services, names, remarks);
    const { servers } = services;
    noteFailback(unit, remarks);
    if (parts.length > 0) return [{ unit, id, parts, isGroup: parts[0]?.id !== id, servers }];
    for (const { value } of trackingsOf(unit)) {
      remarks.leftOut([], value.at, `${value.path.join(' ')}: it has no address`);
    }
    return [];
  });
}

function holdersOf(placed: readonly PlacedUnit[]): ReadonlyMap<string, string> {
  return new Map(
    placed.flatMap(({ unit, id }) =>
      instancesOf(unit).flatMap(({ addresses }) =>
        addresses.map(({ ip }) => [keyOf(ip.replace(/\/.*/, '')), id] as const),
      ),
    ),
  );
}

function isReplaced({ servers }: PlacedUnit, key: string): boolean {
  return servers.some(({ checks }) => checks.includes(key));
}

/** A check that a server has replaced still shows the notify scripts when the node is in FAULT. */
function neededChecks(placed: PlacedUnit): readonly string[] {
  const tracks = trackingsOf(placed.unit).flatMap(({ value }) => value.tracks);
  const keys = tracks.map(({ check }) => check).filter((key) => !isReplaced(placed, key));
  return [...keys, ...faultChecks(placed.unit)];
}

function rulesOf(
  placed: PlacedUnit,
  nodes: readonly (string | undefined)[],
  checks: CheckResources,
  remarks: Remarks,
): readonly Plain[] {
  const { unit, id, parts, servers } = placed;
  const attributes = new Map([...checks.attributes].filter(([key]) => !isReplaced(placed, key)));
  const checked = servers.length > 0 ? (parts[0]?.id ?? id) : id;
  return unitRules(unit, { resource: id, checked, nodes, attributes, remarks });
}

function resourceSections(
  placed: readonly PlacedUnit[],
  checks: CheckResources,
  notifiers: readonly NotifyResource[],
  names: Names,
): Plain {
  // The stickiness of a group would count once for each member.
  const resources = placed.flatMap(({ unit, parts, isGroup }) =>
    parts.map(({ id, body }, i) => [
      id,
      { ...body, ...(i === 0 ? stickinessOf(unit) : {}), ...(isGroup ? {} : settingsOf(unit)) },
    ]),
  );
  const groups = placed
    .filter(({ isGroup }) => isGroup)
    .map(({ unit, id, parts, servers }) => {
      const members = parts.map((part) => part.id);
      return [
        id,
        { members, ...settingsOf(unit), ...(servers.length > 0 ? { 'warm-standby': true } : {}) },
      ];
    });
  const clones = [
    ...checks.resources.map(({ id }) => [names.another(`${id}-clone`), { of: id }]),
    ...notifiers.map(({ id, clone }) => [clone, { of: id, ...overlap }]),
  ];
  const cloned = [...checks.resources, ...notifiers].map(({ id, body }) => [id, body]);
  return {
    ...some('resources', Object.fromEntries([...resources, ...cloned])),
    ...some('groups', Object.fromEntries(groups)),
    ...some('clones', Object.fromEntries(clones)),
  };
}

/** The settings of the group, or of the only resource. */
function settingsOf(unit: Unit): Plain {
  const returnMs = highestOf(unit)?.returnMs;
  const keeps =
    instancesOf(unit).some(({ addresses }) => addresses.length > 0) &&
    trackingsOf(unit).some(({ value }) => value.keepsConnections);
  return {
    ...overlap,
    ...(returnMs === undefined ? {} : { 'return-after': durationText(returnMs) }),
    ...(keeps ? { 'keep-connections': true } : {}),
  };
}

function stickinessOf(unit: Unit): Plain {
  return highestOf(unit)?.staysAfterRepair === true ? { stickiness: STAY } : {};
}

/** `nopreempt` and `preempt_delay` count on the node with the highest priority: no other node takes the addresses back. */
function highestOf({ members }: Unit): Instance | undefined {
  const all = members[0]?.on.map(({ value }) => value) ?? [];
  return all.toSorted((a, b) => b.priority - a.priority)[0];
}

function noteFailback(unit: Unit, remarks: Remarks): void {
  const { staysAfterRepair, returnMs } = highestOf(unit) ?? {};
  for (const it of instancesOf(unit)) {
    const isSame = it.staysAfterRepair === staysAfterRepair && it.returnMs === returnMs;
    if (isSame || it.failbackAt === undefined) continue;
    const text = 'the setting of the node with the highest priority counts for all';
    remarks.leftOut(
      it.path,
      it.failbackAt,
      `${it.staysAfterRepair ? 'nopreempt' : 'preempt_delay'}: ${text}`,
    );
  }
}

function placesOf(
  placed: readonly PlacedUnit[],
  checks: CheckResources,
  nodes: readonly NodeSettings[],
): Places {
  const places = new Map<string | readonly string[], readonly string[]>();
  const resources = new Map(checks.attributes);
  for (const { unit, id, parts, isGroup, servers } of placed) {
    const place = [isGroup ? 'groups' : 'resources', id];
    for (const { value } of trackingsOf(unit)) places.set(value.path, place);
    for (const [i, server] of servers.entries()) {
      for (const key of server.checks) resources.set(key, parts.at(i - servers.length)?.id ?? id);
    }
  }
  for (const [key, check] of nodes.flatMap((node) => [...node.checks])) {
    const id = resources.get(key);
    if (id !== undefined) places.set(check.origin, ['resources', id]);
  }
  return places;
}

function alertsBody(
  nodes: readonly NodeSettings[],
  placed: readonly PlacedUnit[],
  remarks: Remarks,
): Plain {
  const mail = nodes.flatMap((node) => node.mail ?? []);
  const [first] = mail;
  const to = [...new Set(mail.flatMap((item) => item.to))];
  if (first === undefined || to.length === 0) return {};
  const mailed = placed.filter(({ unit }) => trackingsOf(unit).some(({ value }) => value.hasMail));
  if (mailed.length === 0) {
    const text = 'notification_email: keepalived sends mail only with smtp_alert, which is off';
    for (const { at } of mail) remarks.leftOut([], at, text);
    return {};
  }
  const resources =
    mailed.length === placed.length ? {} : { resources: mailed.map(({ id }) => id) };
  return { mail: { mail: to, ...resources } };
}

function noteMajority(nodes: readonly NodeSettings[], remarks: Remarks): void {
  if (nodes.length <= 2) return;
  const text = `with keepalived, the last node has the addresses. Here a majority of the ${nodes.length} nodes must work (docs/concepts/lease.md)`;
  remarks.adapted([], undefined, text);
}
