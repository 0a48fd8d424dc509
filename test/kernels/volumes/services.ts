/* The services that keep their data in a volume. */

import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';

export const recordsDirectory = '/srv/records';

/** Confirms each number after it has appended it to one file and has overwritten another, whose fsync needs no journal. */
const server = `use IO::Socket::INET; use IO::Select; use Sys::Hostname;
$SIG{PIPE} = 'IGNORE';
open my $log, '>>', '${recordsDirectory}/log' or die $!;
open my $last, '+<', '${recordsDirectory}/last' or die $!;
my $listener = IO::Socket::INET->new(LocalPort => 9099, Listen => 9, ReuseAddr => 1) or die $!;
my $sockets = IO::Select->new($listener);
while (1) { for my $socket ($sockets->can_read) {
  if ($socket == $listener) { $sockets->add($listener->accept); next }
  my $line = '';
  if (!sysread $socket, $line, 99) { $sockets->remove($socket); close $socket; next }
  syswrite($log, $line) && $log->sync && sysseek($last, 0, 0) && syswrite($last, sprintf '%9d', $line) && $last->sync or die $!;
  syswrite $socket, hostname() . " $$\\n";
} }
`;

export async function installRecords(host: Host): Promise<void> {
  await host.writeFile('/usr/local/bin/records.pl', server);
  await host.writeFile(
    '/etc/systemd/system/records.service',
    '[Service]\nExecStart=/usr/bin/perl /usr/local/bin/records.pl\n',
  );
  await script(
    host,
    `mkdir -p ${recordsDirectory}; echo 0 >${recordsDirectory}/last; systemctl daemon-reload`,
  );
}

/** The numbers in the file. Throws if the other file is behind `newest`. */
export async function storedRecords(host: Host, newest: number): Promise<ReadonlySet<number>> {
  const [last, ...ids] = (await script(host, `cd ${recordsDirectory}; cat last; echo; cat log`))
    .trim()
    .split(/\s+/)
    .map(Number);
  if ((last ?? 0) < newest)
    throw new Error(
      `the overwritten file on ${host.name} has ${last}, and ${newest} was confirmed`,
    );
  return new Set(ids);
}

/** A small server, whose first start creates the table. */
export async function installMariadb(host: Host): Promise<void> {
  await host.writeFile(
    '/etc/mysql/shop.sql',
    "create database if not exists shop;\ncreate table if not exists shop.entries (id int primary key);\ngrant all on shop.* to shop@'%' identified by 'shop';\n",
  );
  await host.writeFile(
    '/etc/mysql/mariadb.conf.d/99-lab.cnf',
    '[mysqld]\nbind-address = 0.0.0.0\nskip-name-resolve\ninnodb_log_file_size = 8M\ninnodb_buffer_pool_size = 32M\ninit-file = /etc/mysql/shop.sql\n',
  );
  // Debian checks all tables after each start, which takes the emulator a minute.
  await host.writeFile(
    '/etc/systemd/system/mariadb.service.d/lab.conf',
    '[Service]\nExecStartPost=\n',
  );
}

export async function storedRows(host: Host): Promise<ReadonlySet<number>> {
  return new Set(
    (await script(host, "mariadb -N -e 'select id from shop.entries'"))
      .trim()
      .split('\n')
      .map(Number),
  );
}
