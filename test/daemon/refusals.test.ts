import { describe, expect, it } from 'vitest';
import { ownPathTrouble } from '../../src/daemon/own-addresses.ts';
import { Refusals } from '../../src/daemon/refusals.ts';
import { linkId, nodeId } from '../../src/model/ids.ts';
import { readDevices } from '../runtime/ip-json.ts';

const [beta, gamma] = ['beta', 'gamma'].map(nodeId) as [
  ReturnType<typeof nodeId>,
  ReturnType<typeof nodeId>,
];

describe('refused streams', () => {
  it('are told once in ten minutes, each kind by itself', () => {
    let now = 0;
    const refusals = new Refusals(() => now);
    const tell = (): string | undefined => refusals.refused(gamma, '10.0.0.3', 'not-a-member');
    expect(tell()).toBe(
      'refused a connection with gamma at 10.0.0.3: it is not, or no longer, a member of the cluster',
    );
    expect(tell()).toBeUndefined();
    expect(refusals.refused(gamma, '10.0.0.3', 'certificate-expired')).toBeDefined();
    expect(refusals.refused(undefined, '10.0.0.9', 'no-certificate')).toContain('an unknown host');
    now = 600_000;
    expect(tell()).toBeDefined();
  });

  it('are trouble of this node until the peer takes a stream', () => {
    const refusals = new Refusals(() => 0);
    expect(refusals.refusedBy(gamma, 'not-a-member')).toContain('gamma refuses this node');
    refusals.refusedBy(beta, 'not-a-member');
    expect(refusals.trouble).toEqual([
      'beta, gamma refuse this node: it is not, or no longer, a member of the cluster; that is normal just after a join; if it lasts, move its directories away and use a new token',
    ]);
    refusals.accepted(beta);
    refusals.accepted(gamma);
    expect(refusals.trouble).toEqual([]);
  });
});

describe('the addresses of a node', () => {
  const links = ['10.0.0.1', '10.0.1.1'].map((host, at) => ({
    link: linkId(`net${at}`),
    host,
    port: 7400,
  }));
  /** As `ip -json address show` prints devices: each with its flags and one address. */
  const trouble = (...present: readonly (readonly [string, string, string])[]): readonly string[] =>
    ownPathTrouble(
      beta,
      links,
      readDevices(
        present.map(([ifname, flags, local]) => ({
          ifname,
          flags: flags.split(','),
          addr_info: [{ local, prefixlen: 24 }],
        })),
      ),
    );
  const lit = 'BROADCAST,UP,LOWER_UP';

  it('are no trouble while they are there', () => {
    expect(trouble(['eth0', lit, '10.0.0.1'], ['eth1', lit, '10.0.1.1'])).toEqual([]);
  });

  it('are a path that is down where some are missing, and a copied machine where all are', () => {
    expect(trouble(['eth0', lit, '10.0.0.1'])).toEqual([
      '10.0.1.1 (net1) is not on this machine: that path is down',
    ]);
    expect(trouble(['eth0', lit, '10.9.9.9'])[0]).toContain('if it is a copy of beta');
  });

  it('are there on a device without a carrier, which is what is wrong then', () => {
    const out = 'BROADCAST,UP,NO-CARRIER';
    const off = 'BROADCAST';
    expect(trouble(['eth0', out, '10.0.0.1'], ['eth1', lit, '10.0.1.1'])).toEqual([
      'eth0 has no carrier: the path net0 (10.0.0.1) is down',
    ]);
    expect(trouble(['eth0', out, '10.0.0.1'], ['eth1', off, '10.0.1.1'])).toEqual([
      'eth0 has no carrier: the path net0 (10.0.0.1) is down',
      'eth1 is switched off (ip link set eth1 up): the path net1 (10.0.1.1) is down',
    ]);
    expect(trouble(['eth0', out, '10.0.0.1'])).toEqual([
      'eth0 has no carrier: the path net0 (10.0.0.1) is down',
      '10.0.1.1 (net1) is not on this machine: that path is down',
    ]);
  });
});
