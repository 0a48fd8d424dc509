#!/usr/bin/perl
# writer LEDGER NAME [once|busy]: appends "HOST NAME" to a ledger, five times a second by default.
use strict;
use Socket;

my ($ledger, $name, $pace) = (@ARGV, '');
open my $own, '<', '/etc/hostname' or die "hostname: $!";
chomp(my $host = <$own>);
open my $file, '>>', $ledger or die "$ledger: $!";
my $systemd;
socket $systemd, AF_UNIX, SOCK_DGRAM, 0 if $ENV{WATCHDOG_USEC};
for (;;) {
  syswrite $file, "$host $name\n" or die "$ledger: $!";
  last if $pace eq 'once';
  send $systemd, 'WATCHDOG=1', 0, pack_sockaddr_un($ENV{NOTIFY_SOCKET}) if $systemd;
  select undef, undef, undef, 0.2 unless $pace eq 'busy';
}
