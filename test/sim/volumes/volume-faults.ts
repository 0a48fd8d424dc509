import { type Step, volumeProtocol } from '../../../src/features/volumes/model/protocol.ts';
import type { Volume } from '../../../src/features/volumes/model/volume.ts';
import type { FaultKind, Strike } from '../fault-kinds.ts';
import type { Undo } from '../faults.ts';
import { between } from '../random-streams.ts';
import { Backing } from './backing.ts';
import { MYSQL, type VolumeCluster, type VolumeFile, WWW } from './volume-cluster.ts';
import type { VolumePort } from './volume-port.ts';

const steps: readonly Step['kind'][] = [
  ...(['create', 'attach', 'invalidate', 'disconnect', 'connect', 'thaw', 'thaw'] as const),
  ...(['promote', 'promote', 'leave', 'copy', 'retire'] as const),
];

interface Scene extends Strike {
  readonly volume: Volume | undefined;
  readonly primary: VolumePort;
  readonly secondary: VolumePort;
  /** One of these two. */
  readonly either: VolumePort;
}

/** The faults of volumes, and the commands of their users. */
export function volumeKinds(cluster: VolumeCluster): readonly FaultKind[] {
  return Object.entries({ ...faultsOf(cluster), ...commandsOf(cluster) }).map(([name, act]) => ({
    name,
    minMs: 1000,
    maxMs: 25_000,
    strike: (strike) => act(sceneOf(cluster, strike)) as Undo | undefined,
  }));
}

/** Each returns its `Undo`, if it has one. */
type Acts = Record<string, (scene: Scene) => unknown>;

function sceneOf({ volumes, ports }: VolumeCluster, strike: Strike): Scene {
  const { prng } = strike;
  const volume = volumes.length === 0 ? undefined : prng.pick(volumes);
  const own = ports.filter(({ id }) => volume?.nodes.includes(id));
  const primary = own.find(({ id }) => id === volume?.holder) ?? prng.pick(ports);
  const secondary = own.find((it) => it !== primary) ?? prng.pick(ports);
  return { ...strike, volume, primary, secondary, either: prng.pick([primary, secondary]) };
}

function faultsOf(cluster: VolumeCluster): Acts {
  const { simulation, site } = cluster;
  const powerOff = (...ports: readonly VolumePort[]): Undo => {
    for (const port of ports) port.tell('loses its power');
    for (const port of ports) cluster.hostOf(port).powerOff();
    return () => {
      for (const port of ports) cluster.hostOf(port).powerOn();
    };
  };
  const setting = (port: VolumePort, fault: Partial<VolumePort>): Undo => {
    const usual = Object.fromEntries(Object.keys(fault).map((key) => [key, Object(port)[key]]));
    Object.assign(port, fault);
    return () => void Object.assign(port, usual);
  };
  // Nothing is promised if both disks fail before a resync has ended.
  const mayFail = (port: VolumePort, id: string): boolean =>
    site.ports.every(
      (it) => it === port || !it.copies.get(id)?.note || !it.copies.get(id)?.backing?.hasFailed,
    );
  return {
    'primary off': ({ primary }) => powerOff(primary),
    'secondary off': ({ secondary }) => powerOff(secondary),
    'both off': ({ primary, secondary, prng, remember }) => {
      remember(between(prng, 500, 10_000), 'both off', powerOff(secondary));
      return powerOff(primary);
    },
    'primary isolated': ({ primary, faults }) => faults.isolate(primary.index),
    'copies apart': ({ primary, secondary, faults }) =>
      faults.cutPair(primary.index, secondary.index),
    'replication cut': ({ either }) => setting(either, { isCut: true }),
    'slow resync': ({ primary }) => setting(primary, { resyncMs: 60_000 }),
    'slow copy': ({ primary }) => setting(primary, { copyMs: 20_000 }),
    'no room': ({ primary }) => setting(primary, { hasRoom: false }),
    'disk error': ({ volume, either }) => {
      const backing = volume && either.copies.get(volume.id)?.backing;
      if (backing === undefined || !mayFail(either, volume?.id ?? '')) return;
      either.tell(`the disk of ${volume?.name} fails`);
      Object.assign(backing, { isBroken: true, hasFailed: true });
      return () => void Object.assign(backing, { isBroken: false });
    },
    'storage lost': ({ volume, either }) => {
      const copy = volume && either.copies.get(volume.id);
      const isSpare =
        volume?.current.length === 2 && !volume.pin && copy?.device?.peer?.disk === 'current';
      if (!isSpare || copy === undefined || !mayFail(either, volume.id)) return;
      const undo = powerOff(either);
      either.tell(`the storage of ${volume.name} is gone`);
      [copy.note, copy.deviceMb] = [undefined, 0];
      copy.backing = Object.assign(new Backing(), { hasFailed: true });
      return undo;
    },
    'secondary restored': ({ volume, secondary, primary }) => {
      const copy = volume && secondary.copies.get(volume.id);
      if (copy?.device?.disk !== 'current' || volume?.current.length !== 2) return;
      const restore = copy.snapshot();
      return () => {
        // The other copy must have all data, and must know that without this one.
        const { holder, current } = cluster.volumes.find(({ id }) => id === volume.id) ?? {};
        const other = primary.copies.get(volume.id)?.device;
        if (holder !== primary.id || !current?.includes(holder) || other?.disk !== 'current')
          return;
        if (!other.isPrimary || !mayFail(secondary, volume.id)) return;
        const undo = powerOff(secondary);
        secondary.tell(`the storage of ${volume.name} is restored from a snapshot`);
        restore();
        Object.assign(copy.backing ?? {}, { hasFailed: true });
        undo();
      };
    },
    'off during a takeover': ({ prng, primary, secondary, remember }) => {
      simulation.ambushes.add({
        isMoment: (effect) => volumeProtocol.callIn(effect)?.step.kind === 'promote',
        spring: () =>
          simulation.queue.after(between(prng, 0, 300), () =>
            remember(between(prng, 500, 5000), 'off during a takeover', powerOff(secondary)),
          ),
      });
      return powerOff(primary);
    },
    'fault at a step': ({ prng, primary, secondary, remember }) => {
      const kind = prng.pick(steps);
      simulation.ambushes.add({
        isMoment: (effect) => volumeProtocol.callIn(effect)?.step.kind === kind,
        spring: (host) =>
          simulation.queue.after(between(prng, 0, 200), () => {
            const victim = prng.pick([site.ports[host] ?? primary, primary, secondary]);
            if (prng.chance(0.4)) cluster.hostOf(victim).killAgent();
            else remember(between(prng, 500, 10_000), 'off at a step', powerOff(victim));
          }),
      });
    },
  };
}

