import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { Changes } from '../support/disarmed.ts';

describe('a resource that rules tie to others', { timeout: 60_000 }, () => {
  const changes = new Changes();
  let served: ServedCluster;
  const nodeOf = (name: string) => served.cluster.ownerOf(name).id;

  async function type(line: string) {
    const end = await served.run(...line.split(' '));
    expect(end, line).toMatchObject({ exitCode: 0 });
    return end.out;
  }

  beforeEach(async () => {
    served = await ServedCluster.start({ resources: [], observers: [changes] });
    const file = join(served.directory, 'cluster.yaml');
    const all = ['a', 'b', 'c'].map((id) => `${id}: { agent: process, with: { command: /${id} } }`);
    writeFileSync(file, `cluster: simulated\nresources: { ${all.join(', ')} }\n`);
    for (const line of [`apply ${file} --yes`, 'rule together c b', 'rule apart b a'])
      await type(`${line} --wait`);
  });
  afterEach(() => served.stop());

  it('moves without a named node, as the dry run has shown', async () => {
    const before = nodeOf('c');
    const shown = await type('resource move c --dry-run');
    await type('resource move c --wait');
    expect(nodeOf('c')).not.toBe(before);
    expect(shown).toContain(`start c on ${nodeOf('b')}`);
  });

  it('stays where it displaces another one, and nothing starts twice', async () => {
    for (let round = 0; round < 6; round++) {
      const to = nodeOf('a');
      changes.clear();
      await type(`resource move c ${to} --wait`);
      served.cluster.run(3000);
      expect([nodeOf('b'), nodeOf('c')]).toEqual([to, to]);
      expect(changes.byCluster.filter((it) => it.startsWith('start'))).toHaveLength(3);
    }
  });
});
