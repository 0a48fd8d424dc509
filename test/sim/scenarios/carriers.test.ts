import { describe, expect, it } from 'vitest';
import { Cluster } from '../support/cluster.ts';

/** The floating address of the sample cluster is on the first link. */
const link = 0;

describe('carriers of floating addresses', () => {
  it('an unplugged cable moves the address with its group within 3 s, and nothing goes back', () => {
    const cluster = new Cluster({ seed: 31 }).start();
    const owner = cluster.ownerOf('vip');
    const db = cluster.ownerOf('db');
    const plugIn = cluster.faults.cutCable(owner.index, link);
    cluster.run(3000);
    const next = cluster.ownerOf('vip');
    expect(next.index).not.toBe(owner.index);
    expect(cluster.ownerOf('web')).toBe(next);
    expect(cluster.ownerOf('db')).toBe(db);
    expect(cluster.takeover.losses).toBe(0);
    cluster.calmly(() => {
      plugIn();
      cluster.run(15_000);
    });
  });

  it('a missing carrier is forgotten when the last address is removed', () => {
    const cluster = new Cluster({ seed: 31 }).start();
    const owner = cluster.ownerOf('vip');
    const attributes = () =>
      Object.keys(cluster.leader().agent.state.member(owner.id).attributes).join();
    cluster.faults.cutCable(owner.index, link);
    cluster.run(3000);
    expect(attributes()).toContain('addresses-');
    cluster.configure(() => ({ resources: [] }));
    cluster.run(3000);
    expect(attributes()).not.toContain('addresses-');
  });

  it('a switch that restarts moves and restarts nothing, although its ports come back one after the other', () => {
    const cluster = new Cluster({ seed: 32 }).start();
    const owner = cluster.ownerOf('vip');
    const others = cluster.simulation.hosts.filter((host) => host !== owner);
    cluster.calmly(() => {
      const cables = [...others, owner].map(({ index }) => {
        cluster.run(50);
        return cluster.faults.cutCable(index, link);
      });
      cluster.run(20_000);
      for (const plugIn of cables) {
        plugIn();
        cluster.run(1500);
      }
      cluster.run(15_000);
    });
    expect(cluster.reports()[0]?.facts.members.map(({ attributes }) => attributes)).toEqual(
      cluster.simulation.hosts.map(() => ({})),
    );
  });

  it('a cable that is unplugged during an outage of the switch moves the address once the switch is back', () => {
    const cluster = new Cluster({ seed: 33 }).start();
    const owner = cluster.ownerOf('vip');
    const heal = cluster.faults.cutLink(link);
    cluster.run(5000);
    cluster.faults.cutCable(owner.index, link);
    heal();
    cluster.run(12_000);
    expect(cluster.ownerOf('vip')).not.toBe(owner);
  });

  it('an agent that restarts on a node without a carrier changes nothing', () => {
    const cluster = new Cluster({ seed: 34 }).start();
    const owner = cluster.ownerOf('vip');
    const other = cluster.otherThan(owner);
    cluster.faults.cutCable(other.index, link);
    cluster.run(3000);
    cluster.calmly(() => {
      other.killAgent();
      cluster.run(4000);
    });
    const member = cluster.status(owner.index)?.facts.members.find(({ node }) => node === other.id);
    expect(member?.attributes).toEqual({ 'addresses-net0': 'vip', 'carrier-net0': 'down' });
  });
});
