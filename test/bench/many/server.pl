#!/usr/bin/perl
# Answers HTTP on the given port with its host and its process. It loads no module, so that a start costs almost nothing.
$SIG{PIPE} = 'IGNORE';
my ($AF_INET, $SOCK_STREAM, $SOL_SOCKET, $SO_REUSEADDR) = (2, 1, 1, 2);
open my $file, '<', '/etc/hostname' or die $!;
chomp(my $host = <$file>);
my $body = "$host $$\n";
socket my $listener, $AF_INET, $SOCK_STREAM, 0 or die $!;
setsockopt $listener, $SOL_SOCKET, $SO_REUSEADDR, 1;
bind $listener, pack('S n x12', $AF_INET, $ARGV[0]) or die $!;
listen $listener, 128 or die $!;

my %clients;
while (1) {
  my $ready = '';
  vec($ready, $_, 1) = 1 for fileno $listener, keys %clients;
  next if select($ready, undef, undef, undef) < 1;
  for my $client (delete @clients{ grep { vec $ready, $_, 1 } keys %clients }) {
    syswrite $client, "HTTP/1.0 200 OK\r\nContent-Length: " . length($body) . "\r\n\r\n$body" if sysread $client, my $request, 4096;
    close $client;
  }
  if (vec $ready, fileno $listener, 1 and accept my $client, $listener) { $clients{ fileno $client } = $client }
}
