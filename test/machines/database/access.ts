/* Who can log in to a server, and what the network shows of it. */
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { reload } from './administrator.ts';
import { login } from './answers.ts';
import { configDirectory, shell, sql, waitFor } from './servers.ts';

/** Whether a client outside the cluster is admitted with the usual password. Throws for any other failure than a refusal. */
export async function logsIn(lab: Lab, host: string, words: string): Promise<boolean> {
  const place = `host=${host} dbname=postgres password=${login.password} connect_timeout=10 ${words}`;
  const { exitCode, stderr } = await lab.execOutside(['psql', '-Xw', '-d', place, '-c', 'select']);
  if (exitCode !== 0 && !stderr.includes('pg_hba.conf')) throw new Error(stderr);
  return exitCode === 0;
}

/** The line comes after `include_dir`, and the files that the package has named are gone. */
export async function turnTlsOff(host: Host): Promise<void> {
  await shell(
    host,
    `echo 'ssl = off' >>${configDirectory}/postgresql.conf; rm /etc/ssl/private/ssl-cert-snakeoil.key`,
  );
  await reload(host);
}

export async function encryptedSenders(primary: Host): Promise<number> {
  const query = `select count(*) from pg_stat_replication join pg_stat_ssl using (pid) where ssl and state = 'streaming'`;
  return Number(await sql(primary, query));
}

/** Notes each of its arguments that a packet on a link of the host contains. */
const captureScript = `socket(my $in, 17, 3, 0x300) or die $!; setsockopt($in, 1, 33, 1 << 26); $| = 1; print "ready\\n";
while (defined(my $from = recv($in, my $packet, 1 << 17, 0))) {
  next if unpack('x4 i', $from) == 1;
  for (@ARGV) { print "$_\\n" if index($packet, $_) >= 0 && !$seen{$_}++ }
}`;

/** Those of the texts that have crossed the network of these hosts during the work. The work must send the last one. */
export async function seenOnNetwork(
  hosts: readonly Host[],
  texts: readonly string[],
  work: () => Promise<void>,
): Promise<readonly string[]> {
  const notes = async (): Promise<string[]> =>
    (await Promise.all(hosts.map((host) => shell(host, 'cat /srv/seen')))).join('\n').split('\n');
  for (const host of hosts) {
    await host.writeFile('/srv/capture.pl', captureScript);
    await shell(
      host,
      `systemd-run -q --collect --unit capture -p StandardOutput=truncate:/srv/seen perl /srv/capture.pl ${texts.join(' ')}`,
    );
  }
  await waitFor(
    'all hosts capture',
    async () => (await notes()).filter((it) => it === 'ready').length === hosts.length,
  );
  await work();
  await waitFor('the last text is captured', async () =>
    (await notes()).includes(texts.at(-1) ?? ''),
  );
  for (const host of hosts) await shell(host, 'systemctl stop capture');
  const seen = await notes();
  return texts.filter((it) => seen.includes(it));
}
