import { DATA_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../src/model/levels.ts';
import type { RemedyCase, Scene } from './scene.ts';

/** A container that has written to a volume on charlie. */
async function withData(scene: Scene): Promise<void> {
  await scene.type(
    'resource create box container image=box volumes=data:/data --stopped',
    'rule prefer box charlie',
    'resource start box',
  );
}

async function withoutNode(scene: Scene): Promise<void> {
  await withData(scene);
  scene.host('charlie').powerOff();
}

const upgraded = { shape: { level: DATA_LEVEL - 1 } } as const;

export const ofData: readonly RemedyCase[] = [
  ...['local', 'shared', 'disposable'].map(
    (value): RemedyCase => ({
      status: 'data-on-one-node',
      cause: withData,
      proposes: `holdfast resource set box data=${value}`,
    }),
  ),
  ...['local', 'shared', 'disposable'].map(
    (value): RemedyCase => ({
      status: 'data-left-behind',
      shape: { level: SAFE_DEFAULTS_LEVEL - 1 },
      cause: (scene) => scene.type('resource create sessions systemd:redis-server'),
      proposes: `holdfast resource set sessions data=${value}`,
    }),
  ),
  {
    status: 'data-left-behind',
    ...upgraded,
    cause: withData,
    proposes: 'holdfast cluster upgrade --finish',
    answer: 'simulated',
  },
  ...['--forget', '--on NODE'].map(
    (flags): RemedyCase => ({
      status: 'resource-not-running',
      cause: withoutNode,
      proposes: `holdfast resource data box ${flags}`,
      fills: { NODE: 'bravo' },
      answer: 'box',
    }),
  ),
  {
    why: 'box',
    rule: 'data-elsewhere',
    cause: withoutNode,
    proposes: 'holdfast resource data box',
    shows: /box writes to volume data on charlie.*--forget/s,
    repair: (scene) => scene.host('charlie').powerOn(),
  },
];
