import { floatingIp, type TestCluster } from '../../e2e/cluster.ts';
import { serverFile } from '../../e2e/handover/move-clients.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { nodePath } from '../../lab/project.ts';
import { machineCluster } from '../bench-cluster.ts';
import { KeepalivedPair } from '../keepalived-pair.ts';

export type SiteKind = 'pair' | 'farm' | 'exclusive';

const labName = (): string => `move${process.pid % 1_000_000}`;
const certificate = '/etc/ssl/site.pem';

export function urlOf(kind: SiteKind): string {
  return `${kind === 'farm' ? 'https' : 'http'}://${floatingIp}`;
}

/** The resource that a move names. */
export function addressOf(kind: SiteKind): string {
  return kind === 'farm' ? `shop-${floatingIp}` : 'ip';
}

function configOf(kind: SiteKind, hosts: readonly Host[]): string {
  if (kind === 'farm') {
    return `cluster: shop
farms:
  shop:
    on: [${hosts.map(({ name }) => name)}]
    listen: [${floatingIp}/24:443]
    tls: { certificate: ${certificate} }
    to: [${hosts.map((host) => `${host.address()}:8080`)}]
`;
  }
  return `cluster: shop
options: { loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [ip, web]${kind === 'pair' ? ', overlap: allowed, warm-standby: true' : ''} }
`;
}

/** Two booted machines with holdfast. `pair` is the first example of README. */
export async function holdfastSite(kind: SiteKind): Promise<TestCluster> {
  const system = kind === 'farm' ? ['haproxy'] : [];
  const first = `cluster: shop
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
`;
  const cluster = await machineCluster(
    labName(),
    2,
    `${first}groups: { site: { members: [ip, web] } }`,
    system,
  );
  try {
    await cluster.configure('cluster: shop');
    await cluster.untilCalm();
    await Promise.all(cluster.hosts.map(installApplication));
    await cluster.configure(configOf(kind, cluster.hosts));
    await cluster.untilCalm();
    return cluster;
  } catch (error) {
    await cluster.down();
    throw error;
  }
}

export async function keepalivedSite(): Promise<KeepalivedPair> {
  const kind = { machines: true, packages: ['keepalived'] };
  const pair = new KeepalivedPair(
    await Lab.up({ name: labName(), hosts: 2, owned: true, ...kind }),
  );
  try {
    for (const host of pair.lab.hosts) {
      await installApplication(host);
      await host.execOrThrow(['systemctl', 'start', 'nginx']);
    }
    await pair.start('1');
    return pair;
  } catch (error) {
    await pair.down();
    throw error;
  }
}

const unit = `[Unit]
Before=holdfast.service nginx.service
[Service]
ExecStart=/srv/node /srv/server.mts 8080
[Install]
WantedBy=multi-user.target
`;

const site = `server {
  listen 80 default_server backlog=4096;
  keepalive_timeout 1h;
  client_max_body_size 0;
  access_log off;
  location / {
    proxy_pass http://127.0.0.1:8080;
    proxy_http_version 1.1;
    proxy_request_buffering off;
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header Connection $http_connection;
  }
}
`;

/** The application runs on each host without a manager, behind Debian's nginx or the balancers. */
async function installApplication(host: Host): Promise<void> {
  await host.copyIn(nodePath, '/srv/node');
  await host.copyIn(serverFile, '/srv/server.mts');
  await host.writeFile('/etc/systemd/system/application.service', unit);
  await host.writeFile('/etc/nginx/sites-enabled/default', site);
  const script = `chmod +x /srv/node; systemctl enable --now application
    sed -i 's/worker_connections .*/worker_connections 12000;/; 1i worker_rlimit_nofile 13000;' /etc/nginx/nginx.conf
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site -keyout /srv/key -out ${certificate}
    cat /srv/key >>${certificate}
    systemctl disable --now haproxy || true`;
  await host.execOrThrow(['sh', '-ec', script]);
}
