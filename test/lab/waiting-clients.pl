#!/usr/bin/perl
# usage: waiting-clients.pl ADDRESS PORT COUNT [OWN-PORT]
# Opens connections, says "open", and waits on each without sending. When all have ended it prints how many of them were
# reset, and the wall clock in ms. Blocking reads cost so little that the time is that of the last reset.
use strict;
use warnings;
use Errno qw(ECONNRESET);
use IO::Socket::IP;
use Time::HiRes qw(time);

my ($address, $port, $count, $own_port) = @ARGV;
$| = 1;
my @sockets = map {
  IO::Socket::IP->new(PeerHost => $address, PeerPort => $port, LocalPort => $own_port, ReuseAddr => 1) or die "connect: $@\n"
} 1 .. $count;
print "open\n";
my $reset = 0;
for my $socket (@sockets) {
  my $read;
  1 while $read = sysread($socket, my $data, 4096);
  $reset++ if !defined $read && $! == ECONNRESET;
}
printf "ended %d %d\n", $reset, time * 1000;
