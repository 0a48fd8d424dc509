import { describe, expect, it } from 'vitest';
import { floatingIp, holdfast } from '../cluster.ts';
import { exampleImage, installPodman } from '../services/podman.ts';
import { OutsideProgram, WaitingClients } from '../waiting-clients.ts';
import { HandoverCluster, siteConfig } from './handover-cluster.ts';
import { mixedLoad, serverCommand } from './move-clients.ts';

/** Connections that are open until the end of a test. */
const lasting = { ...mixedLoad, download: 0, lifeMs: 600_000, idle: 20 };

describe('a warm standby behind a stateful firewall', () => {
  const firewall = `table inet guard { chain input { type filter hook input priority 0; policy drop;
    iif lo accept; ct state invalid drop; ct state established,related accept;
    meta l4proto { icmp, ipv6-icmp } accept; udp dport 7400 accept; tcp dport { 80, 7400 } tcp flags syn accept
  }; }`;
  const site = new HandoverCluster(
    3,
    siteConfig('warm-standby: true, drain: 2min'),
    async (host) => {
      await host.execOrThrow(['nft', '-f', '-'], { input: firewall });
    },
  );

  it('keeps every connection through moves there, back, and around all nodes', async () => {
    const [first, second, third] = await site.hosts();
    const reports = await site.unharmed(lasting, async () => {
      for (const host of [second, first, second, third, first, third]) await site.move(host);
      expect(await holdfast(third, ['status'])).toMatch(
        new RegExp(`note: ${first.name} finishes \\d+ connections of ip, for at most`),
      );
    });
    for (const { hosts } of reports) expect(hosts).toHaveLength(3);
    await site.untilClean();
  });

  it('stops the server of a node on standby after its connections', async () => {
    const [first] = await site.hosts();
    await site.unharmed(mixedLoad, async () => {
      const { stderr } = await first.exec(['holdfast', 'node', 'standby', first.name, '--wait']);
      expect(stderr).toMatch(/finishes \d+ connections of ip/);
      expect((await first.exec(['pgrep', '-f', 'move-server'])).stdout).toBe('');
    });
    await holdfast(first, ['node', 'unstandby', first.name, '--wait']);
  });

  it('restarts all servers one after the other', async () => {
    const [first] = await site.hosts();
    await site.unharmed(mixedLoad, () => holdfast(first, ['resource', 'restart', 'web', '--wait']));
  });

  it('survives a reload of the firewalls in a drain', async () => {
    const [first, second] = await site.hosts();
    await site.unharmed(lasting, async () => {
      await site.move(second);
      for (const host of [first, second])
        await host.execOrThrow(['nft', '-f', '-'], { input: `flush ruleset\n${firewall}` });
      const asked = await site.cluster.lab.execOutside([
        'arping',
        '-bc2',
        '-I',
        'net0',
        floatingIp,
      ]);
      expect(new Set(asked.stdout.match(/\[[\dA-F:]+\]/g)).size).toBe(1);
    });
  });

  it('resets the rest at the limit, and says so', async () => {
    await site.cluster.configure(siteConfig('warm-standby: true, drain: 2s'));
    const [first, second] = await site.hosts();
    const clients = await WaitingClients.open(site.cluster.lab, floatingIp, 3);
    await site.move(second);
    expect((await clients.woken()).reset).toBe(3);
    await site.untilClean();
    expect(await holdfast(second, ['events'])).toContain(
      `ip: 3 connections to ${first.name} did not end in time`,
    );
  });
});

describe('a pair with a virtual MAC', () => {
  const site = new HandoverCluster(2, siteConfig(undefined, 'mac: virtual'));

  it('keeps every connection through a move and the move back', async () => {
    const [first, second] = await site.hosts();
    await site.unharmed(lasting, async () => {
      for (const host of [second, first, second]) await site.move(host);
    });
    await site.untilClean();
  });
});

describe('a pair with bridges', () => {
  const site = new HandoverCluster(2, siteConfig(), async (host) => {
    const script = `set -e; own=$(ip -br address show net0 scope global | cut -d' ' -f2- | sed s/UP//)
      ip link add br0 up type bridge; ip address flush dev net0; ip link set net0 master br0
      for it in $own; do ip address add $it dev br0 $(case $it in *:*) echo nodad; esac); done`;
    await host.execOrThrow(['sh', '-c', script]);
  });

  it('keeps every connection when a node shuts down', async () => {
    const [first] = await site.hosts();
    await site.unharmed(mixedLoad, () => holdfast(first, ['leave', '--wait']));
    await site.untilClean();
  });
});

describe('a farm', () => {
  const config = `cluster: lab
resources:
  back-end: { agent: process, with: { command: ${JSON.stringify(serverCommand(8080))}, ready: "8080" } }
rules: [{ only: { resource: back-end, nodes: [gamma] } }]
farms:
  shop: { on: [alpha, beta], listen: ["${floatingIp}/24:80"], to: ["10.77.0.3:8080"], drain: 1s }
`;
  const site = new HandoverCluster(3, config);
  const client = `exec 3<>/dev/tcp/${floatingIp}/80
    printf 'POST /upload HTTP/1.1\\r\\nHost: shop\\r\\nContent-Length: 1\\r\\n\\r\\n' >&3
    echo sent; read -r; printf x >&3; head -n 1 <&3`;

  it('finishes a request that has outlasted the drain', async () => {
    const { cluster } = site;
    const answer = async () => (await cluster.lab.execOutside(['curl', '-s', floatingIp])).stdout;
    await expect.poll(answer).toMatch(/^[a-z]+\n$/);
    await cluster.untilCalm();
    const former = await cluster.activeHost(`shop-${floatingIp}`);
    const upload = new OutsideProgram(cluster.lab, ['bash', '-c', client]);
    await upload.untilLine(/^sent$/);
    await holdfast(former, ['node', 'standby', former.name]);
    await former.execOrThrow([
      'sh',
      '-c',
      'while ss -Hltn sport :80 | grep -q .; do sleep 0.05; done',
    ]);
    upload.type('\n');
    expect((await upload.untilLine(/^HTTP.*/))[0]).toBe('HTTP/1.1 200 OK');
  });
});

describe('a warm standby in containers with a published port', () => {
  const config = `cluster: lab
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web:
    agent: container
    with: { image: "${exampleImage}", ports: "80:80", volumes: "/var/www/site:/usr/share/nginx/html:ro" }
groups:
  site: { members: [ip, web], warm-standby: true, drain: 2min }
`;
  const site = new HandoverCluster(2, config, (host) => installPodman(host, true));
  const client = `exec 3<>/dev/tcp/${floatingIp}/80; printf 'GET / HTTP/1.0\\r\\n' >&3
    echo sent; read -r; printf '\\r\\n' >&3; echo "answer: $(tail -n 1 <&3)"`;

  it('finishes a request on the former owner', async () => {
    const [first, second] = await site.hosts();
    const request = new OutsideProgram(site.cluster.lab, ['bash', '-c', client]);
    await request.untilLine(/^sent$/);
    await site.move(second);
    await expect.poll(() => holdfast(second, ['status'])).toContain('finishes 1 connection of ip');
    const { stdout } = await site.cluster.lab.execOutside(['curl', '-s', floatingIp]);
    expect(stdout.trim()).toBe(second.name);
    request.type('\n');
    expect((await request.untilLine(/^answer: (.*)/))[1]).toBe(first.name);
    await site.untilClean();
  });
});
