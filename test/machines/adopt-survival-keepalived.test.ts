import { describe, expect, test } from 'vitest';
import { AdoptedPair } from './adopted-pair.ts';
import { secondIp, startKeepalivedPair } from './former-pairs.ts';
import { floatingIp } from './machine-cluster.ts';

describe.each([
  ['active/passive', [floatingIp]],
  ['active/active', [floatingIp, secondIp]],
])('a pair of keepalived, %s', (_, addresses) => {
  const pair = new AdoptedPair({
    name: 'adopt-vrrp2',
    manager: 'keepalived',
    addresses,
    start: (lab) => startKeepalivedPair(lab, addresses),
  });

  test('survives each power-off after finish, as that has said', async () => {
    const output = await pair.run(0, 'adopt', 'finish', '--yes');
    for (const node of ['alpha', 'bravo']) {
      expect(output).toContain(
        `${node}: with keepalived all services continue; with holdfast all services continue`,
      );
    }
    await pair.survives();
    expect(await pair.parts.adoption.acting()).toEqual(['holdfast']);
  });

  test('and after undo, also if the user has disabled the units that doctor names', async () => {
    const { cluster, adoption } = pair.parts;
    const { stdout } = await pair.host('alpha').exec(['holdfast', 'doctor']);
    for (const [command] of stdout.matchAll(/systemctl disable \S+/g)) await cluster.onAll(command);
    await pair.run(0, 'adopt', 'undo', '--yes');
    await pair.survives();
    expect(await adoption.acting()).toEqual(['keepalived']);
  });
});
