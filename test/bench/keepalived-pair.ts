import { floatingIp } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import type { Unit } from '../lab/unit.ts';
import { installWeb } from '../lab/web.ts';

const configurationFile = '/etc/keepalived/keepalived.conf';
const pollMs = 100;
const patienceMs = 30_000;

/**
 * keepalived.conf(5). The highest priorities below that of an owner of the address give the shortest time to a takeover,
 * and `nopreempt` leaves the address where it is when the other host returns.
 * Only version 3 of VRRP has intervals below a second.
 */
const configurationOf = (
  advertSeconds: string,
  priority: number,
  script: string | undefined,
): string => `global_defs {
    vrrp_version 3
}
${script === undefined ? '' : scriptOf(script)}vrrp_instance VI_1 {
    state BACKUP
    nopreempt
    interface net0
    virtual_router_id 51
    priority ${priority}
    advert_int ${advertSeconds}
    virtual_ipaddress {
        ${floatingIp}/24
    }
    ${script === undefined ? '' : 'track_script {\n        check\n    }'}
}
`;

const scriptOf = (script: string): string => `vrrp_script check {
    script "${script}"
    user root
    interval 2
    fall 2
    rise 2
}
`;

const keepalived: Unit = {
  name: 'keepalived',
  argv: ['keepalived', '--dont-fork', '--log-console', '-f', configurationFile],
};

/** Two hosts with a floating address by keepalived and a web server that always runs on both. */
export class KeepalivedPair {
  readonly lab: Lab;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  static async up(name: string, advertSeconds: string): Promise<KeepalivedPair> {
    const pair = new KeepalivedPair(await Lab.up({ name, hosts: 2, owned: true }));
    try {
      for (const host of pair.lab.hosts) {
        const web = await installWeb(host);
        host.enableUnits([web, keepalived]);
        await host.startUnit(web);
      }
      await pair.start(advertSeconds);
      return pair;
    } catch (error) {
      await pair.down();
      throw error;
    }
  }

  /** @param script a command line; a host on which it fails gives the address up */
  async start(advertSeconds: string, script?: string): Promise<void> {
    for (const [index, host] of this.lab.hosts.entries()) {
      await host.writeFile(configurationFile, configurationOf(advertSeconds, 254 - index, script));
      if (this.lab.hasMachines) await host.execOrThrow(['systemctl', 'restart', keepalived.name]);
      else await host.startUnit(keepalived);
    }
  }

  async down(): Promise<void> {
    await this.lab.down();
  }

  /** How often a host has taken the address so far. */
  async takeovers(): Promise<number> {
    const logs = await Promise.all(this.lab.hosts.map((host) => logOf(this.lab, host)));
    return logs.join('').split('Entering MASTER STATE').length - 1;
  }

  /** Waits until both are on and one of them has the address. */
  async untilSteady(): Promise<Host> {
    for (const host of this.lab.hosts) if (host.state === 'off') await host.powerOn();
    const endsAt = performance.now() + patienceMs;
    for (;;) {
      const states = await Promise.all(this.lab.hosts.map((host) => lastState(this.lab, host)));
      const active = this.lab.hosts[states.indexOf('MASTER')];
      if (active !== undefined && states.includes('BACKUP')) return active;
      if (performance.now() > endsAt) throw new Error(`keepalived: ${states.join(', ')}`);
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }
}

async function logOf(lab: Lab, host: Host): Promise<string> {
  return lab.hasMachines
    ? await host.execOrThrow(['journalctl', `--unit=${keepalived.name}`, '--output=cat'])
    : host.unitLog(keepalived.name);
}

/** By its own log, since its last start. */
async function lastState(lab: Lab, host: Host): Promise<string | undefined> {
  const log = await logOf(lab, host);
  const ofThisStart = log.slice(log.lastIndexOf('Starting Keepalived'));
  return [...ofThisStart.matchAll(/Entering (MASTER|BACKUP|FAULT) STATE/g)].at(-1)?.[1];
}