function commandsOf(cluster: VolumeCluster): Acts {
  const { file } = cluster;
  const mode = (on: Partial<VolumeFile>, off: Partial<VolumeFile>): Undo => {
    cluster.configure(on);
    return () => cluster.configure(off);
  };
  const site = (change: object): void => cluster.configure({ site: { ...file.site, ...change } });
  const replicate = (change: object): void =>
    site({ replicate: { paths: [MYSQL], ...Object(file.site.replicate), ...change } });
  let sizeGb = 2;
  return {
    standby: ({ either }) => mode({ standby: [either.id] }, { standby: [] }),
    maintenance: () => mode({ maintenance: true }, { maintenance: false }),
    disarm: () => {
      cluster.send('disarm', { forMs: 25_000 });
      return () => cluster.send('arm', {});
    },
    'node removed': ({ either }) => {
      // Otherwise a restart of the other node would leave the decision to a person.
      const isSpare = cluster.volumes.every(
        ({ nodes, link, outdated }) =>
          !nodes.includes(either.id) || (link === 'cut' && outdated === either.id),
      );
      const isOff = !cluster.hostOf(either).powered;
      if (!isSpare || !isOff || cluster.ports.length < 4) return;
      cluster.send('remove-node', { node: either.id });
      if (file.site.replicate !== undefined)
        Object.assign(Object(file.site.replicate), { nodes: undefined });
    },
    stop: () => {
      site({ stopped: true });
      return () => site({ stopped: undefined });
    },
    move: ({ secondary, volume }) =>
      cluster.send('move', { resource: volume?.owner ?? 'db', to: secondary.id }),
    'resource restart': ({ volume }) => cluster.send('restart', { resource: volume?.name ?? 'db' }),
    paths: ({ prng }) => replicate({ paths: prng.pick([[MYSQL], [WWW], [MYSQL, WWW]]) }),
    growth: () => {
      sizeGb += 1;
      replicate({ size: `${sizeGb}GB` });
    },
    'other nodes': ({ prng }) =>
      replicate({
        nodes: prng
          .shuffle(cluster.ports)
          .slice(0, 2)
          .map(({ id }) => id),
      }),
    'no replicate': () => {
      site({ replicate: undefined });
      return () => replicate({});
    },
    rename: ({ prng }) => cluster.configure({ group: prng.pick(['site', 'shop', 'blog']) }),
  };
}
