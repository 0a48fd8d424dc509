import { describe, expect, test } from 'vitest';
import { AdoptedPair } from './adopted-pair.ts';
import { startKeepalivedPair, startPacemakerPair } from './former-pairs.ts';
import { floatingIp, until } from './machine-cluster.ts';

const nothing = { alpha: '', bravo: '' };
const units = '/etc/systemd/system';

function keepalivedPair(): AdoptedPair {
  const start = (lab: Parameters<typeof startKeepalivedPair>[0]) =>
    startKeepalivedPair(lab, [floatingIp]);
  return new AdoptedPair({ name: 'adopt-back', manager: 'keepalived', start });
}

describe('adopt finish', () => {
  const pair = keepalivedPair();
  const refusal = () => pair.run(111, 'adopt', 'finish', '--yes');

  test.each(['Requires', 'PartOf', 'BindsTo'])(
    'names a unit with %s=keepalived, and those behind it',
    async (tie) => {
      await pair.sh(
        'bravo',
        `mkdir -p ${units}/nginx.service.d; printf '[Unit]\\n${tie}=keepalived.service\\n' >${units}/nginx.service.d/tie.conf
      systemctl daemon-reload; systemd-run --unit 'be\\x2dhind' -p Requires=nginx.service sleep 600`,
      );
      const output = await refusal();
      expect(output).toContain('bravo: has nginx.service, which depends on keepalived.service');
      expect(output).toContain('bravo: has be\\x2dhind.service, which depends on nginx.service');
      await pair.sh(
        'bravo',
        `systemctl stop 'be\\x2dhind'; rm ${units}/nginx.service.d/tie.conf; systemctl daemon-reload`,
      );
    },
  );

  test('refuses a node that would not come back after a boot', async () => {
    await pair.sh('alpha', 'systemctl disable holdfast');
    const rules = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0;
    ct state established,related accept
    include "/etc/more.nft"
    meta l4proto { tcp, udp } th dport 1024-30000 drop
  }
}\n`;
    await pair.host('bravo').writeFile('/etc/nftables.conf', rules);
    await pair.sh(
      'bravo',
      'touch /etc/more.nft; systemctl enable --now nftables; systemctl reload nftables',
    );
    const closed = await refusal();
    expect(closed).toContain(
      'alpha: does not start holdfast at a boot; fix: systemctl enable holdfast',
    );
    expect(closed).toContain('alpha: does not reach TCP port 7400 of bravo');
    await pair.sh('alpha', 'systemctl enable holdfast');
    await pair.sh('bravo', /with nftables: (.*), on bravo/.exec(closed)?.[1] ?? expect.fail());
    await pair.untilWhole();
    expect(await refusal()).toContain(
      'bravo: has no saved firewall rule for TCP and UDP port 7400',
    );
    await pair.sh('bravo', 'echo tcp dport 7400 accept >/etc/more.nft');
    expect(await refusal()).toContain('bravo: has no saved firewall rule for UDP port 7400');
    await pair.sh('bravo', 'echo udp dport 7400 accept >>/etc/more.nft');
    await pair.run(0, 'adopt', 'finish', '--dry-run');
    expect(await pair.parts.adoption.traces()).toEqual(nothing);
  });

  test('gives back by itself if a check fails without keepalived', async () => {
    const { adoption, cluster } = pair.parts;
    // No import can see what this program needs.
    await cluster.onAll(
      `printf '#!/bin/sh\\nexec pgrep -x "$(cat /srv/wanted)"\\n' >/usr/local/bin/peek; chmod 755 /usr/local/bin/peek
      echo keepalived >/srv/wanted; cp /etc/keepalived/keepalived.conf /srv
      sed -i 's,^    nginx_runs,&\\n    peek,; s,^vrrp_instance,vrrp_script peek {\\n  script /usr/local/bin/peek\\n  interval 2\\n  fall 3\\n}\\n&,' /etc/keepalived/keepalived.conf
      systemctl reload keepalived`,
    );
    await pair.adopt();
    await pair.untilWhole();
    await until('the checks have passed', async () => {
      return (await cluster.holdfast('adopt', 'finish', '--dry-run')).exitCode === 0;
    });
    const output = await pair.run(112, 'adopt', 'finish', '--yes');
    expect(output).toMatch(
      /VI_1-ip.* failed or stopped after the end of keepalived\nkeepalived has the services again/,
    );
    await pair.untilWhole();
    expect(await adoption.acting()).toEqual(['keepalived']);
    expect(await adoption.traces()).toEqual(nothing);
  });

  test('refuses to stop a service by its own rules', async () => {
    await pair.sh(
      'alpha',
      'holdfast resource ban VI_1-ip alpha && holdfast resource ban VI_1-ip bravo',
    );
    expect(await refusal()).toMatch(/runs VI_1-ip, which holdfast would stop/);
  });
});

describe('the way back', () => {
  const pair = keepalivedPair();
  const finish = async (): Promise<void> => {
    await pair.untilWhole();
    await pair.run(0, 'adopt', 'finish', '--yes');
  };

  test('undo examines a replaced node before it releases anything, and restores what started at a boot', async () => {
    const { adoption, cluster } = pair.parts;
    await finish();
    await cluster.onAll('systemctl disable nginx');
    await pair.sh(
      'bravo',
      `rm -r ${units}/keepalived.service.d; systemctl disable keepalived
      mv /etc/keepalived/keepalived.conf /srv; echo '# vrrp_instance' >/etc/keepalived/keepalived.conf`,
    );
    expect(await pair.run(111, 'adopt', 'undo', '--yes')).toContain(
      'bravo: has no vrrp_instance in /etc/keepalived/keepalived.conf',
    );
    expect(await adoption.acting()).toEqual(['holdfast']);
    await pair.sh('bravo', 'mv /srv/keepalived.conf /etc/keepalived');
    expect(await pair.run(0, 'adopt', 'undo', '--yes')).toContain(
      'alpha: systemctl enable nginx.service',
    );
    expect(await cluster.onAll('systemctl is-enabled nginx keepalived')).toEqual({
      alpha: 'enabled\nenabled',
      bravo: 'enabled\nenabled',
    });
  });

  test('undo works without the node that has no vote, and after an earlier release', async () => {
    const { adoption, cluster, power } = pair.parts;
    await finish();
    await cluster.onAll(
      `rm ${units}/keepalived.service.d/holdfast-boot-units; systemctl disable nginx`,
    );
    await power.switchOff('bravo');
    expect(await pair.run(112, 'adopt', 'undo', '--yes')).toContain('bravo is off');
    expect(await adoption.acting()).toEqual(['keepalived']);
    await power.switchOn('bravo');
    await adoption.allJoined();
    expect(await pair.owners()).toEqual(['alpha']);
    const advice =
      'still blocked on bravo, so that node takes nothing over\n    holdfast adopt undo';
    const isAdvised = async () =>
      (await pair.host('alpha').exec(['holdfast', 'status'])).stdout.includes(advice);
    await until('status names the block', isAdvised);
    await pair.run(0, 'adopt', 'undo', '--yes');
    await until('status no longer names it', async () => !(await isAdvised()));
    await pair.untilWhole();
    expect(await cluster.onAll('systemctl is-enabled nginx')).toEqual({
      alpha: 'enabled',
      bravo: 'enabled',
    });
  });

  test('without the only voter it needs its removal, and that node starts nothing when it returns', async () => {
    const { adoption, cluster, power } = pair.parts;
    await finish();
    await power.switchOff('alpha');
    await pair.untilServed(pair.host('alpha'));
    const refusal = await pair.run(111, 'adopt', 'undo', '--yes');
    await pair.sh('bravo', `${/on bravo: (holdfast .*)/.exec(refusal)?.[1]} --yes`);
    await pair.run(112, 'adopt', 'undo', '--yes');
    expect(await adoption.acting()).toEqual(['keepalived']);
    const observer = await cluster.lab.observe({ address: floatingIp });
    await observer.waitForAnswer({ from: 'bravo' });
    await power.switchOn('alpha');
    await until('alpha knows of its removal', async () => {
      const { stdout, stderr } = await pair.host('alpha').exec(['holdfast', 'status']);
      return `${stdout}${stderr}`.includes('removed');
    });
    const { overlaps, answers } = await observer.stop();
    expect([overlaps, Object.keys(answers)]).toEqual([[], ['bravo']]);
    await pair.run(0, 'adopt', 'undo', '--yes');
    await cluster.answering(pair.host('bravo'));
    await pair.untilServed();
    expect(await adoption.traces()).toEqual(nothing);
    expect(await pair.run(111, 'adopt', 'finish', '--yes')).toContain('alpha: was removed');
  });
});

describe('routers with fe80::1 on two networks', () => {
  /** keepalived sets the address of the second network some seconds later. */
  const instance = (net: number, priority: number): string =>
    `vrrp_instance LAN${net} {\ninterface net${net}\nvirtual_router_id 6${net}\npriority ${priority}\nadvert_int ${1 + 3 * net}\nvirtual_ipaddress {\nfe80::1/64\n}\n}\n`;
  const pair = new AdoptedPair({
    name: 'adopt-local',
    manager: 'keepalived',
    start: (lab) =>
      startKeepalivedPair(lab, [floatingIp], (place) =>
        [0, 1].map((net) => instance(net, 150 - 50 * place)),
      ),
  });
  const devices = () =>
    pair.parts.cluster.onAll(`ip -o address show to fe80::1 | cut -d' ' -f2 | xargs`);
  const onAlpha = { alpha: 'net0 net1', bravo: '' };

  test('finish keeps both, and undo ends when keepalived has both again', async () => {
    await expect.poll(devices, { timeout: 60_000 }).toEqual(onAlpha);
    await pair.run(0, 'adopt', 'finish', '--yes');
    expect(await devices()).toEqual(onAlpha);
    await pair.run(0, 'adopt', 'undo', '--yes');
    expect(await devices()).toEqual(onAlpha);
  });

  test('a removed node that never returns can be given up', async () => {
    const { cluster, power } = pair.parts;
    await power.switchOff('bravo');
    await until('bravo is missed', async () =>
      (await pair.parts.adoption.status()).peers.every(
        ({ heard, forMs }) => !heard && forMs > 10_000,
      ),
    );
    await pair.sh('alpha', 'holdfast node remove bravo --yes');
    const refusal = await pair.run(111, 'adopt', 'finish', '--yes');
    const words = /if it never returns: holdfast (.*)/.exec(refusal)?.[1] ?? expect.fail(refusal);
    await pair.run(0, ...words.split(' '), ...cluster.sshFlags);
    await pair.run(0, 'adopt', 'finish', '--dry-run');
  });
});

describe('a pair of Pacemaker', () => {
  const pair = new AdoptedPair({
    name: 'adopt-back',
    manager: 'pacemaker',
    start: (lab) => startPacemakerPair(lab, false),
  });

  test('finish does not take a Pacemaker that is stopped on one node as its measure', async () => {
    await pair.sh('bravo', 'systemctl stop pacemaker');
    await pair.untilServed(pair.host('bravo'));
    const output = await pair.run(111, 'adopt', 'finish', '--dry-run');
    expect(output).toContain('alpha: would become a single point of failure');
    await pair.sh('bravo', /does not run Pacemaker.*fix: (.*)/.exec(output)?.[1] ?? expect.fail());
    await pair.untilWhole();
  });

  test('a service that needs Pacemaker is not given back if that would move another one', async () => {
    const { adoption, cluster } = pair.parts;
    const owner = (await cluster.answering()).name;
    const unit = `[Service]\nExecStart=/bin/sh -c 'while pidof -q corosync; do sleep 1; done; exit 1'\n`;
    for (const host of cluster.lab.hosts) await host.writeFile(`${units}/needy.service`, unit);
    await pair.sh(
      'alpha',
      `cibadmin --create --scope resources --xml-text '<primitive id="needy" class="systemd" type="needy"/>'
      crm_resource --wait`,
    );
    await pair.sh(
      'alpha',
      `cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="ip" node="${owner}" score="1000"/>'`,
    );
    await pair.adopt();
    await pair.sh('alpha', `holdfast set detect.min=3s; holdfast resource ban ip ${owner}`);
    await pair.untilWhole();
    const output = await pair.run(112, 'adopt', 'finish', '--yes', '--accept-outage');
    expect(output).toMatch(/holdfast still acts, because Pacemaker would interrupt .*Move web/);
    expect(await adoption.acting()).toEqual(['holdfast']);
    await pair.untilServed(pair.host(owner));
    await pair.run(0, 'adopt', 'undo', '--yes');
    expect(await adoption.acting()).toEqual(['pacemaker']);
  });
});

describe('the removal of the package', () => {
  const pair = keepalivedPair();

  test('removes the block, and starts no second manager', async () => {
    const { cluster, power } = pair.parts;
    await pair.run(0, 'adopt', 'finish', '--yes');
    const purge = (name: string) => pair.sh(name, 'apt-get purge -y -q holdfast 2>&1');
    expect(await purge('bravo')).toContain('keepalived is no longer blocked');
    await power.switchOff('bravo');
    await power.switchOn('bravo');
    await pair.host('bravo').exec(['systemctl', 'is-system-running', '--wait']);
    const state = `systemctl is-active keepalived; ls ${units}/keepalived.service.d`;
    expect((await cluster.onAll(state)).bravo).toBe('inactive');
    expect(await pair.owners()).toEqual(['alpha']);
    const command = /runs on no node: (.*)/.exec(await purge('alpha'))?.[1] ?? expect.fail();
    await cluster.onAll(command);
    await pair.untilServed();
    expect(await cluster.onAll(state)).toEqual({ alpha: 'active', bravo: 'active' });
  });
});
