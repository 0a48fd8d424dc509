import { expect, onTestFinished, test } from 'vitest';
import { Scene } from '../remedies/scene.ts';

test('why --scores does not blame a colocation for a ban that came after it', async () => {
  const scene = await Scene.start({});
  onTestFinished(() => scene.served.stop());
  await scene.type('rule apart site db --score 100', 'resource stop db');
  const { out } = await scene.served.run('why', 'db', '--scores');
  expect(out.match(/-INFINITY = .*INFINITY \(db is set to stopped\)$/gm), out).toHaveLength(3);
});
