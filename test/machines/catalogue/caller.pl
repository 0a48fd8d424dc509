#!/usr/bin/perl
# caller HOST PORT: keeps one TCP connection open, and connects again whenever it is lost or refused.
use strict;
use IO::Socket::INET;
use Socket qw(IPPROTO_TCP TCP_USER_TIMEOUT);

$SIG{PIPE} = 'IGNORE';
for (;; sleep 1) {
  my $socket = IO::Socket::INET->new(PeerHost => $ARGV[0], PeerPort => $ARGV[1], Timeout => 1) or next;
  setsockopt $socket, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000;
  sleep 1 while syswrite $socket, '.';
}
