import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
} from 'vitest';
import type { Host } from '../lab/host.ts';
import {
  floatingIp,
  holdfast,
  install,
  MachineCluster,
  TestPackages,
  until,
} from './machine-cluster.ts';

const log = '/run/lab/shared/writers';
/** Only SIGKILL ends it. */
const writer = `#!/bin/sh
trap '' TERM
read -r name </etc/hostname
while :; do echo "$name" >>${log}; sleep 0.1; done
`;
/** Its stop lasts as long as the file exists. */
const slowStop = "ExecStop=sh -c 'while [ -e /run/hold ]; do sleep 0.1; done'";
const units = {
  slow: `[Service]\nExecStart=/srv/writer\nKillSignal=SIGKILL\n${slowStop}\n`,
  storage: `[Unit]\nBefore=holdfast.service\n[Service]\nExecStart=sleep inf\n${slowStop}\n`,
};

const configWith = (more: string, members: string): string => `cluster: machines
options: { detect: { min: 2s } }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
${more}
groups: { site: { members: [${members}] } }
`;
const writers = `  slow: { agent: "systemd:slow" }
  writer: { agent: process, with: { command: /srv/writer }, stop: { timeout: 2s } }`;

describe.each(['bookworm', 'trixie'] as const)('a node on %s', (release) => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let owner: Host;
  let before: number;

  const shell = (script: string) => owner.execOrThrow(['sh', '-ec', script]);
  const heart = () => shell('systemctl show --value -p MainPID holdfast');
  const processOfWriter = () =>
    shell(
      'sort -n /sys/fs/cgroup/system.slice/holdfast.service/holdfast/e*/writer/*/cgroup.procs | head -1',
    );
  /** A guard leads a session, in which its children run too. */
  const guards = async () => {
    const all = '$(paste -sd, /sys/fs/cgroup/system.slice/holdfast-guard.scope/cgroup.procs)';
    return [...new Set((await shell(`ps -o sid= -p ${all}`)).trim().split(/\s+/))];
  };
  const turns = async () => (await shell(`uniq ${log}`)).trim().split('\n');
  const kinds = async () => (await cluster.events(before)).map(({ what }) => what.kind);

  /** The writers are the clock: each writes ten lines a second. */
  async function written(lines: number): Promise<void> {
    const count = async () => Number(await shell(`wc -l <${log}`));
    const goal = (await count()) + lines;
    await until('the writers continue', async () => (await count()) >= goal);
  }

  async function expectOneTakeover(): Promise<void> {
    await until('another node writes', async () => (await turns()).length > 1);
    await written(30);
    expect(await turns()).toHaveLength(2);
    expect(await shell('ip -o addr')).not.toContain(floatingIp);
  }

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-guard', deb, { release }, configWith('', 'ip, web'));
    for (const host of cluster.lab.hosts) {
      await host.writeFile('/srv/writer', writer);
      for (const [name, text] of Object.entries(units)) {
        await host.writeFile(`/etc/systemd/system/${name}.service`, text);
      }
      await host.execOrThrow(['sh', '-c', 'chmod +x /srv/writer; systemctl daemon-reload']);
    }
    await cluster.running.writeFile('/srv/all.yaml', configWith(writers, 'ip, web, slow, writer'));
    await holdfast(cluster.running, 'apply', '-f', '/srv/all.yaml', '--yes', '--wait');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });
  beforeEach(async () => {
    owner = await cluster.activeHost();
    await until('the node has joined', async () => {
      const { status } = JSON.parse(await holdfast(owner, 'status', '--json'));
      return status.facts.members.every(
        ({ presence }: { presence: string }) => presence === 'joined',
      );
    });
    before = await cluster.lastEvent();
    await shell(`: >${log}`);
    await written(2);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(await shell('journalctl -n 60 -o short-precise'));
  });

  test.each([
    'systemctl restart holdfast',
    'systemctl kill --kill-who=main -s KILL holdfast',
    'systemctl restart holdfast nginx',
    'touch /run/hold; systemctl restart --no-block holdfast slow',
  ])('stops nothing for: %s', async (command) => {
    const formerHeart = await heart();
    const process = await processOfWriter();
    await shell(command);
    await written(150); // Longer than any lease.
    expect(await heart()).not.toBe(formerHeart);
    await shell('rm -f /run/hold; systemctl start slow');
    await written(20);
    expect(await turns()).toEqual([owner.name]);
    expect(await processOfWriter()).toBe(process);
    expect((await kinds()).filter((kind) => /failed|ordered|lost/.test(kind))).toEqual([]);
    expect(await guards()).toHaveLength(1);
  });

  test('stops its resources if another job of systemd delays the next heart, which says so', async () => {
    await shell(
      'systemctl start storage; touch /run/hold; systemctl restart --no-block holdfast storage',
    );
    await expectOneTakeover();
    await shell('rm /run/hold; systemctl start holdfast');
    await until('the events have it', async () => (await kinds()).includes('lease-ended'));
    const journal = await shell('journalctl -u holdfast');
    expect(journal).toContain('guard: stopping all exclusive resources');
    expect(journal).toContain('the guard stopped the exclusive resources');
  });

  test('stops them if its program is gone and all processes of the unit are killed', async () => {
    await shell('mv /usr/lib/holdfast /usr/lib/gone; systemctl kill -s KILL holdfast || true');
    await expectOneTakeover();
    await shell('mv /usr/lib/gone /usr/lib/holdfast');
  });

  test('replaces a guard that was killed, which stops them when the unit is masked and killed', async () => {
    const [former] = await guards();
    await shell(`kill -KILL ${former}`);
    await until('there is another guard', async () => !(await guards()).includes(former));
    expect((await owner.exec(['holdfast', 'doctor'])).stdout).not.toContain('no guard');
    await shell(`systemctl mask holdfast; kill -KILL ${await heart()}`);
    await expectOneTakeover();
    await shell('systemctl unmask holdfast; systemctl start holdfast');
  });

  test('hands its units over in order at a shutdown', async () => {
    const going = owner;
    owner = cluster.lab.hosts.find((host) => host !== going) as Host;
    await going.exec(['systemctl', 'poweroff']);
    await until('it is off', async () => going.state !== 'on');
    await written(20);
    expect(await turns()).toHaveLength(2);
    expect((await kinds()).filter((kind) => /failed|lost/.test(kind))).toEqual([]);
  });
});

