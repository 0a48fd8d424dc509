import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { login, schema } from '../../machines/database/answers.ts';
import type { Roles } from '../../machines/database/database.ts';
import {
  bootLab,
  dataDirectory,
  endLab,
  programs,
  shell,
  sql,
  version,
  waitFor,
} from '../../machines/database/servers.ts';
import { Writer } from '../../machines/database/writer.ts';
import type { Manager } from './manager.ts';

/** Debian's Patroni with etcd. It has no floating address, so the writer tries all hosts. */
export async function withPatroni(work: (manager: Manager) => Promise<void>): Promise<void> {
  const lab = await bootLab({ packages: ['postgresql', 'patroni', 'etcd-server', 'python3-etcd'] });
  try {
    await Promise.all(lab.hosts.map((host) => start(lab, host)));
    await sql((await replicated(lab)).primary, schema);
    const writer = new Writer(
      lab,
      lab.hosts.map((host) => host.address()),
    );
    await work({
      writer,
      async whole() {
        const roles = await replicated(lab);
        await writer.check(roles.primary);
        return roles;
      },
      switchOver: ({ primary, replica }) =>
        shell(
          primary,
          `curl -fsS ${primary.address()}:8008/switchover -d '${JSON.stringify({ leader: primary.name, candidate: replica.name })}'`,
        ),
    }).finally(() => writer.stop());
  } finally {
    await endLab(lab);
  }
}

function replicated(lab: Lab): Promise<Roles> {
  return waitFor('Patroni has three copies', async () => {
    const { stdout } = await lab.execOutside([
      'curl',
      '-s',
      '-m',
      '5',
      '--noproxy',
      '*',
      `${lab.host('alpha').address()}:8008/cluster`,
    ]);
    const members: readonly { name: string; role: string }[] = JSON.parse(stdout).members;
    const having = (role: string): Host =>
      lab.host(members.find((it) => it.role === role)?.name ?? role);
    const primary = having('leader');
    const replica = having('sync_standby');
    const other = having('replica');
    const streaming =
      "select application_name, sync_state from pg_stat_replication where state = 'streaming' order by 2";
    return (
      (await sql(primary, streaming)) === `${other.name}|async\n${replica.name}|sync` && {
        primary,
        replica,
        other,
      }
    );
  });
}

async function start(lab: Lab, host: Host): Promise<void> {
  const ip = host.address();
  const etcd = {
    NAME: host.name,
    INITIAL_CLUSTER: lab.hosts.map((it) => `${it.name}=http://${it.address()}:2380`).join(','),
    INITIAL_ADVERTISE_PEER_URLS: `http://${ip}:2380`,
    LISTEN_PEER_URLS: `http://${ip}:2380`,
    ADVERTISE_CLIENT_URLS: `http://${ip}:2379`,
    LISTEN_CLIENT_URLS: `http://${ip}:2379`,
  };
  // The shortest `ttl` and `retry_timeout` that Patroni's manual allows.
  const times = { ttl: 20, loop_wait: 2, retry_timeout: 3 };
  const { password } = login;
  const patroni = {
    scope: 'bench',
    name: host.name,
    etcd3: { hosts: lab.hosts.map((it) => `${it.address()}:2379`) },
    restapi: { listen: `${ip}:8008`, connect_address: `${ip}:8008` },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: { ...times, synchronous_mode: true, postgresql: { use_pg_rewind: true } },
      initdb: ['data-checksums'],
    },
    postgresql: {
      listen: '*:5432',
      connect_address: `${ip}:5432`,
      data_dir: dataDirectory,
      bin_dir: programs,
      use_unix_socket: true,
      basebackup: { checkpoint: 'fast' },
      parameters: {
        unix_socket_directories: '/var/run/postgresql',
        ssl: 'on',
        ssl_cert_file: '/etc/ssl/certs/ssl-cert-snakeoil.pem',
        ssl_key_file: '/etc/ssl/private/ssl-cert-snakeoil.key',
      },
      pg_hba: ['local all all peer', 'host all,replication all samenet scram-sha-256'],
      authentication: {
        superuser: { username: 'postgres', password },
        replication: { username: 'replicator', password },
      },
    },
  };
  await host.writeFile(
    '/etc/default/etcd',
    Object.entries(etcd)
      .map(([key, value]) => `ETCD_${key}=${value}\n`)
      .join(''),
  );
  await host.writeFile('/etc/patroni/config.yml', JSON.stringify(patroni));
  await shell(
    host,
    `pg_dropcluster ${version} main; systemctl add-wants multi-user.target etcd patroni; systemctl start etcd; systemctl start patroni`,
  );
}
