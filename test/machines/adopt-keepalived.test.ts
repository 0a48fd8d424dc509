import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startBurners } from '../lab/burners.ts';
import type { Host } from '../lab/host.ts';
import { Adoption, type Done } from './adoption.ts';
import { FormerCluster } from './former-managers.ts';
import { TestPackages, until } from './machine-cluster.ts';

const nothing = { alpha: '', bravo: '' };
const steps = {
  finish: ['preparing', 'suspending', 'taking over', 'ending'],
  undo: [
    'releasing',
    'starting keepalived on the nodes',
    'starting keepalived on the other',
    'cleaning up',
  ],
};

describe("the steps of docs/start/coming-from-keepalived.md, with Debian's keepalived", () => {
  const packages = new TestPackages();
  let cluster: FormerCluster;
  let adoption: Adoption;
  let alpha: Host;
  let bravo: Host;
  let deb: string;
  let processIds: unknown;
  let files: unknown;

  const readFiles = () =>
    cluster.onAll(
      'find /etc/keepalived /etc/default/keepalived -type f | sort | xargs sha256sum; ls /etc/systemd/system/*.wants/keepalived*',
    );
  const notified = () => cluster.onAll('journalctl -t notified -o cat --no-pager');

  async function expectUnnoticed({ report }: Done): Promise<void> {
    expect(await cluster.processIds()).toEqual(processIds);
    expect(Object.keys(report.answers)).toEqual(['alpha']);
    expect(report.overlaps).toEqual([]);
    expect(report.failures).toEqual({});
  }

  function untilStatusShows(host: Host): Promise<void> {
    return until(`status has the address on ${host.name}`, async () => {
      const { instances } = (await adoption.status()).facts;
      const places = instances.filter(
        ({ instance, role }) => instance === 'VI_1-ip' && role === 'started',
      );
      return (
        places.some(({ node }) => node === host.name) &&
        (await cluster.answering()).name === host.name
      );
    });
  }

  beforeAll(async () => {
    deb = (await packages.current()).deb;
    cluster = await FormerCluster.keepalived('adopt-vrrp');
    adoption = new Adoption(cluster, 'keepalived', deb);
    [alpha, bravo] = [cluster.lab.host('alpha'), cluster.lab.host('bravo')];
    await cluster.answering(bravo);
    [processIds, files] = [await cluster.processIds(), await readFiles()];
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  test('cluster create refuses the hosts, and names adopt', async () => {
    const flags = ['--nodes', cluster.nodes, '--package', deb, ...cluster.sshFlags];
    const { exitCode, stdout } = await cluster.holdfast('cluster', 'create', 'shop', ...flags);
    expect(exitCode).toBe(111);
    expect(stdout).toContain('alpha: keepalived is running; fix: holdfast adopt keepalived');
  });

  test('adopt installs, imports and watches', async () => {
    await expectUnnoticed(await adoption.next('adopt keepalived'));
    await untilStatusShows(alpha);
    expect(await adoption.traces()).toEqual(nothing);
    expect(await adoption.acting()).toEqual(['keepalived']);
  });

  test('status follows a failover of keepalived, and holdfast runs no notify script', async () => {
    await alpha.execOrThrow(['systemctl', 'stop', 'keepalived']);
    await untilStatusShows(bravo);
    await alpha.execOrThrow(['systemctl', 'start', 'keepalived']);
    await untilStatusShows(alpha);
    // keepalived does not wait for its notify_stop script, which is sometimes killed before it has written its line.
    expect(await notified()).toEqual({
      alpha: expect.stringMatching(/^backup\nmaster\n(stop\n)?backup\nmaster$/),
      bravo: 'backup\nmaster\nbackup',
    });
  });

  test('a partition and saturated processors change nothing', async () => {
    await cluster.lab.partition([['alpha'], ['bravo']]);
    await until('both have the address', async () => {
      const found = await cluster.onAll('ip -o address show to 10.77.0.100');
      return Object.values(found).every((text) => text !== '');
    });
    expect(await adoption.traces()).toEqual(nothing);
    await cluster.lab.heal();
    const burners = startBurners({ seconds: 20, count: 4 });
    await adoption.allJoined().finally(() => burners.stop());
    await untilStatusShows(alpha);
    expect(await adoption.traces()).toEqual(nothing);
    expect(await cluster.processIds()).toEqual(processIds);
  });

  test('adopt status has the failovers and the false alarm', async () => {
    expect((await bravo.exec(['holdfast', 'status'])).stdout).toContain('holdfast adopt status');
    const { output } = await adoption.next('adopt status');
    expect(output).toMatch(/ran on bravo .* after it stopped on alpha/);
    expect(output).toMatch(/was silent for .*\n.* lost after/);
    expect(output).toMatch(/holdfast set detect\.min=/);
  });

  test('finish refuses a configuration that has changed, until it is imported again', async () => {
    await alpha.execOrThrow(['sh', '-c', 'echo "# a change" >> /etc/keepalived/checks/nginx.conf']);
    const { exitCode, stdout } = await cluster.holdfast('adopt', 'finish', '--yes');
    expect([exitCode, stdout]).toEqual([
      111,
      expect.stringContaining('fix: holdfast adopt keepalived'),
    ]);
    await adoption.type('adopt', 'keepalived');
    files = await readFiles();
  });

  test('finish shows its plan, and takes over without an interruption', async () => {
    const { output } = await adoption.next('adopt finish --dry-run');
    expect(output).toMatch(/Taken over as it runs:\n(?: .*\n)* {2}VI_1\S* on alpha/);
    expect(output).not.toMatch(/^ {2}stop /m);
    expect(output).toContain('Unprotected: ');
    expect(await adoption.traces()).toEqual(nothing);
    const before = await notified();
    await expectUnnoticed(await adoption.next('adopt finish --yes'));
    expect(await adoption.acting()).toEqual(['holdfast']);
    expect((await notified()).alpha).toBe(before.alpha);
    expect((await adoption.traces()).alpha).toMatch(/10\.77\.0\.100.*valid_lft \dsec/);
    await alpha.execOrThrow(['systemctl', 'start', 'keepalived']);
    expect(await adoption.acting()).toEqual(['holdfast']);
  });

  test('undo gives back without an interruption', async () => {
    await expectUnnoticed(await adoption.next('adopt undo --yes'));
    expect(await adoption.acting()).toEqual(['keepalived']);
    const routes = await cluster.onAll('ip route show 192.0.2.0/24');
    expect(routes).toEqual({ alpha: expect.stringMatching(/^.* proto keepalived$/), bravo: '' });
    expect(await adoption.traces()).toEqual(nothing);
    expect(await readFiles()).toEqual(files);
  });

  test('if the only voter stays off after an interrupted finish, undo lets keepalived continue', async () => {
    expect(await adoption.interrupted('finish', 'taking over', alpha)).toContain('stays suspended');
    expect((await cluster.holdfast('adopt', 'undo', '--yes')).exitCode).toBe(112);
    await cluster.answering(alpha);
    await alpha.powerOn();
    await until('alpha has a quorum', async () => (await adoption.status(alpha)).raft.quorate);
    await adoption.type('adopt', 'undo', '--yes');
    await adoption.allJoined();
    expect(await adoption.acting()).toEqual(['keepalived']);
    await untilStatusShows(alpha);
  });

  const faults = ['alpha', 'bravo'].flatMap((name) =>
    steps.finish.flatMap((step, index) => [
      ['finish', step, name, 'holdfast'],
      ['undo', steps.undo[index] ?? '', name, 'keepalived'],
    ]),
  );
  test.each(faults)('%s, %s: %s loses its power', async (verb, step, name, manager) => {
    const host = cluster.lab.host(name);
    const output = await adoption.interrupted(verb, step, host);
    console.error(output.slice(output.indexOf(`\n${step}`)));
    expect((await adoption.acting()).length).toBeLessThanOrEqual(1);
    // Without a quorum the command cannot know what the lost voter has decided.
    if (/stays suspended|Perhaps no manager acts/.test(output)) expect(name).toBe('alpha');
    else await cluster.answering(host);
    await host.powerOn();
    await adoption.repeated(verb);
    expect(await adoption.acting()).toEqual([manager]);
    await untilStatusShows(alpha);
    const owners = await cluster.onAll('ip -o address show to 10.77.0.100');
    expect(owners.bravo).toBe('');
  });

  test('the watching cluster is removed without an interruption', async () => {
    processIds = await cluster.processIds();
    await expectUnnoticed(await adoption.next('cluster destroy'));
    expect(adoption.left).toEqual([]);
    expect(await readFiles()).toEqual(files);
  });
});
