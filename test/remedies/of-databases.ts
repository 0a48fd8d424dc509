import { admittedClients } from '../../src/features/postgresql/model/access.ts';
import {
  alsoReports,
  copyAt,
  create,
  prepare,
  withDatabase,
} from '../features/postgresql/database-scene.ts';
import type { RemedyCase, Scene } from './scene.ts';

async function withRivals(scene: Scene): Promise<void> {
  await prepare(scene, 'bravo', 'charlie');
  await scene.type(create);
  scene.wait(5000);
}

async function withoutReplicas(scene: Scene): Promise<void> {
  await withDatabase(scene);
  await scene.type('node standby alpha --wait', 'node standby bravo --wait');
  scene.wait(5000);
}

export const ofDatabases: readonly RemedyCase[] = [
  {
    status: 'data-unchosen',
    cause: withRivals,
    proposes: 'holdfast resource force-promote pg NODE',
    fills: { NODE: 'bravo' },
    answer: 'pg',
  },
  {
    status: 'copy-blocked',
    cause: async (scene) => {
      await withRivals(scene);
      await scene.type('resource force-promote pg bravo --yes');
    },
    proposes: 'holdfast resource reinit pg charlie',
  },
  {
    status: 'commits-missing',
    cause: async (scene) => {
      await withoutReplicas(scene);
      scene.host('charlie').powerOff();
      copyAt(scene, 'alpha').replication.ledger.forgivenBefore = Infinity;
      scene.wait(20_000);
      await scene.type('node online alpha');
    },
    proposes:
      'bring charlie back; or, to accept their loss: holdfast resource force-promote pg alpha',
    answer: 'pg',
  },
  { status: 'no-replica', cause: withoutReplicas, proposes: 'holdfast node online alpha' },
  {
    status: 'no-replica',
    cause: async (scene) => {
      await withDatabase(scene);
      await scene.type('resource set pg with.without-replica=wait');
      copyAt(scene, 'charlie').isCut = true;
    },
    proposes:
      'if one copy is enough for now: holdfast resource set pg with.without-replica=continue',
  },
  {
    status: 'copy-blocked',
    cause: async (scene) => {
      await withDatabase(scene);
      const replicas = ['alpha', 'bravo'].map((node) => copyAt(scene, node));
      for (const it of replicas) Object.assign(it, { isCut: true, hasRoom: false });
      scene.wait(20_000);
      const { data } = copyAt(scene, 'charlie');
      if (data) data.oldest = data.flushed;
      for (const it of replicas) it.isCut = false;
    },
    proposes:
      'free some room there; or, to delete that data first: holdfast resource reinit pg alpha --discard',
    answer: 'pg',
  },
  {
    status: 'database-risk',
    cause: async (scene) => {
      await withDatabase(scene);
      alsoReports(scene, 'charlie', ({ facts }) => {
        const database = scene.host('charlie').agent?.state?.config?.databases?.[0];
        const isClosed =
          database && admittedClients(database, copyAt(scene, 'charlie').set).length === 0;
        return facts && isClosed
          ? { facts: { ...facts, risks: [{ kind: 'closed', names: database.clients }] } }
          : {};
      });
    },
    proposes: 'holdfast resource set pg with.clients=10.0.0.0/24',
  },
  {
    status: 'restart-pending',
    cause: async (scene) => {
      await withDatabase(scene);
      const copy = copyAt(scene, 'bravo');
      const { process } = copy;
      alsoReports(scene, 'bravo', ({ facts }) =>
        facts && copy.process === process
          ? { facts: { ...facts, pendingRestart: ['shared_buffers'] } }
          : {},
      );
    },
    proposes: 'holdfast resource restart pg',
  },
  ...(
    [
      ['primary-down', { server: 'starting' }],
      ['commits-hang', { commitsHang: true }],
      ['copy-trouble', { trouble: 'the disk is full' }],
    ] as const
  ).map(
    ([status, look]): RemedyCase => ({
      status,
      cause: async (scene) => {
        await withDatabase(scene);
        alsoReports(scene, 'charlie', () => look);
      },
      proposes: 'holdfast logs --resource=pg',
      shows: /pg-server/,
    }),
  ),
];
