/** The files for other programs, with the releases of Debian 12 and 13. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../build/prepare.ts';
import { type BirdPeer, birdFileText } from '../../src/features/bgp/host/bird-file.ts';
import { fileText, settingsText } from '../../src/features/farms/core/haproxy-file.ts';
import { farmPlace } from '../../src/features/farms/model.ts';
import { purgeFileText, syncFileText } from '../../src/features/gateways/host/sync-file.ts';
import { syncDirectory, syncFile } from '../../src/features/gateways/model.ts';
import { sampleFarm } from '../features/farms/core/sample-farm.ts';
import { Lab } from '../lab/lab.ts';
import { mountNewerPrograms } from './newer-programs.ts';

const usual = { as: 65_000, localAs: 65_010, bfdMs: 300, holdMs: 9000 };
const peers: readonly BirdPeer[] = [
  { ...usual, name: 'near', at: '192.0.2.254', password: 'a\\b' },
  { ...usual, name: 'inner', at: '192.0.2.253', as: 65_010, bfdMs: 0 },
  { ...usual, name: 'far', at: '2001:db8::fe', multihop: 3, source: '2001:db8::1' },
];
const clean = { exitCode: 0, stderr: '' };

let lab: Lab;

beforeAll(async () => {
  await prepareAsRoot({ packages: [...routerPackages, 'haproxy'] });
  const hosts = ['bookworm', 'trixie'];
  lab = await Lab.up({ name: `made-${process.pid % 100_000}`, hosts, owned: true });
  await mountNewerPrograms(lab.host('trixie'));
});
afterAll(() => lab?.down());

describe.each([
  ['bookworm', 2],
  ['trixie', 3],
])('%s has no warning', (name, bird) => {
  test(`from BIRD ${bird}`, async () => {
    const host = lab.host(name);
    expect((await host.exec(['bird', '--version'])).stderr).toContain(`version ${bird}.`);
    for (const prefixes of [[], ['203.0.113.5/32', '2001:db8:5::/64']]) {
      const settings = { routerId: '192.0.2.1', peers, prefixes, namesMethod: bird > 2 };
      await host.writeFile('/run/bird.conf', birdFileText(settings));
      expect(await host.exec(['bird', '-p', '-c', '/run/bird.conf'])).toMatchObject(clean);
    }
  });

  /** It cannot only read a file, so it runs until it has answered. */
  async function expectQuietConntrackd(text: string): Promise<void> {
    const script = `conntrackd -C "$0" 2>&1 &
      until conntrackd -C "$0" -s >/dev/null 2>&1; do kill -0 $! || exit; sleep 0.1; done
      conntrackd -C "$0" -k; wait $!`;
    await lab.host(name).writeFile(syncFile, text);
    const { exitCode, stdout } = await lab.host(name).exec(['sh', '-c', script, syncFile]);
    expect(stdout.split('\n').filter((line) => line && !line.includes('[notice]'))).toEqual([]);
    expect(exitCode).toBe(0);
  }

  test.each([['10.77.0.8'], ['10.77.0.8 10.77.0.9'], ['fd77::8'], ['fd77::8 fd77::9']])(
    'from conntrackd with the peers %s',
    async (list) => {
      const own = list.includes(':') ? lab.host(name).address6() : lab.host(name).address();
      const others = list.split(' ');
      const plan = { own, device: 'net0', peers: others, port: 3780, ignored: [own, ...others] };
      await expectQuietConntrackd(syncFileText(plan));
    },
  );

  test('from the conntrackd that removes connections', async () => {
    const spared = ['127.0.0.0/8', '192.0.2.1', '10.88.0.0/16', 'fd77::1', 'fe80::/64'];
    await expectQuietConntrackd(purgeFileText(`${syncDirectory}/purge`, spared));
  });

  test.each(['sticky: cookie', 'mode: tcp'])('from HAProxy with %s', async (setting) => {
    const host = lab.host(name);
    const around = { cluster: 'demo', clusterId: '5c0f', filesDigest: '9d2e' };
    const servers = [{ name: '192.0.2.11:8080', share: 1, note: undefined }];
    const { file, serverStates } = farmPlace('shop');
    await host.writeFile(file, fileText(settingsText(sampleFarm(setting), around), servers));
    await host.writeFile(serverStates, '1\n');
    expect(await host.exec(['haproxy', '-c', '-dW', '-f', file])).toMatchObject(clean);
  });
});
