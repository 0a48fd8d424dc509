import type { Prng } from '../../../src/base/prng.ts';
import {
  copyProtocol,
  type Step,
} from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { FaultKind, Strike } from '../fault-kinds.ts';
import type { Undo } from '../faults.ts';
import { between } from '../random-streams.ts';
import { BAD_VALUE, type CopyHost } from './copy-host.ts';
import type { DatabaseCluster, DatabaseFile } from './database-cluster.ts';
import { newData } from './server.ts';

const steps: readonly Step['kind'][] = ['seal', 'seal', 'lead', 'rewind', 'copy', 'configure'];

/** The faults of a database, and the commands of its users. */
export function databaseKinds(cluster: DatabaseCluster): readonly FaultKind[] {
  const { simulation, replication } = cluster;
  let removed: CopyHost | undefined;
  const lasting = (
    name: string,
    act: (copy: CopyHost, strike: Strike) => Undo | undefined,
  ): FaultKind => ({
    name,
    minMs: 1000,
    maxMs: 25_000,
    strike: (strike) =>
      act(
        cluster.copies.find(({ id }) => id === strike.host.id) ?? strike.prng.pick(cluster.copies),
        strike,
      ),
  });
  const brief = (name: string, act: (copy: CopyHost, prng: Prng) => void): FaultKind =>
    lasting(name, (copy, { prng }) => void act(copy, prng));
  const powerOff = (copy: CopyHost): Undo => {
    simulation.tell(`${copy.id} loses its power`);
    cluster.hostOf(copy).powerOff();
    return () => cluster.hostOf(copy).powerOn();
  };
  const setting = <T extends object>(target: T, fault: Partial<T>, usual: Partial<T>): Undo => {
    Object.assign(target, fault);
    return () => void Object.assign(target, usual);
  };
  const mode = (on: Partial<DatabaseFile>, off: Partial<DatabaseFile>): Undo => {
    cluster.configure(on);
    return () => cluster.configure(off);
  };
  return [
    lasting('primary off', (copy) => powerOff(cluster.primary ?? copy)),
    lasting('copy off', powerOff),
    lasting('primary isolated', (copy, { faults }) =>
      faults.isolate((cluster.primary ?? copy).index),
    ),
    lasting('slow replica', (copy, { prng }) =>
      setting(copy, { speed: prng.pick([0, 0.1, 0.3]) }, { speed: 1 }),
    ),
    lasting('replication cut', (copy) => setting(copy, { isCut: true }, { isCut: false })),
    lasting('slow reload', (copy) =>
      setting(cluster.primary ?? copy, { reloadMs: 4000 }, { reloadMs: 40 }),
    ),
    lasting('slow repair', (copy) => setting(copy, { workMs: 8000 }, { workMs: 500 })),
    lasting('no writes', () => setting(replication, { isWriting: false }, { isWriting: true })),
    lasting('no room', (copy) => setting(copy, { hasRoom: false }, { hasRoom: true })),
    lasting('no rewind', (copy) => setting(copy, { resistsRewind: true }, {})),
    lasting('slow replay', (copy) => setting(copy, { isReplaying: true }, { isReplaying: false })),
    brief('list lost', (copy) => (cluster.primary ?? copy).loseList()),
    lasting('all replicas lost', () => {
      const { primary, copies } = cluster;
      const undos = copies.map((it) =>
        setting(it, { speed: it === primary ? 1 : 0 }, { speed: 1 }),
      );
      return () => {
        if (primary?.data) primary.data.oldest = primary.data.flushed;
        for (const undo of undos) undo();
      };
    }),
    brief('server killed', (copy) => copy.killServer()),
    brief('old records removed', ({ data }) => {
      if (data !== undefined) data.oldest = Math.max(data.oldest, data.flushed - 20);
    }),
    lasting('data wiped', (copy, { prng }) => {
      if (!cluster.copies.some((it) => it !== copy && it.data?.isProven)) return undefined;
      const undo = powerOff(copy);
      // A host that is installed from the same image gets the same identity again.
      copy.data = prng.chance(0.3) ? undefined : newData(prng.pick([copy.id, `${simulation.now}`]));
      return undo;
    }),
    lasting('off at a step', (copy, { prng, remember }) => {
      const kind = prng.pick(steps);
      simulation.ambushes.add({
        isMoment: (effect) => copyProtocol.callIn(effect)?.step.kind === kind,
        spring: (host) =>
          simulation.queue.after(between(prng, 0, 150), () => {
            const victim = (prng.chance(0.5) ? replication.copies[host] : cluster.primary) ?? copy;
            remember(between(prng, 500, 10_000), 'off at a step', powerOff(victim));
          }),
      });
      return undefined;
    }),
    lasting('standby', ({ id }) =>
      mode({ standby: [...cluster.file.standby, id] }, { standby: [] }),
    ),
    lasting('maintenance', () => mode({ maintenance: true }, { maintenance: false })),
    lasting('bad setting', () => mode({ settings: { work_mem: BAD_VALUE } }, { settings: {} })),
    brief('new setting', (_, prng) =>
      cluster.configure({ settings: { max_connections: `${prng.integer(50, 200)}` } }),
    ),
    brief('without-replica', (_, prng) =>
      cluster.configure({ withoutReplica: prng.pick(['wait', 'continue'] as const) }),
    ),
    brief('preference', ({ id }) => cluster.configure({ preferred: id })),
    brief('move', ({ id }) => cluster.send('move', { resource: 'pg', to: id })),
    brief('resource restart', () => cluster.send('restart', { resource: 'pg' })),
    brief('reinit', ({ id }, prng) =>
      cluster.send('choose-data', {
        resource: 'pg',
        node: id,
        choice: prng.pick(['replace', 'replace', 'discard']),
      }),
    ),
    brief('force', ({ id }) =>
      cluster.send('choose-data', { resource: 'pg', node: id, choice: 'force' }),
    ),
    brief('node added', () => {
      const spare = simulation.hosts.find((it) => it.disk.image.term === 0);
      if (spare !== undefined) cluster.add(spare);
    }),
    brief('node removed', () => {
      const away = cluster.copies.find((it) => !cluster.hostOf(it).powered);
      if (away === undefined || cluster.copies.length < 3 || (removed ?? away) !== away) return;
      removed = away;
      cluster.send('remove-node', { node: away.id });
    }),
  ];
}