test('an upgrade brings the guard and the new order, and a downgrade stops nothing', async () => {
  const packages = new TestPackages();
  const former = await packages.former('f8e31fba');
  const { deb } = await packages.current();
  const cluster = await MachineCluster.up('test-guard', former, {}, configWith('', 'ip, web'));
  onTestFinished(() => cluster.down());
  const host = await cluster.activeHost();
  const before = await cluster.lastEvent();
  const show = (unit: string, name: string) =>
    host.execOrThrow(['systemctl', 'show', '--value', '-p', name, unit]);
  const guardIs = (state: string) =>
    until(
      `the guard is ${state}`,
      async () => (await show('holdfast-guard.scope', 'ActiveState')).trim() === state,
    );
  await install(host, deb);
  await guardIs('active');
  await until('the order is new', async () =>
    (await show('nginx', 'Before')).includes('before-holdfast.target'),
  );
  await host.execOrThrow(['systemctl', 'restart', 'holdfast', 'nginx']);
  const process = await show('nginx', 'MainPID');
  await host.copyIn(former, '/srv/former.deb');
  await host.execOrThrow(['dpkg', '-i', '/srv/former.deb']);
  await guardIs('inactive');
  await cluster.settled();
  expect(await show('nginx', 'MainPID')).toBe(process);
  expect(
    (await cluster.events(before)).filter(({ what }) => /failed|lost/.test(what.kind)),
  ).toEqual([]);
});
