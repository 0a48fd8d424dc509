import { isSameData } from '../../../src/base/same-data.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { isVolume } from '../../../src/features/volumes/model/parts.ts';
import { areSamePaths, type Volume } from '../../../src/features/volumes/model/volume.ts';
import { volumeFor, wantedVolumes } from '../../../src/features/volumes/model/wanted.ts';
import { instanceId, type NodeId } from '../../../src/model/ids.ts';
import { missing, reportsOf } from '../checkers/recovery-checker.ts';
import { FileCluster, type FileShape } from '../file-cluster.ts';
import { newestState } from '../updates/update-checker.ts';
import { directoriesIn, recordsIn } from './backing.ts';
import type { Site } from './site.ts';
import { VolumePort } from './volume-port.ts';

export const MYSQL = '/var/lib/mysql';
export const WWW = '/var/www';
export const MAIL = '/var/mail';

/** The parts of the configuration file that tests change. */
export interface VolumeFile {
  /** The name of the group of `ip`, `db` and `web`; undefined: none of them exists. */
  group: string | undefined;
  /** The settings of that group, and of its member `db`. */
  site: Record<string, unknown>;
  db?: Record<string, unknown>;
  /** The settings of the single resource `mail`; undefined: it does not exist. */
  mail?: Record<string, unknown> | undefined;
  /** The number of further services, which have no data. */
  others?: number;
  rules?: readonly object[];
  maintenance: boolean;
  standby: readonly NodeId[];
  witness?: NodeId | undefined;
}

/** A simulated cluster with services that write to their directories. */
export class VolumeCluster extends FileCluster<VolumeFile> {
  readonly site: Site;
  /** The newest that any node has applied. */
  volumes: readonly Volume[] = [];

  constructor({ file, ...shape }: FileShape<VolumeFile> = {}) {
    const site = { replicate: [MYSQL, WWW] };
    super({ group: 'site', site, maintenance: false, standby: [], ...file }, textOf, shape);
    this.site = this.simulation.host(0).ports.of(VolumePort).site;
    this.site.tell = (text) => this.simulation.tell(text);
    this.site.uses.set('db', MYSQL).set('web', WWW).set('mail', MAIL);
    this.site.run();
  }

  /** Those of the present nodes that can have data. */
  get ports(): readonly VolumePort[] {
    return this.simulation.members
      .filter(({ id }) => id !== this.file.witness)
      .map(({ ports }) => ports.of(VolumePort));
  }

  ownerOf(service: string): VolumePort | undefined {
    return this.ports.find(({ index }) =>
      this.simulation.world.isActive(index, instanceId(service)),
    );
  }

  /** The name of each volume, and whether it is mounted on that host, outside a pause. */
  mountsOn(host: number): readonly (readonly [string, boolean])[] {
    const { copies } = this.simulation.host(host).ports.of(VolumePort);
    const { paused } = this.simulation.world.kernel(host);
    const isPaused = paused.values().some((it) => it.length > 0);
    return this.volumes.map(({ id, name }) => [
      name,
      !isPaused && copies.get(id)?.mount !== undefined,
    ]);
  }

  /** Why something is left to do; undefined: each volume is as configured, and has two current copies. */
  lack(): string | undefined {
    const state = newestState(this.simulation);
    if (state?.config === undefined || !this.isConfigured(state)) return 'the file is not applied';
    const all = wantedVolumes(state.config);
    if (all.length !== this.volumes.length) return `there are ${this.volumes.length} volumes`;
    for (const wanted of all) {
      const volume = volumeFor(wanted, state.config, this.volumes);
      if (volume === undefined || !areSamePaths(volume.paths, wanted.paths) || volume.pin)
        return `the directories of ${wanted.owner.id} are not in their volume`;
      // A database stays with its plain directory, whatever `nodes` says.
      const named = wanted.paths.includes(MYSQL) ? wanted.nodes : undefined;
      if (!areSamePaths(named ?? volume.nodes, volume.nodes) || volume.former.length > 0)
        return `${volume.name} is on ${[...volume.nodes, ...volume.former]}`;
      const lack = this.#lackOf(volume);
      if (lack !== undefined) return `${volume.name}: ${lack}`;
    }
    const reports = reportsOf(this.simulation).map(
      (it) => it && { ...it, resources: it.resources.filter((resource) => !isVolume(resource)) },
    );
    return missing(this.simulation, reports);
  }

