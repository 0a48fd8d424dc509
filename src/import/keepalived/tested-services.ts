import type { Plain } from '../../model/config-file/plain.ts';
import { splitWords } from '../../model/text/words.ts';
import type { Check, NodeSettings, Track } from './node-settings.ts';
import type { Remarks } from './remarks.ts';
import { commandHealth, ownProbe, probeHealth } from './scripts/health-body.ts';
import { isWebServer, serverUnit } from './scripts/known-servers.ts';
import type { NetworkProbe } from './scripts/network-probe.ts';
import { type ScriptMeaning, scriptMeaning } from './scripts/script-meaning.ts';
import { instancesOf, trackingsOf, type Unit } from './units.ts';

/** A server that the cluster runs on every node, in place of the scripts that have tested it. */
export interface Server {
  readonly unit: string;
  readonly health: Plain | undefined;
  /** The keys of the checks that it replaces. */
  readonly checks: readonly string[];
}

/** What becomes of the services that the scripts of a unit test. */
export interface TestedServices {
  readonly servers: readonly Server[];
  /** `health:` of the address, for a service that stays outside the cluster. */
  readonly health: Plain | undefined;
}

/** A check that does the same on each node of a unit. */
interface Tested {
  readonly key: string;
  readonly check: Check;
  readonly meaning: ScriptMeaning;
  readonly probe: NetworkProbe | undefined;
  /** The systemd unit behind it; undefined: there is no certain one. */
  readonly server: string | undefined;
}

/** A failure restarts a server, so a single one is not enough. */
const FALL_MIN = 2;
/** The script of an outside service decides first: it also knows whether the other node is better. */
const LATER_FALL = 2;

export function testedServices(
  units: readonly Unit[],
  nodes: readonly NodeSettings[],
  remarks: Remarks,
): ReadonlyMap<Unit, TestedServices> {
  const tested = new Map(units.map((unit) => [unit, testedBy(unit, nodes)]));
  const entries = [...tested].map(([unit, own]) => {
    const others = units.filter((other) => other !== unit);
    const replaced = own.filter(({ key, server }) => {
      if (server === undefined) return false;
      const isShared = others.some(
        (other) =>
          tracksOf(other).some((track) => track.check === key) ||
          tested.get(other)?.some((it) => it.server === server),
      );
      const obstacle = isShared ? 'several instances need it' : obstacleIn(unit, server, nodes);
      for (const it of nodes.flatMap(({ checks }) => checks.get(key) ?? []))
        noteServer(it, server, obstacle, nodes, remarks);
      return obstacle === undefined;
    });
    const servers = [...Map.groupBy(replaced, ({ server = '' }) => server)].map(serverOf);
    if (servers.length === 0) proposeDrain(unit, own, remarks);
    const asked = servers.length > 0 ? undefined : own.find(({ probe }) => probe !== undefined);
    const health =
      asked?.probe && probeHealth(asked.probe, asked.check, asked.check.fall + LATER_FALL);
    return [unit, { servers, health }] as const;
  });
  return new Map(entries);
}

/** The import never writes `drain` itself, because a database may answer at the same address. */
function proposeDrain(unit: Unit, tested: readonly Tested[], remarks: Remarks): void {
  const web = tested.find(
    ({ meaning, probe }) => meaning.services.some(isWebServer) || probe?.scheme.startsWith('http'),
  );
  const trackings = trackingsOf(unit).map(({ value }) => value);
  if (web === undefined || trackings.some(({ keepsConnections }) => keepsConnections)) return;
  const text = `a planned move resets the clients. ${web.check.origin} tests a web server: if no database or broker uses the address, add \`drain: 30s\` so that open connections can finish`;
  remarks.adapted(trackings[0]?.path ?? [], undefined, text);
}

function serverOf([unit, all]: readonly [string, readonly Tested[]]): Server {
  const fallOf = ({ check }: Tested): number => Math.max(check.fall, FALL_MIN);
  const asked = all.find(({ probe }) => probe !== undefined);
  const listed = all.find(({ meaning }) => meaning.processTest !== undefined);
  const line = listed?.meaning.processTest;
  // The test of the process stays, because systemd does not notice its end in a unit that wraps an init script.
  const health = asked?.probe
    ? probeHealth(asked.probe, asked.check, fallOf(asked))
    : listed && commandHealth(line ?? '', listed.check, fallOf(listed));
  // A server has one health check, so scripts with further questions stay.
  const covered = all.filter((it) => it.probe === undefined || it === asked);
  return { unit, health, checks: covered.map(({ key }) => key) };
}

