import { type HealthFaults, HealthHost } from '../sim/features/health.ts';
import type { RemedyCase, Scene } from './scene.ts';

const checked = 'resource set web health.check=http health.start-period=2s';

/** Sets the faults of the named hosts, or of all. */
const breaking =
  (faults: HealthFaults, ...names: readonly string[]) =>
  (scene: Scene): void => {
    for (const { id, ports } of scene.cluster.simulation.hosts) {
      if (names.length === 0 || names.includes(id)) ports.of(HealthHost).faults = faults;
    }
  };

const repair = breaking({});

async function deadDatabase(scene: Scene): Promise<void> {
  await scene.type(checked);
  breaking({ hasErrors: true })(scene);
  scene.wait(15_000);
}

export const ofHealth: readonly RemedyCase[] = [
  {
    status: 'service-unanswered',
    cause: deadDatabase,
    before: repair,
    proposes: 'after a repair: holdfast resource cleanup web',
  },
  {
    status: 'service-unanswered',
    cause: async (scene) => {
      breaking({ hasErrors: true })(scene);
      await scene.type(checked);
      scene.wait(5000);
    },
    before: repair,
    proposes: 'if the check is wrong: holdfast resource set web health=CHECK',
    fills: { CHECK: '/healthz' },
  },
  {
    status: 'service-braked',
    cause: async (scene) => {
      await deadDatabase(scene);
      repair(scene);
      scene.wait(6000);
    },
    proposes: 'holdfast resource cleanup web',
  },
  {
    status: 'standby-closed',
    cause: async (scene) => {
      await scene.type(checked);
      scene.wait(2000);
      breaking({ drops: 'all' }, scene.cluster.ownerOf('ip').id)(scene);
      scene.wait(5000);
    },
    before: repair,
    proposes: 'after a repair: holdfast resource cleanup web',
  },
  {
    status: 'standby-closed',
    cause: async (scene) => {
      await scene.type('resource set site warm-standby=true', checked, 'resource move site alpha');
      scene.wait(3000);
      breaking({ isNodeAddressClosed: true }, 'bravo')(scene);
      scene.wait(16_000);
    },
    proposes:
      'if only the floating address is meant to be open: holdfast resource cleanup web --node bravo',
  },
  {
    status: 'copy-unanswered',
    cause: async (scene) => {
      await scene.type('resource set site warm-standby=true', checked);
      scene.wait(2000);
      breaking({ hasErrors: true }, scene.cluster.otherThan(scene.cluster.ownerOf('ip')).id)(scene);
      scene.wait(8000);
    },
    before: repair,
    proposes: 'after a repair: holdfast resource cleanup web',
  },
];
