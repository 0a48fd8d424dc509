/* The database on two nodes without a witness: first with one vote, then with fence devices. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { formCluster, install } from '../machine-cluster.ts';
import { nowMs } from './answers.ts';
import { address, currentDeb, Database } from './database.ts';
import { bootLab, freshServer, shell, waitFor } from './servers.ts';

let db: Database;

beforeAll(async () => {
  db = new Database(await bootLab({ hosts: 2 }));
  await db.explained(async () => {
    await db.each(freshServer);
    await db.each(async (host) => install(host, await currentDeb()));
    await formCluster(db.lab);
    await db.apply();
    await db.open();
    // A node without a quorum kills its paused server after this time.
    await db.type('set pause-max=15s');
  });
});
afterAll(() => db?.down());

const cutLinks = () => db.lab.partition(db.nodes.map(({ name }) => [name]));
const voters = async () => (await db.status()).status.raft.voters;

describe('with one vote', () => {
  /** The pair must recover from the fault of the test without a command. */
  function trial(name: string, work: (voter: Host, learner: Host) => Promise<void>): void {
    for (const role of ['primary', 'replica']) {
      test(`${name}, if the ${role} votes`, () =>
        db.explained(async () => {
          await db.heal();
          const { primary, replica } = await db.whole();
          const [voter, learner] = (await voters()).includes(primary.name)
            ? [primary, replica]
            : [replica, primary];
          const wanted = role === 'primary' ? voter : learner;
          if (wanted !== primary) await db.type(`resource move db ${wanted.name} --wait`);
          expect((await db.whole()).primary.name).toBe(wanted.name);
          expect(await voters()).toEqual([voter.name]);
          await work(voter, learner);
          await db.heal();
          await db.whole();
        }));
    }
  }

  trial('the voter continues alone after a cut', async (voter) => {
    await cutLinks();
    expect((await db.serving()).name).toBe(voter.name);
  });

  trial('nothing is confirmed while the voter is off', async (voter, learner) => {
    await voter.powerOff();
    const sinceMs = nowMs();
    await waitFor('the node without a quorum has given up', () =>
      shell(learner, `[ -z "$(pgrep -x postgres; ip -o address show to ${address})" ]`),
    );
    expect(db.writer.since(sinceMs)).toEqual([]);
  });
});

describe('with fence devices', () => {
  let power: PowerController;

  beforeAll(async () => {
    await db.heal();
    await db.whole();
    power = await PowerController.start(db.lab);
    await db.each(PowerController.install);
    await db.applyText(`cluster: machines
options: { loss-limit: 0 }
resources:
  db: { agent: postgresql, with: { address: ${address}/24 } }
fencing:
  action: "off"
  devices:
${PowerController.devices(
  db.nodes.map(({ name }) => name),
  '20s',
)}`);
  });
  afterAll(() => power?.stop());

  async function recovered() {
    power.heal();
    await power.idle();
    await db.heal();
    await waitFor('both nodes vote', async () => (await voters()).length === 2);
    return db.whole();
  }

  function trial(name: string, work: (primary: Host, replica: Host) => Promise<void>): void {
    test(name, () =>
      db.explained(async () => {
        const { primary, replica } = await recovered();
        power.requests.length = 0;
        await work(primary, replica);
        await recovered();
      }),
    );
  }

  trial('the replica takes over from a primary without power', async (primary, replica) => {
    await primary.powerOff();
    expect((await db.serving()).name).toBe(replica.name);
    expect(power.requests).toContainEqual(
      expect.objectContaining({ from: replica.name, plug: primary.name }),
    );
  });

  trial('after a cut, the primary fences the replica and continues', async (primary, replica) => {
    const { reign } = await db.writer.next();
    await cutLinks();
    expect(await db.writer.next()).toMatchObject({ node: primary.name, reign });
    expect(replica.state).toBe('off');
  });

  trial(
    'after a cut, the replica takes over if only its fencing works',
    async (primary, replica) => {
      power.setMode(replica.name, 'refuses');
      await cutLinks();
      expect((await db.serving()).name).toBe(replica.name);
      expect(primary.state).toBe('off');
    },
  );
});
