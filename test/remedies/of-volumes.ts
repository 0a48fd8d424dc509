import { VolumePort } from '../sim/volumes/volume-port.ts';
import type { RemedyCase, Scene } from './scene.ts';

const portOn = (scene: Scene, node: string): VolumePort => scene.host(node).ports.of(VolumePort);

/** Redis on charlie, which nothing replicates yet. */
async function withRedis(scene: Scene): Promise<void> {
  portOn(scene, 'alpha').site.run();
  await scene.type(
    'resource create sessions systemd:redis-server --stopped',
    'rule prefer sessions charlie',
    'resource start sessions',
  );
}

async function withVolume(scene: Scene): Promise<void> {
  await withRedis(scene);
  await scene.type(
    'resource set sessions replicate=/var/lib/redis replicate.nodes=bravo,charlie --wait',
  );
}

export const ofVolumes: readonly RemedyCase[] = [
  {
    status: 'data-on-one-node',
    cause: withRedis,
    proposes: 'holdfast resource set sessions replicate=/var/lib/redis',
  },
  {
    status: 'volume-unready',
    async cause(scene) {
      await withRedis(scene);
      await scene.type('resource stop sessions', 'resource set sessions replicate=/var/lib/redis');
    },
    proposes: 'holdfast why sessions',
    shows: /stopped/,
    repair: (scene) => scene.type('resource start sessions --wait'),
  },
  {
    status: 'volume-earlier',
    async cause(scene) {
      await withVolume(scene);
      const [copy] = portOn(scene, 'bravo').copies.values();
      const { note } = copy;
      await scene.type('resource set sessions replicate= --yes --wait');
      scene.wait(5000);
      copy.note = note;
      await scene.type('resource set sessions replicate=/var/lib/redis');
    },
    proposes:
      'to use the directories on charlie: holdfast resource force-promote sessions charlie; or, to use the earlier volume instead: holdfast resource force-promote sessions bravo',
    answer: 'sessions',
  },
  {
    status: 'volume-full',
    async cause(scene) {
      await withVolume(scene);
      for (const copy of portOn(scene, 'charlie').copies.values()) copy.usedMb = 1900;
    },
    proposes: 'holdfast resource set sessions replicate.size=4096MB',
  },
  {
    status: 'volume-old-data',
    async cause(scene) {
      await withVolume(scene);
      portOn(scene, 'bravo').isCut = true;
      scene.wait(5000);
      scene.host('charlie').powerOff();
      const { site, copies } = portOn(scene, 'bravo');
      for (const id of copies.keys()) site.forced.add(id);
    },
    proposes:
      'start charlie; or, to lose the newest writes: holdfast resource force-promote sessions bravo',
    answer: 'sessions',
  },
];
