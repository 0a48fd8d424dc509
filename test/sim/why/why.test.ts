import { describe, expect, test } from 'vitest';
import { causeKinds } from '../../../src/model/cause-order.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';
import { type Cause, causes, desk, web } from './causes.ts';
import { Operator } from './operator.ts';

/** Three nodes, all voters; web likes bravo, where nobody sits. */
function newCluster(): Cluster {
  const cluster = new Cluster({
    seed: 5,
    nodes: 3,
    resources: [
      primitive('db', { kind: 'systemd', unit: 'db' }),
      primitive('web', { kind: 'systemd', unit: 'web' }, { restarts: 1 }),
    ],
    protection: 'fencing',
    rules: [
      {
        kind: 'location',
        id: 'home',
        resource: resourceId('web'),
        node: nodeId('bravo'),
        score: 1000,
      },
    ],
  }).start();
  // Nobody gets into the devices: a lost node stays unproven until somebody does something about it.
  for (const host of cluster.simulation.hosts) {
    cluster.simulation.devices.setMode(`power-${host.id}`, 'refuses');
  }
  return cluster;
}

interface Told {
  readonly sentence: string;
  readonly command: string;
}

/** Lets the causes happen; then asks why, does what it says, and so on until web runs. */
async function work(own: readonly Cause[]): Promise<void> {
  const cluster = newCluster();
  const operator = new Operator(cluster, desk);
  await operator.sitDown();
  try {
    for (const cause of [...own].sort((a, b) => a.stage - b.stage)) {
      await cause.inject(cluster, operator);
      cluster.run(3000);
    }
    let left = [...own].sort((a, b) => rank(a) - rank(b));
    while (left.length > 0) {
      const { sentence, command } = await why(operator);
      const cause = firstNamed(left, sentence);
      expect(cause && rank(cause), sentence).toBe(rank(left[0] as Cause));
      expect(sentence.endsWith(`; next: ${command}`)).toBe(true);
      expectOrder(left, sentence);
      cause?.repair?.(cluster);
      const end = await operator.end(command);
      expect(end, command).toMatchObject({ error: '', exitCode: cause?.exitCode ?? 0 });
      await cause?.hands?.(cluster, operator);
      cluster.run(3000);
      left = left.filter((item) => item !== cause && !endTogether(item, cause));
    }
    const runs = cluster.simulation.waitFor(30_000, () => cluster.ownersOf(web).length > 0);
    expect(runs ? 'it runs' : (await why(operator)).sentence).toBe('it runs');
  } finally {
    await operator.leave();
  }
}

function endTogether(one: Cause, other: Cause | undefined): boolean {
  return one.endsWith !== undefined && one.endsWith === other?.endsWith;
}

/** The cause that the sentence begins with. */
function firstNamed(left: readonly Cause[], sentence: string): Cause | undefined {
  return left
    .filter((cause) => cause.text.test(sentence))
    .sort((a, b) => sentence.search(a.text) - sentence.search(b.text))[0];
}

const rank = (cause: Cause): number => causeKinds.indexOf(cause.kind);

/** Whatever the sentence names comes in the fixed order. */
function expectOrder(left: readonly Cause[], sentence: string): void {
  const places = left
    .map((cause) => ({ rank: rank(cause), at: sentence.search(cause.text) }))
    .filter(({ at }) => at >= 0)
    .sort((a, b) => a.at - b.at);
  const ranks = places.map((place) => place.rank);
  expect(ranks, sentence).toEqual(ranks.toSorted((a, b) => a - b));
}

async function why(operator: Operator): Promise<Told> {
  const { out, error } = await operator.end('holdfast why web --json');
  expect(error).toBe('');
  return (JSON.parse(out) as { readonly explanation: Told }).explanation;
}

const pairs: readonly { readonly one: Cause; readonly other: Cause }[] = causes.flatMap(
  (one, index) =>
    causes
      .slice(index + 1)
      .filter((other) => !one.excludes?.some((item) => other.excludes?.includes(item)))
      .map((other) => ({ one, other })),
);

describe('why it does not run', () => {
  test.each(causes)('$name: the sentence names it, and what it says to do works', async (cause) => {
    await work([cause]);
  });

  test.each(pairs)(
    '$one.name, and $other.name: first the first is named, then the other',
    async ({ one, other }) => {
      await work([one, other]);
    },
  );
});