  /** Throws unless the directory of each running service, and each current copy, has every confirmed write. */
  checkData(): void {
    const { ledger, uses } = this.site;
    for (const [service, path] of uses) {
      const opened = this.ownerOf(service)?.writers.find(path);
      if (opened !== undefined) ledger.check(path, opened);
    }
    for (const { id, paths, current } of this.volumes)
      for (const port of this.ports.filter((it) => current.includes(it.id))) {
        const blocks = port.copies.get(id)?.backing?.blocks ?? new Set();
        for (const path of paths)
          ledger.check(path, {
            host: port.index,
            where: `the copy of ${path} on ${port.id}`,
            isPlain: false,
            records: () => recordsIn(blocks, directoriesIn(blocks).get(path)),
          });
      }
  }

  protected override see(state: ClusterState): void {
    const { site, volumes: before } = this;
    this.volumes = state.facts().volumes ?? [];
    if (this.volumes === before) return;
    for (const volume of this.volumes) {
      const earlier = before.find(({ id }) => id === volume.id);
      if (!isSameData(earlier && recordText(earlier), recordText(volume)))
        site.tell(recordText(volume));
      if (volume.current.length === 2) site.forced.delete(volume.id);
    }
    for (const path of site.uses.values()) {
      const volume = this.volumes.find((it) => [...it.paths, ...it.ordered].includes(path));
      const isInside = volume?.paths.includes(path) && volume.ordered.includes(path);
      const pin = site.ports.find(({ id }) => id === volume?.pin)?.writers.findPlain(path);
      site.ledger.guard(path, volume !== undefined, isInside ?? false, pin);
    }
  }

  /** Gives up the newest data. */
  force({ id, owner, paths }: Volume, node: NodeId): void {
    this.site.forced.add(id);
    for (const path of paths) this.site.ledger.forgive(path);
    this.send('choose-copy', { resource: owner, node });
  }

  #lackOf({ id, nodes, current, link, sizeMb, copies, holder }: Volume): string | undefined {
    if (current.length < Math.min(2, this.ports.length)) return `only ${current} is current`;
    for (const node of nodes) {
      const copy = this.ports.find((it) => it.id === node)?.copies.get(id);
      const { view } = copy?.device ?? {};
      if (view?.disk !== 'current' || view.isFrozen) return `on ${node}, ${JSON.stringify(view)}`;
      if (view.isPrimary !== (holder === node) || view.isPrimary !== !!copy?.started)
        return `${node} has the wrong role`;
      if (nodes.length === 1) continue;
      if (link !== 'open' || view.link !== 'connected' || copies[node]?.state !== 'connected')
        return `${node} is not connected`;
      if (copy?.deviceMb !== sizeMb) return `${node} has ${copy?.deviceMb}MB`;
    }
    return undefined;
  }
}

function textOf(file: VolumeFile, nodes: readonly NodeId[]): string {
  const { group, site, db, mail, others = 0, rules = [], maintenance, standby, witness } = file;
  const members = {
    ip: { agent: 'address', with: { ip: '10.0.0.150/24' } },
    db: { agent: 'systemd:mariadb', ...db },
    web: { agent: 'systemd:nginx' },
  };
  return JSON.stringify({
    cluster: 'simulated',
    options: { maintenance },
    nodes: Object.fromEntries(
      nodes.map((it) => [
        it,
        it === witness ? { role: 'witness' } : { standby: standby.includes(it) },
      ]),
    ),
    resources: {
      ...(group && members),
      ...(mail && { mail: { agent: 'systemd:dovecot', ...mail } }),
      ...Object.fromEntries(
        Array.from({ length: others }, (_, at) => [`app${at}`, { agent: `systemd:app${at}` }]),
      ),
    },
    groups: { ...(group && { [group]: { members: Object.keys(members), ...site } }) },
    rules,
  });
}

function recordText(volume: Volume): string {
  const { name, nodes, current, link, paths, ordered, former } = volume;
  const roles = (['holder', 'outdated', 'deposed', 'pin', 'route'] as const).flatMap((key) =>
    volume[key] === undefined ? [] : `${key} ${volume[key]}`,
  );
  const lists = Object.entries({ nodes, current, former, paths, ordered }).flatMap(([key, list]) =>
    list.length === 0 ? [] : `${key} ${list}`,
  );
  return `${name}: ${[link, ...roles, ...lists].join('; ')}`;
}
