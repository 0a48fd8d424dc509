import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, MachineCluster } from './machine-cluster.ts';

const site = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
`;
const trio = `${site}  job: { agent: process, with: { command: "sleep 54321" } }
options: { loss-limit: 0 }
groups: { site: { members: [ip, web] } }
`;
const pair = `${site}nodes: { beta: { role: learner } }
groups: { site: { members: [ip, web], overlap: allowed, warm-standby: true } }
`;
const override = '/etc/systemd/system/nginx.service.d/override.conf';
const soon = { timeout: 60_000, interval: 500 };
/** The agent probes a service within about 3 s of its own start. */
const WATCHED_MS = 8000;

let cluster: MachineCluster;

/** All output in one line, after the exit code. */
async function type(host: Host, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await host.exec(['sh', '-c', line]);
  return `${exitCode}: ${stdout} ${stderr}`.replace(/\s+/g, ' ');
}

const status = (host: Host) => expect.poll(() => type(host, 'holdfast status'), soon);
const mainPid = (host: Host) => host.execOrThrow(['systemctl', 'show', '-P', 'MainPID', 'nginx']);
const beside = (host: Host) => cluster.lab.hosts.filter(({ name }) => name !== host.name);
const leaveAlone = (host: Host) => Promise.all(beside(host).map((it) => it.powerOff()));

async function ownerAndStandbys(): Promise<readonly [Host, Host, Host]> {
  const owner = await cluster.activeHost();
  return [owner, ...beside(owner)] as [Host, Host, Host];
}

/** Kills heart and agent, and keeps systemd from restarting them. */
async function killHoldfast(host: Host): Promise<void> {
  const folder = '/run/systemd/system/holdfast.service.d';
  await type(host, `mkdir -p ${folder}; printf '[Service]\\nRestart=no\\n' >${folder}/dead.conf`);
  await type(host, 'systemctl daemon-reload; systemctl kill --signal=KILL holdfast');
  await status(host).toMatch(/agent is not running.*holdfast run-here NAME/);
  await type(host, `rm ${folder}/dead.conf; systemctl daemon-reload`);
}

/** Returns the process id of nginx. */
async function runHere(host: Host, name = 'site'): Promise<string> {
  expect(await type(host, `holdfast run-here ${name} --yes`)).toMatch(/^0: .* started web /);
  expect((await cluster.active())?.name).toBe(host.name);
  return mainPid(host);
}

/** These nodes boot together, and the others after the take-over. */
async function expectTakeOver(host: Host, pid: string, first: readonly Host[]): Promise<void> {
  const { report } = await cluster.observed(async () => {
    await Promise.all(first.map((it) => it.powerOn()));
    await status(host).toMatch(/^0: (?!.*run-here)/);
    await Promise.all(beside(host).map((it) => it.state === 'on' || it.powerOn()));
    await cluster.settled();
  });
  expect(report.overlaps).toEqual([]);
  expect(await mainPid(host)).toBe(pid);
  expect(await type(host, 'ip -o address show dynamic')).toContain(floatingIp);
}

describe('run-here on one of three nodes', () => {
  beforeAll(async () => {
    cluster = await MachineCluster.up('here-trio', await currentPackage(), {}, trio);
    for (const host of cluster.lab.hosts) {
      await host.writeFile('/etc/systemd/system/other.service', '[Service]\nExecStart=sleep 1d\n');
      await type(
        host,
        `mkdir -p $(dirname ${override}); echo '[Unit]' >${override}; systemctl daemon-reload`,
      );
    }
    await holdfast(cluster.running, 'resource', 'create', 'other', 'systemd:other', '--wait');
  });
  afterAll(() => cluster?.down());

  test('refuses with a quorum, and beside another owner', async () => {
    const [owner, host] = await ownerAndStandbys();
    expect(await type(host, 'holdfast run-here nginx.service --yes')).toMatch(
      /^107: .*holdfast resource move web/,
    );
    await type(host, 'systemctl stop holdfast');
    const refusal = await type(host, 'holdfast run-here site --yes');
    expect(refusal).toMatch(/^107: .*another host .* has 10.77.0.100.*--typed/);
    expect(refusal).toContain(`holdfast answers on ${owner.name}`);
    expect(await type(host, 'holdfast run-here job --yes')).toMatch(/^107: .*kind process/);
  });

  test('works where holdfast is stopped, and the previous owner may return first', async () => {
    const [owner, host] = await ownerAndStandbys();
    await leaveAlone(host);
    expect(await type(host, 'holdfast run-here site')).toMatch(/^107: .*add --yes/);
    expect(await type(host, 'holdfast run-here site --dry-run')).toMatch(/^0: .*split brain/);
    const pid = await runHere(host);
    await status(host).toContain('run-here has started site');
    expect(await type(host, 'holdfast why web')).toContain(`web runs on ${host.name}, because`);
    await expectTakeOver(host, pid, [owner]);
    expect(await type(owner, 'systemctl show -P ExecMainPID nginx')).toBe('0: 0 ');
  });

  test('replaces a paused service, can be repeated and stopped, and frees nothing else', async () => {
    const [host, other] = await ownerAndStandbys();
    await leaveAlone(host);
    await status(host).toMatch(/has paused.*holdfast run-here NAME/);
    await runHere(host);
    await status(host).toContain(`site running ${host.name}`);
    expect(await type(host, 'systemctl start other')).toContain('Assertion failed');
    await type(host, 'systemctl stop nginx');
    await status(host).toContain('but web is not running');
    await status(host).toContain(' web stopped here ');
    await runHere(host);
    expect(await type(host, 'holdfast run-here site --stop')).toBe('0: stopped web stopped ip ');
    expect(await type(host, 'ip -o address')).not.toContain(floatingIp);
    expect(await type(host, 'systemctl start nginx')).toContain('Assertion failed');
    const pid = await runHere(host, 'nginx.service');
    expect(await type(host, 'holdfast run-here site --json')).toContain('"changed": false');
    await type(host, 'systemctl restart holdfast');
    await expectTakeOver(host, pid, [other]);
    expect(await type(host, `cat ${override}`)).toBe('0: [Unit] ');
  });

  test('fails for a unit that exits at once, and works after its repair', async () => {
    const [host, other] = await ownerAndStandbys();
    const typo = '/run/systemd/system/other.service.d/typo.conf';
    await leaveAlone(host);
    await status(host).toContain('has paused');
    await host.writeFile(typo, '[Service]\nExecStart=\nExecStart=sh -c "sleep 0.1; false"\n');
    expect(await type(host, 'systemctl daemon-reload; holdfast run-here other --yes')).toMatch(
      /^69: .*other.service has exited/,
    );
    await status(host).toContain(' other stopped here ');
    expect(
      await type(host, `rm ${typo}; systemctl daemon-reload; holdfast run-here other --yes`),
    ).toMatch(/^0: /);
    await expectTakeOver(host, await runHere(host), [other]);
  });

  test('works where holdfast was killed in a pause', async () => {
    const [host, ...others] = await ownerAndStandbys();
    await leaveAlone(host);
    await status(host).toContain('has paused');
    await killHoldfast(host);
    await expectTakeOver(host, await runHere(host), others);
  });

  test('works on a standby, and the previous owner may stay off', async () => {
    const [, host, other] = await ownerAndStandbys();
    await leaveAlone(host);
    await status(host).toContain('no quorum');
    await expectTakeOver(host, await runHere(host), [other]);
  });

  test('keeps its processes if a node was lost while it started the service', async () => {
    const [owner, host, other] = await ownerAndStandbys();
    await other.writeFile(
      '/run/systemd/system/other.service.d/slow.conf',
      '[Service]\nExecStartPre=sleep 80\n',
    );
    await holdfast(host, 'resource', 'move', 'other', owner.name, '--wait');
    await type(other, `systemctl daemon-reload; holdfast resource move other ${other.name}`);
    await status(host).toContain(`other starting ${other.name}`);
    await leaveAlone(host);
    await status(host).toContain('no quorum');
    await holdfast(host, 'run-here', 'other', '--yes');
    const pid = await type(host, 'systemctl show -P MainPID other');
    await owner.powerOn();
    await status(host).toMatch(/^0: (?!.*run-here)/);
    expect(await type(host, 'systemctl show -P MainPID other')).toBe(pid);
    await other.powerOn();
    await holdfast(host, 'resource', 'cleanup');
    await cluster.settled();
  });

  test('works after a lone boot, and both other nodes may return together', async () => {
    const [owner, host, other] = await ownerAndStandbys();
    await Promise.all(cluster.lab.hosts.map((it) => it.powerOff()));
    await host.powerOn();
    await status(host).toContain('no quorum');
    const pid = await runHere(host);
    expect(await type(host, 'systemctl start other; systemctl is-active other')).toMatch(/^3: /);
    await expectTakeOver(host, pid, [owner, other]);
    expect(await type(owner, 'systemctl show -P ExecMainPID nginx')).toBe('0: 0 ');
  });

  test('ends with the recovery of the quorum if the other nodes are gone for good', async () => {
    const [owner, host, other] = await ownerAndStandbys();
    await leaveAlone(host);
    await killHoldfast(host);
    const pid = await runHere(host);
    await status(host).toContain('run-here has started site');
    await holdfast(host, 'quorum', 'recover', '--lost', `${owner.name},${other.name}`, '--yes');
    await status(host).toMatch(/^0: (?!.*run-here).* site running /);
    expect(await mainPid(host)).toBe(pid);
  });
});

describe('run-here on one of a pair with a warm standby', () => {
  beforeAll(async () => {
    cluster = await MachineCluster.up('here-pair', await currentPackage(), { hosts: 2 }, pair);
  });
  afterAll(() => cluster?.down());

  const isAlone = /^(?!.*run-here).*continues alone.* site running /;

  test('hands the same processes to the node with the vote', async () => {
    const host = cluster.lab.host('alpha');
    await leaveAlone(host);
    await killHoldfast(host);
    await expect.poll(() => type(host, 'ip -o address'), soon).not.toContain(floatingIp);
    const pid = await runHere(host);
    await status(host).toMatch(isAlone);
    await expectTakeOver(host, pid, beside(host));
  });

  test('hands the service to the node without a vote, which restarts it once', async () => {
    const host = cluster.lab.host('beta');
    await type(host, 'systemctl stop holdfast');
    await leaveAlone(host);
    await runHere(host);
    await status(host).toMatch(isAlone);
    await expectTakeOver(host, await mainPid(host), beside(host));
  });

  test('keeps the service on a forgotten standby without a vote until the other node is back', async () => {
    const host = cluster.lab.host('beta');
    const other = cluster.lab.host('alpha');
    async function expectLastingRun(): Promise<void> {
      const pid = await runHere(host);
      await status(host).toMatch(
        /continues alone.*run-here has started|run-here has started.*continues alone/,
      );
      const { report } = await cluster.observed(() => pause(WATCHED_MS));
      expect(report.gaps.filter(({ durationMs }) => durationMs > 1000)).toEqual([]);
      expect(await mainPid(host)).toBe(pid);
      expect(await type(host, 'holdfast status')).toMatch(
        /^0: (?!.*no node can).* site running beta/,
      );
    }
    await holdfast(host, 'node', 'standby', 'beta', '--wait');
    await leaveAlone(host);
    await status(host).toContain('holdfast run-here site');
    await expectLastingRun();
    expect(await type(host, 'holdfast run-here site --stop')).toMatch(/^0: /);
    await status(host).toContain('holdfast run-here site');
    await expectLastingRun();
    await other.powerOn();
    await status(host).toMatch(/^0: (?!.*run-here).* site running alpha/);
    await expect.poll(() => type(host, 'systemctl is-active nginx'), soon).toMatch(/^3: /);
    expect(await type(host, 'ip -o address')).not.toContain(floatingIp);
    await holdfast(host, 'node', 'online', 'beta', '--wait');
    await cluster.settled();
  });
});
