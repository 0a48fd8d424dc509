/* What an administrator, a configuration tool and other programs do to a server. None of it is a command of holdfast. */
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import {
  configDirectory,
  dataDirectory,
  programs,
  shell,
  sql,
  version,
  waitFor,
} from './servers.ts';
import { startClient } from './writer.ts';

/** Files that work for a server alone, and know nothing of holdfast. */
export const templates = {
  'postgresql.conf': `data_directory = '${dataDirectory}'
hba_file = '${configDirectory}/pg_hba.conf'
ident_file = '${configDirectory}/pg_ident.conf'
external_pid_file = '/var/run/postgresql/${version}-main.pid'
cluster_name = '${version}/main'
listen_addresses = '*'
port = 5432
unix_socket_directories = '/var/run/postgresql'
max_connections = 100
shared_buffers = 128MB
ssl = on
ssl_cert_file = '/etc/ssl/certs/ssl-cert-snakeoil.pem'
ssl_key_file = '/etc/ssl/private/ssl-cert-snakeoil.key'
log_line_prefix = '%m [%p] %q%u@%d '
log_timezone = 'Etc/UTC'
timezone = 'Etc/UTC'
`,
  'pg_hba.conf': `local all all peer
local replication all peer
host all all 10.77.0.0/16 scram-sha-256
`,
  'pg_ident.conf': '# No maps.\n',
} as const;

export type Template = keyof typeof templates;

/** Replaces a file in one step, as Ansible does. */
export async function writeTemplate(host: Host, name: Template, more: string = ''): Promise<void> {
  const file = `${configDirectory}/${name}`;
  await host.writeFile(`${file}.template`, `${templates[name]}${more}`);
  await shell(host, `chown postgres: ${file}.template; mv ${file}.template ${file}`);
}

/** As a tool does that removes the files which it does not manage. */
export async function emptyConfD(host: Host): Promise<void> {
  await shell(host, `find ${configDirectory}/conf.d -name '*.conf' -delete`);
}

export async function reload(host: Host): Promise<void> {
  await shell(host, `systemctl reload postgresql@${version}-main`);
}

async function startTool(host: Host, unit: string, words: string): Promise<void> {
  await shell(
    host,
    `systemd-run -q --collect --unit ${unit} --uid postgres -p StandardOutput=null -p KillSignal=KILL ${programs}/${words}`,
  );
}

/** A base backup that takes half a minute or more. */
export async function startBackup(host: Host): Promise<void> {
  await startTool(host, 'backup', 'pg_basebackup -l nightly -D - -Ft -X fetch -c fast -r 1M');
}

/** A stalled consumer keeps its connection, but neither reads nor answers. */
export async function startConsumer(primary: Host, kind: 'working' | 'stalled'): Promise<void> {
  await sql(primary, "select pg_create_logical_replication_slot('feed', 'test_decoding')");
  await startTool(primary, 'consumer', 'pg_recvlogical -d postgres -S feed --start -n -f -');
  const streams =
    "select count(*) from pg_stat_replication where application_name = 'pg_recvlogical' and state = 'streaming'";
  await waitFor('the consumer streams', async () => (await sql(primary, streams)) === '1');
  if (kind === 'stalled') await shell(primary, 'systemctl kill --signal=STOP consumer');
}

export async function stopTools(host: Host): Promise<void> {
  await host.exec(['systemctl', 'stop', 'backup', 'consumer']);
}

export async function dropConsumerSlot(host: Host): Promise<void> {
  const drop =
    "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'feed'";
  await waitFor('the slot of the consumer is dropped', () => sql(host, drop));
}

/** Clients take all connections that are not reserved for superusers. Returns what ends them. */
export async function fillConnections(lab: Lab, hosts: readonly Host[]): Promise<() => void> {
  const client = startClient(lab, ['fill', ...hosts.map((host) => host.address())]);
  const release = (): void => void client.stdin?.end();
  const isFull = `select count(*) >= current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()`;
  try {
    for (const host of hosts)
      await waitFor(`${host.name} is full`, async () => (await sql(host, isFull)) === 't');
  } catch (error) {
    release();
    throw error;
  }
  return release;
}