function tracksOf(unit: Unit): readonly Track[] {
  return trackingsOf(unit).flatMap(({ value }) => value.tracks);
}

/** The checks of a unit that are understood, and whose failure moves its addresses. */
function testedBy(unit: Unit, nodes: readonly NodeSettings[]): readonly Tested[] {
  const own = nodes.filter(({ node }) => trackingsOf(unit).some((it) => it.node === node));
  const floating = instancesOf(unit).flatMap(({ addresses }) =>
    addresses.map(({ ip }) => ip.replace(/\/.*/, '')),
  );
  if (floating.length === 0) return [];
  return [...new Set(tracksOf(unit).map(({ check }) => check))].flatMap((key): Tested[] => {
    const found = own.flatMap(({ checks, scriptFiles }) => {
      const check = checks.get(key);
      return check ? [{ check, meaning: scriptMeaning(check.command, scriptFiles) }] : [];
    });
    const [first] = found;
    const isSame =
      new Set(
        found.map(({ check: it, meaning }) =>
          JSON.stringify([meaning, it.everyMs, it.timeoutMs, it.fall]),
        ),
      ).size === 1;
    if (first === undefined || !isSame || !first.meaning.isComplete) return [];
    const { check, meaning } = first;
    const probe = ownProbe(meaning.probes, floating);
    if (probe === undefined && meaning.probes.length > 0) return [];
    const moves = own.every(({ node }) => movesFrom(node, unit, key, meaning));
    return moves ? [{ key, check, meaning, probe, server: serverBehind(meaning, probe, own) }] : [];
  });
}

/** Whether a node on which the check fails loses the addresses to any node on which it passes. */
function movesFrom(
  node: string | undefined,
  unit: Unit,
  key: string,
  { endsKeepalived }: ScriptMeaning,
): boolean {
  const priorities = unit.members[0]?.on.map(({ value }) => value.priority) ?? [];
  const distance = Math.max(...priorities) - Math.min(...priorities);
  return trackingsOf(unit)
    .flatMap((it) => (it.node === node ? it.value.tracks : []))
    .some(({ check, weight: { points, isReversed } }) => {
      const isEnough = points === 0 || Math.abs(points) > distance;
      return check === key && (endsKeepalived || (isEnough && !isReversed));
    });
}

function serverBehind(
  { services }: ScriptMeaning,
  probe: NetworkProbe | undefined,
  nodes: readonly NodeSettings[],
): string | undefined {
  const listening = nodes.map(
    (node) => node.services?.find(({ ports }) => probe && ports.includes(probe.port))?.unit ?? '',
  );
  const names = services.length > 0 ? services : listening;
  const [unit, ...more] = new Set(names.map(serverUnit));
  const runs = nodes.every((node) => node.services?.some((it) => it.unit === unit) ?? true);
  return more.length === 0 && runs ? unit : undefined;
}

/** Why a unit cannot have this server as a warm standby. */
function obstacleIn(
  unit: Unit,
  server: string,
  nodes: readonly NodeSettings[],
): string | undefined {
  if (instancesOf(unit).some(({ network }) => network.length > 0)) {
    return 'a group with routes cannot have a warm standby';
  }
  const texts = trackingsOf(unit).flatMap(({ node, value }) =>
    Object.values(value.scripts).map(({ command }) => {
      const [path = ''] = splitWords(command) ?? [];
      const text = nodes.find((it) => it.node === node)?.scriptFiles.read(path);
      return text === undefined ? undefined : `${command}\n${text}`;
    }),
  );
  const mayControl = (text: string | undefined): boolean =>
    text === undefined || text.includes(server) || /\b(?:systemctl|service|init\.d)\b/.test(text);
  return texts.some(mayControl) ? 'a notify script may start or stop it' : undefined;
}

function noteServer(
  { origin, at }: Check,
  server: string,
  obstacle: string | undefined,
  nodes: readonly NodeSettings[],
  remarks: Remarks,
): void {
  const path = origin.split(' ');
  if (obstacle !== undefined) {
    remarks.adapted(path, at, `${server} stays outside the cluster, because ${obstacle}`);
    return;
  }
  const text = `in place of ${origin}, the cluster runs ${server}.service on every node, and restarts it when it fails`;
  if (nodes.every(({ services }) => services !== undefined)) remarks.adapted(path, at, text);
  else
    remarks.decide(path, at, `${text}. If ${server} is not this unit, import with --keep-scripts`);
}
