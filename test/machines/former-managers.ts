import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  application,
  installScripts,
  makeDatabases,
  sql,
} from '../e2e/services/database-cluster.ts';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import type { DebianRelease } from '../lab/machine-image.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp, nameSite, until } from './machine-cluster.ts';

export const daemonsOf = { keepalived: '^keepalived', pacemaker: '^pacemaker|^corosync' } as const;

const managers = ['keepalived', 'pacemaker', 'pacemaker-cli-utils', 'corosync'];
/** Only keepalived runs on both: the example of PostgreSQL is for Debian 12. */
const usualRelease: DebianRelease =
  process.env.HOLDFAST_ADOPT_RELEASE === 'trixie' ? 'trixie' : 'bookworm';

/** The images lack the links of SysV init, without which `systemctl enable` fails. */
export const enable: readonly string[] = [
  'env',
  'SYSTEMCTL_SKIP_SYSV=1',
  'systemctl',
  'enable',
  '--now',
];

/** Machines on which Debian's keepalived or Pacemaker runs a site, and a workstation that reaches them by SSH. */
export class FormerCluster {
  readonly lab: Lab;
  /** The home directory on the workstation. */
  readonly home: string = mkdtempSync(join(tmpdir(), 'holdfast-adopt-'));

  constructor(lab: Lab) {
    this.lab = lab;
    const hosts = lab.hosts.map((host) => `Host ${host.name}\n  HostName ${host.address()}\n`);
    const all = `Host *
  IdentityFile ${sshKeyFile(lab.directory)}
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${join(this.home, 'known_hosts')}
  GlobalKnownHostsFile /dev/null
`;
    writeFileSync(join(this.home, 'ssh_config'), `${hosts.join('')}${all}`);
  }

  /** alpha and bravo, with nginx on both. alpha has the higher priority. */
  static keepalived(name: string): Promise<FormerCluster> {
    return FormerCluster.#up(name, ['alpha', 'bravo'], ({ hosts }) => startKeepalived(hosts));
  }

  /** Three nodes: an address with nginx, and PostgreSQL with a synchronous replica behind a second address. */
  static pacemaker(name: string): Promise<FormerCluster> {
    return FormerCluster.#up(name, ['alpha', 'bravo', 'charlie'], startPacemaker);
  }

  /** alpha and bravo, on which the caller starts a manager. */
  static pair(
    name: string,
    start: (lab: Lab) => Promise<void>,
    release?: DebianRelease,
  ): Promise<FormerCluster> {
    return FormerCluster.#up(name, ['alpha', 'bravo'], start, release);
  }

