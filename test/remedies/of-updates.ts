import type { RemedyCase, Scene } from './scene.ts';

const config = 'clones:\n  dbs: { of: db, update: { drain: 0s, settle: 0s } }';

async function failedRestart(scene: Scene): Promise<void> {
  scene.breakAgent('db:0', ['start']);
  await scene.type('resource restart dbs');
}

export const ofUpdates: readonly RemedyCase[] = [
  {
    status: 'update-stopped',
    config,
    cause: failedRestart,
    before: (scene) => scene.repairAgents(),
    proposes: 'holdfast resource cleanup dbs',
  },
  {
    status: 'update-waits',
    config,
    cause: async (scene) => {
      await scene.type('resource ban dbs charlie', 'resource set dbs update.settle=10s');
      await scene.type('resource restart dbs');
      scene.wait(11_000);
      await scene.type('resource restart dbs');
      scene.host('bravo').powerOff();
      scene.wait(15_000);
    },
    proposes: 'if an interruption is acceptable: holdfast resource restart dbs --together',
  },
];
