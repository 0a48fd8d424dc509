import { expect, it } from 'vitest';
import { unready } from '../../../src/features/volumes/problems/volume-problems.ts';

const db = { kind: 'primitive', id: 'db', meta: { replicate: { paths: ['/var/lib/mysql'] } } };
const status = { resources: [db] };
const filling = (copies) => ({
  name: 'db-data',
  owner: 'db',
  nodes: ['alpha', 'bravo'],
  pin: 'bravo',
  paths: [],
  copies,
});

it.each(['alpha', 'bravo'])('names what holds up the first copy on %s', (node) => {
  const volume = filling({ alpha: {}, bravo: {}, [node]: { trouble: 'vg0 is full' } });
  expect(unready(volume, status)).toMatchObject({
    text: `db stays on bravo until /var/lib/mysql has been copied into its volume; on ${node}, vg0 is full`,
    next: 'holdfast logs --resource=db-data',
  });
});
