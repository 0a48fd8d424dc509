import { expect } from 'vitest';
import { prospectOf } from '../../../src/features/postgresql/model/replicas/candidates.ts';
import { newestState } from '../updates/update-checker.ts';
import { DatabaseCluster } from './database-cluster.ts';

/** A simulated database with the verbs of scenarios. */
export class Database extends DatabaseCluster {
  get ledger() {
    return this.replication.ledger;
  }

  get prospect() {
    const state = newestState(this.simulation);
    return prospectOf(this.set, { config: state.config, status: state.facts() });
  }

  until(condition, withinMs = 30_000, everyMs = 5) {
    const isMet = this.simulation.waitFor(withinMs, condition, everyMs);
    const { failure } = this.simulation;
    if (failure || !isMet)
      expect.fail(
        [failure?.rule ?? `not ${condition}`, failure?.text, ...this.story.lines.slice(-30)].join(
          '\n',
        ),
      );
  }

  run(ms) {
    const end = this.simulation.now + ms;
    this.until(() => this.simulation.now >= end, ms + 100);
  }

  /** Switches all hosts on. Returns the copies, the primary first. */
  whole() {
    this.simulation.powerOnAll();
    this.until(() => this.lack() === undefined, 60_000, 250);
    this.commits();
    return [this.primary, ...this.copies.filter((it) => it !== this.primary)];
  }

  commits(withinMs?) {
    const { commits } = this.ledger;
    this.until(() => this.ledger.commits > commits + 10, withinMs);
  }

  off(...copies) {
    for (const copy of copies) this.hostOf(copy).powerOff();
  }

  on(...copies) {
    for (const copy of copies) this.hostOf(copy).powerOn();
  }

  choose(choice, { id }) {
    this.send('choose-data', { resource: 'pg', node: id, choice });
  }

  untilBlocked({ id }) {
    this.until(() => this.set.copies[id]?.state === 'blocked');
  }
}

export function started(file = {}, shape = {}) {
  const db = new Database({ file, ...shape });
  return [db, ...db.whole()];
}

/** The primary fails while the copy that the scheduler prefers lacks commits. */
export function failOver(db, primary, preferred) {
  db.off(primary);
  db.until(
    () => {
      db.configure({ preferred: preferred.id });
      return newestState(db.simulation).config.rules.length > 3;
    },
    10_000,
    500,
  );
  db.run(10_000);
  for (const copy of db.copies) Object.assign(copy, { speed: 1, reloadMs: 40 });
  db.whole();
}
