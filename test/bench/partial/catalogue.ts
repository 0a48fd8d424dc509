import { floatingIp } from '../../e2e/cluster.ts';
import type { Host } from '../../lab/host.ts';
import { freezeLoopDisk } from '../../lab/loop-disk.ts';
import { logDirectory, pageDirectory, reloadSite, type SiteChange } from './web-site.ts';

/** What clients ask: nginx as a unit of systemd, by one of two protocols, or a container with a published port. */
export type Service = 'http' | 'https' | 'container';

export type Undo = () => Promise<unknown> | undefined;
export type Make = (host: Host) => Promise<Undo>;

/** The host of the floating address lives, and clients get nothing. */
export interface PartialFault {
  readonly name: string;
  readonly service: Service;
  readonly make: Make;
  /** Where the target for an answer is shorter than that of the catalogue. */
  readonly answerMostMs?: number;
}

/** A restart may have undone the fault already, so the second script may fail. */
export const byShell =
  (make: string, undo: string): Make =>
  async (host) => {
    await host.execOrThrow(['bash', '-ec', make]);
    return () => host.exec(['bash', '-c', undo]);
  };

export const byRule = (hook: string, rule: string, type: string = 'filter'): Make =>
  byShell(
    `echo 'table ip fault { chain rules { type ${type} hook ${hook} priority 0; ${rule}; }; }' | nft -f -`,
    'nft delete table ip fault',
  );

export const byReload =
  (change: SiteChange): Make =>
  async (host) => {
    await reloadSite(host, change);
    return () => reloadSite(host);
  };

const workers = "-f '^nginx: worker'";

/** Opens connections to the host's own port 80, and keeps them until the unit is stopped. */
function hold(count: number, request: string): string {
  const program = `import os, resource, socket, time
resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
held = [socket.socket() for _ in range(${count})]
for one in held:
    one.setblocking(False)
    one.connect_ex(("127.0.0.1", 80))
    try: one.send(b"${request}")
    except OSError: pass
time.sleep(600)`;
  return `systemd-run --quiet --collect --unit=holder python3 -c '${program}'`;
}

const ofWeb: Readonly<Record<string, Make>> = {
  'stopped workers': byShell(`pkill -STOP ${workers}`, 'pkill -CONT -x nginx'),
  'frozen control group': byShell('systemctl freeze nginx', 'systemctl thaw nginx'),
  'full accept queue': byShell(
    `pkill -STOP ${workers}; ${hold(600, '')}`,
    'systemctl stop holder; pkill -CONT -x nginx',
  ),
  'no file descriptors': byShell(
    `for pid in $(pgrep ${workers}); do runuser -u www-data -- prlimit --pid $pid --nofile=1:; done`,
    'systemctl reload nginx',
  ),
  'all connections taken by slow clients': byShell(
    hold(3000, 'GET / HTTP/1.1\\r\\n'),
    'systemctl stop holder',
  ),
  'frozen file system': async (host) => {
    const thaw = await freezeLoopDisk(host, logDirectory);
    return () => void thaw();
  },
  'rejected port': byRule('input', 'iifname != lo tcp dport 80 reject with tcp reset'),
  'dropped answers': byRule('output', 'oifname != lo tcp sport 80 drop'),
  'large packets lost': byRule('output', 'oifname != lo tcp sport 80 meta length > 1200 drop'),
  'forgotten rule of NAT': byRule('prerouting', 'tcp dport 80 redirect to :8080', 'nat'),
  'wrong route': byShell(
    `ip route add default via 10.77.1.250 table 100; ip rule add from ${floatingIp} table 100`,
    'ip rule delete table 100; ip route flush table 100',
  ),
  'status 500': byReload({ location: 'return 500;' }),
  'closed without an answer': byReload({ location: 'return 444;' }),
  'another port after a reload': byReload({ port: 8080 }),
  'pages that cannot be read': byShell(`chmod 700 ${pageDirectory}`, `chmod 755 ${pageDirectory}`),
};

export const catalogue: readonly PartialFault[] = [
  {
    name: 'stopped process',
    service: 'http',
    make: byShell('pkill -STOP -x nginx', 'pkill -CONT -x nginx'),
    answerMostMs: 2000,
  },
  {
    name: 'dropped port',
    service: 'http',
    make: byRule('input', 'iifname != lo tcp dport 80 drop'),
    answerMostMs: 2000,
  },
  ...Object.entries(ofWeb).map(([name, make]) => ({ name, make, service: 'http' as const })),
  { name: 'expired certificate', service: 'https', make: byReload({ certificate: 'expired' }) },
  {
    name: 'forwarding to a container switched off',
    service: 'container',
    make: byShell('sysctl -q net.ipv4.ip_forward=0', 'sysctl -q net.ipv4.ip_forward=1'),
  },
];