  static async #up(
    name: string,
    hosts: readonly string[],
    start: (lab: Lab) => Promise<void>,
    release: DebianRelease = usualRelease,
  ): Promise<FormerCluster> {
    const packages = release === 'bookworm' ? [...managers, 'postgresql'] : managers;
    const lab = await Lab.up({ name, hosts, machines: true, owned: true, packages, release });
    try {
      await Promise.all(lab.hosts.map(nameSite));
      await start(lab);
      const cluster = new FormerCluster(lab);
      await cluster.answering();
      return cluster;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  async down(): Promise<void> {
    await this.lab.down();
    rmSync(this.home, { recursive: true, force: true });
  }

  /** The flags by which the workstation reaches the machines. */
  get sshFlags(): readonly string[] {
    return ['--ssh-config', join(this.home, 'ssh_config'), '--accept-new-host-keys'];
  }

  get nodes(): string {
    return this.lab.hosts.map(({ name }) => `root@${name}`).join(',');
  }

  /** The command line of holdfast on the workstation. */
  commandLine(argv: readonly string[]): readonly string[] {
    const program = join(projectRoot, 'bin/holdfast');
    return ['env', `XDG_STATE_HOME=${this.home}`, program, ...argv];
  }

  holdfast(...argv: readonly string[]): Promise<CommandResult> {
    return this.lab.execOutside(this.commandLine(argv), { timeoutMs: 400_000 });
  }

  /** The host behind the floating address, as soon as there is one that is not `except`. */
  async answering(except?: Host, address: string = floatingIp): Promise<Host> {
    let name = '';
    await until('the site answers', async () => {
      const curl = ['curl', '-s', '-m', '1', `http://${address}/`];
      name = (await this.lab.execOutside(curl)).stdout.trim();
      return name !== '' && name !== except?.name;
    });
    return this.lab.host(name);
  }

  /** The output of a script on each host that is on. */
  async onAll(script: string): Promise<Readonly<Record<string, string>>> {
    const running = this.lab.hosts.filter(({ state }) => state === 'on');
    const answers = running.map(async (host) => {
      const { stdout } = await host.exec(['sh', '-c', script]);
      return [host.name, stdout.trim()] as const;
    });
    return Object.fromEntries(await Promise.all(answers));
  }

  /** The processes of nginx, and the main one of PostgreSQL. */
  processIds(): Promise<Readonly<Record<string, string>>> {
    return this.onAll('echo $(pgrep -x nginx) $(pgrep -f "bin/postgre[s] ")');
  }
}

/** Starts nginx and keepalived. The first host has the highest priority. */
export async function startKeepalived(hosts: readonly Host[]): Promise<void> {
  for (const [index, host] of hosts.entries()) {
    await host.writeFile('/etc/keepalived/keepalived.conf', keepalivedConfig(150 - 50 * index));
    await host.writeFile('/etc/keepalived/checks/nginx.conf', nginxCheck);
    await host.execOrThrow([...enable, 'nginx', 'keepalived']);
  }
}

/** The scripts note each change of state. */
function keepalivedConfig(priority: number): string {
  return `global_defs {
  script_user root
}
include checks/*.conf
vrrp_instance VI_1 {
  interface net0
  virtual_router_id 51
  priority ${priority}
  virtual_ipaddress {
    ${floatingIp}/24
  }
  track_script {
    nginx_runs
    wanted
  }
  virtual_routes {
    192.0.2.0/24 via 10.77.0.254
  }
  notify_master "/usr/bin/logger -t notified master"
  notify_backup "/usr/bin/logger -t notified backup"
  notify_stop "/usr/bin/logger -t notified stop"
}
`;
}

const nginxCheck = `vrrp_script nginx_runs {
  script "/usr/bin/pgrep -x nginx"
  interval 2
}
vrrp_script wanted {
  script "/usr/bin/test ! -e /run/unwanted"
  interval 2
}
`;

/** The configuration of corosync for all hosts, as pcs writes it. */
export function corosyncConfig(lab: Lab): string {
  const nodes = lab.hosts.map(
    (host, index) =>
      `  node {\n    name: ${host.name}\n    nodeid: ${index + 1}\n    ring0_addr: ${host.address()}\n  }\n`,
  );
  const pair = lab.hosts.length === 2 ? '  two_node: 1\n' : '';
  return `totem {\n  version: 2\n  cluster_name: shop\n}\nnodelist {\n${nodes.join('')}}
quorum {\n  provider: corosync_votequorum\n${pair}}\nlogging {\n  to_syslog: yes\n}\n`;
}

async function startPacemaker(lab: Lab): Promise<void> {
  for (const host of lab.hosts) {
    await host.writeFile('/etc/corosync/corosync.conf', corosyncConfig(lab));
    await host.execOrThrow([...enable, 'corosync', 'pacemaker']);
    await installScripts(host);
    // crm_attribute 2.1.5 reads `-p -v -INFINITY` as a node with the name FINITY, and pgsql never starts.
    const repair = 's/crm_attribute -p \\$@/crm_master -l reboot $@/';
    await host.execOrThrow(['sed', '-i', repair, '/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs']);
  }
  await makeDatabases(lab);
  const first = lab.host('alpha');
  await until('Pacemaker has a DC', async () => {
    return (await first.exec(['crmadmin', '--dc_lookup', '--timeout=2s'])).exitCode === 0;
  });
  await first.execOrThrow(['crm_attribute', '--name', 'stonith-enabled', '--update', 'false']);
  for (const [scope, xml] of Object.entries(cibSections())) {
    await first.execOrThrow(['cibadmin', '--replace', '--scope', scope, '--xml-text', xml]);
  }
  await replicating(first);
}

/** Waits until the database on a host has two replicas, of which one is synchronous. */
export async function replicating(primary: Host): Promise<void> {
  const states = "select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication";
  const holds = async (): Promise<boolean> => (await sql(primary, states)).trim() === 'async sync';
  await until('the primary has two replicas', holds, 400_000);
}

function cibSections(): Readonly<Record<string, string>> {
  const pairs = (tag: string, id: string, values: Readonly<Record<string, string>>): string => {
    const items = Object.entries(values).map(
      ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
    );
    return `<${tag} id="${id}">${items.join('')}</${tag}>`;
  };
  const address = (id: string, ip: string): string =>
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="IPaddr2">
      ${pairs('instance_attributes', `${id}-with`, { ip, cidr_netmask: '24' })}
      <operations><op id="${id}-monitor" name="monitor" interval="30s" timeout="60s"/></operations>
    </primitive>`;
  const slow = ['start', 'stop', 'promote', 'demote', 'notify'].map(
    (name) => `<op id="postgres-${name}" name="${name}" interval="0" timeout="120s"/>`,
  );
  const postgres = pairs('instance_attributes', 'postgres-with', {
    pgctl: '/usr/lib/postgresql/15/bin/pg_ctl',
    psql: '/usr/bin/psql',
    pgdata: '/var/lib/postgresql/shop',
    logfile: '/var/log/postgresql/shop.log',
    socketdir: '/var/run/postgresql',
    rep_mode: 'sync',
    node_list: 'alpha bravo charlie',
    master_ip: application.host,
    repuser: 'replicator',
    tmpdir: '/var/lib/postgresql/shop-cluster',
    xlog_check_count: '0',
  });
  return {
    resources: `<resources>
      <group id="site">
        ${pairs('meta_attributes', 'site-meta', { 'resource-stickiness': '100' })}
        ${address('ip', floatingIp)}
        <primitive id="web" class="systemd" type="nginx">
          <operations><op id="web-monitor" name="monitor" interval="30s" timeout="100s"/></operations>
        </primitive>
      </group>
      ${address('primary-address', application.host)}
      <clone id="database">
        ${pairs('meta_attributes', 'database-meta', { promotable: 'true', notify: 'true' })}
        <primitive id="postgres" class="ocf" provider="heartbeat" type="pgsql">
          ${postgres}
          <operations>
            ${slow.join('')}
            <op id="postgres-monitor" name="monitor" interval="15s" timeout="60s"/>
            <op id="postgres-primary" name="monitor" interval="8s" timeout="60s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
    </resources>`,
    constraints: `<constraints>
      <rsc_location id="site-at-first" rsc="site" node="charlie" score="10"/>
      <rsc_colocation id="with-primary" rsc="primary-address" with-rsc="database" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="after-promote" first="database" first-action="promote" then="primary-address" then-action="start" symmetrical="false"/>
      <rsc_order id="after-demote" first="database" first-action="demote" then="primary-address" then-action="stop" kind="Optional" symmetrical="false"/>
    </constraints>`,
  };
}
