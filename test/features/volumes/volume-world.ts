import type { Volume, VolumeChange } from '../../../src/features/volumes/model/volume.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { completed } from '../../../src/model/feature-model.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { VOLUME_LEVEL } from '../../../src/model/levels.ts';
import { alpha, beta, gamma, StoreWorld } from '../../core/store/store-world.ts';

export const DB = '/srv/db';
export const WWW = '/srv/www';

/** A group of `db` and `web` with these settings. */
export function siteOf(settings: object, { group = 'site', db = 'db' } = {}): ClusterConfig {
  const read = readConfig(
    JSON.stringify({
      cluster: 'test',
      resources: { [db]: { agent: 'systemd:app' }, web: { agent: 'systemd:nginx' } },
      groups: { [group]: { members: [db, 'web'], ...settings } },
    }),
  );
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}

/** The store of three nodes, with a volume for `DB` whose first copy is on alpha. */
export class VolumeWorld extends StoreWorld {
  constructor() {
    super(siteOf({}));
    this.join(alpha, beta, gamma);
    this.configure(siteOf({ replicate: [DB] }));
    this.change(alpha, { kind: 'place', seen: this.volume.index, partner: beta, sizeMb: 100 });
    this.configure(siteOf({ replicate: [DB] }));
  }

  override apply(command) {
    const hasLevel = command.kind === 'bootstrap' || command.kind === 'join';
    return super.apply(hasLevel ? { ...command, level: VOLUME_LEVEL } : command);
  }

  get volume(): Volume {
    return this.state.facts().volumes?.[0];
  }

  configure(written: ClusterConfig) {
    const config = completed(written, this.state.facts());
    const about = { ifVersion: this.state.configVersion, source: undefined, by: 'test', what: '' };
    return this.apply({ kind: 'configure', config, ...about });
  }

  change(node: NodeId, change: VolumeChange, incarnation = this.incarnation(node)) {
    return this.apply({ kind: 'volume', volume: this.volume.id, node, incarnation, change });
  }

  /** Returns whether the request is granted. */
  ask(node: NodeId, request, seen = this.volume.index): boolean {
    this.change(node, { kind: 'ask', request, seen });
    return this.volume.grant?.node === node && this.volume.index === this.state.index;
  }

  /** Moves the directory in, and pairs the copies. */
  whole(): this {
    for (const kind of ['order', 'switched'] as const) this.change(alpha, { kind, paths: [DB] });
    this.ask(beta, 'link');
    this.ask(alpha, 'pair');
    this.configure(siteOf({ replicate: [DB] }));
    return this;
  }
}
