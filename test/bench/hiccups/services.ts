import { join } from 'node:path';
import { makeTable } from '../../e2e/services/commit-writer.ts';
import * as database from '../../e2e/services/database-cluster.ts';
import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { floatingIp } from '../../machines/machine-cluster.ts';
import { hostImage, makeHostImage } from '../../machines/machine-podman.ts';
import type { Protocol } from './clients.ts';

/** A server of the cluster. Its twin is the same program on the next port, as the unit `twin-NAME` on every host. */
export interface Service {
  readonly name: string;
  readonly protocol: Protocol;
  /** Its floating address. */
  readonly address: string;
  readonly port: number;
  /** Time between two requests of its client. */
  readonly everyMs: number;
  /** Its unit, if systemd runs it. */
  readonly unit?: string;
  /** The target for its downtime after a power-off. */
  readonly powerOffMaxMs?: number;
  /** Installs it and its twin, and starts neither. */
  readonly install: (host: Host) => Promise<unknown>;
  readonly makeData?: (lab: Lab) => Promise<unknown>;
  /** The values that clients have written, one a line. */
  readonly entries?: (host: Host) => Promise<string>;
}

function writeUnit(host: Host, name: string, command: string, more = ''): Promise<void> {
  const text = `[Service]
ExecStart=${command}
ExecReload=kill -HUP $MAINPID
Restart=on-failure
${more}
[Install]
WantedBy=multi-user.target
`;
  return host.writeFile(`/etc/systemd/system/${name}.service`, text);
}

const program = '/usr/local/lib/application.py';

export function applicationCommand(port: number, startSeconds = 0): string {
  return `/usr/bin/python3 ${program} ${port} ${startSeconds}`;
}

function copyApplication(host: Host): Promise<void> {
  return host.copyIn(join(import.meta.dirname, 'application.py'), program);
}

/** @param number the last byte of its address */
export function application(name: string, number: number, startSeconds: number): Service {
  const port = 8000 + 2 * number;
  return {
    name,
    protocol: 'http',
    address: `10.77.0.${number}`,
    port,
    everyMs: 200,
    unit: name,
    ...(startSeconds > 0 && { powerOffMaxMs: (startSeconds + 6) * 1000 }),
    install: async (host) => {
      await copyApplication(host);
      await writeUnit(host, name, applicationCommand(port, startSeconds));
      await writeUnit(host, `twin-${name}`, applicationCommand(port + 1, startSeconds));
    },
  };
}

export const container: Service = {
  name: 'container',
  protocol: 'http',
  address: '10.77.0.110',
  port: 8080,
  everyMs: 200,
  install: async (host) => {
    await copyApplication(host);
    await makeHostImage(host);
    const run = 'podman run --rm --cgroups=split --network=host --volume=/usr:/usr:ro';
    const command = `${run} ${hostImage} ${applicationCommand(8081)}`;
    await writeUnit(host, 'twin-container', command, 'Delegate=yes');
  },
};

const site = (port: number): string => `server {
  listen ${port}; access_log off; client_header_timeout 10m;
  location / { if (-f /run/no-back-end) { return 502; } return 200; }
}`;

export const nginx: Service = {
  name: 'nginx',
  protocol: 'http',
  address: floatingIp,
  port: 80,
  everyMs: 20,
  unit: 'nginx',
  powerOffMaxMs: 500,
  install: async (host) => {
    const twin = `daemon off; pid /run/twin.pid; events {} http { include conf.d/*.conf; ${site(81)} }`;
    await host.writeFile('/etc/nginx/sites-enabled/default', site(80));
    await host.writeFile('/etc/nginx/twin.conf', twin);
    // Like Debian's unit, a stop waits up to 5 s for open requests.
    const stop = 'KillSignal=QUIT\nKillMode=mixed\nTimeoutStopSec=5';
    await writeUnit(host, 'twin-nginx', 'nginx -c /etc/nginx/twin.conf', stop);
  },
};

/** A million keys, so that a stop cannot save them in a moment. */
const fillRedis = `systemctl start redis-server
redis-cli eval "for i = 1, 1e6 do redis.call('set', 'key:' .. i, 'value:' .. i) end" 0
systemctl stop redis-server
cp /var/lib/redis/dump.rdb /srv`;

export const redis: Service = {
  name: 'redis',
  protocol: 'redis',
  address: '10.77.0.111',
  port: 6379,
  everyMs: 100,
  unit: 'redis-server',
  install: async (host) => {
    await script(host, "printf 'bind *\\nprotected-mode no\\n' >>/etc/redis/redis.conf");
    await writeUnit(host, 'twin-redis', 'redis-server --port 6380 --protected-mode no --dir /srv');
  },
  makeData: (lab) => script(lab.host('alpha'), fillRedis),
  entries: (host) => script(host, 'redis-cli smembers entries'),
};

const programs = '/usr/lib/postgresql/15/bin';
const twinData = '/var/lib/postgresql/twin';
const makeTwinData = `runuser -u postgres -- ${programs}/initdb --no-sync ${twinData}
echo '${makeTable}' | runuser -u postgres -- ${programs}/postgres --single -D ${twinData} postgres
sed -i '1i host all all 10.77.0.254/32 trust' /var/lib/postgresql/*/pg_hba.conf`;

export const postgresql: Service = {
  name: 'postgresql',
  protocol: 'postgresql',
  address: database.application.host,
  port: 5432,
  everyMs: 200,
  powerOffMaxMs: 10_000,
  install: async (host) => {
    await database.installScripts(host);
    const command = `${programs}/postgres -D ${twinData} -h * -p 5433`;
    // After a power-off another process may have the number in that file.
    const more = `User=postgres\nExecStartPre=rm -f ${twinData}/postmaster.pid`;
    await writeUnit(host, 'twin-postgresql', command, more);
  },
  makeData: async (lab) => {
    await database.makeDatabases(lab);
    await Promise.all(lab.hosts.map((host) => script(host, makeTwinData)));
  },
  entries: (host) => database.sql(host, 'select writer from entries'),
};
