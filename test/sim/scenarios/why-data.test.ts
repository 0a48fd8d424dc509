/** `why` names the loss of a node also for services whose entries expand into parts and rules. */
import { expect, test } from 'vitest';
import { started as startedDatabase } from '../databases/database-story.ts';
import { started as startedVolume } from '../volumes/volume-story.ts';

const why = (cluster, on, resource) =>
  cluster.hostOf(on).agent.peek({ kind: 'why', resource }).explanation.statement;

test('for a database with one copy left, and for its address', () => {
  const [db, primary, replica] = startedDatabase({ witness: 'charlie' });
  db.off(primary);
  db.run(15_000);
  expect(why(db, replica, 'pg')).toMatch(`because ${primary.id} lost contact`);
  expect(why(db, replica, 'pg-address')).toMatch(`after ${primary.id} lost contact`);
});

test('for a group with a replicated directory', () => {
  const [site, primary, secondary] = startedVolume({ witness: 'charlie' });
  site.hostOf(primary).powerOff();
  site.simulation.runFor(15_000);
  expect(why(site, secondary, 'site')).toMatch(`after ${primary.id} lost contact`);
});
