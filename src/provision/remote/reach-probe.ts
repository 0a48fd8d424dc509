import { quoted } from '../../model/text/shell-words.ts';
import type { Fault } from './fault.ts';
import type { SurveyedHost } from './preflight.ts';
import { deviceOf } from './preflight.ts';

/** One way that is to be tried: from an address of one host to an address of another, on one path. */
export interface Reach {
  readonly from: string;
  readonly to: string;
  readonly link: string;
  readonly own: string;
  readonly peer: string;
  readonly port: number;
  /** Largest datagram that its device would send in one piece. */
  readonly mtu: number;
  /** The MTU of the other end. */
  readonly peerMtu: number;
}

/** The result of a probe. `undefined` where it was not tried: the port belongs to an agent there. */
export interface ReachResult {
  readonly udp: boolean;
  readonly large: boolean;
  readonly tcp: boolean;
}

/** The name of a host that has not taken part in time. Nothing is known about its paths. */
export interface LateProbe {
  readonly late: string;
}

/** Headers of IP and UDP. */
const headers = { 4: 28, 6: 48 } as const;

/** Every way between two hosts that are no nodes yet, on each path that both have. */
export function reachesOf(hosts: readonly SurveyedHost[]): readonly Reach[] {
  const bare = hosts.filter(
    ({ facts }) => facts.member === undefined && facts.portOwners.length === 0,
  );
  return bare.flatMap((from) =>
    bare.flatMap((to) =>
      from === to
        ? []
        : from.links.flatMap(({ link, host: own, port }) => {
            const peer = to.links.find((it) => it.link === link);
            if (peer === undefined) return [];
            const mtu = mtuOf(from, own);
            return [
              {
                from: from.host,
                to: to.host,
                link,
                own,
                peer: peer.host,
                port,
                mtu,
                peerMtu: mtuOf(to, peer.host),
              },
            ];
          }),
    ),
  );
}

function mtuOf({ facts }: SurveyedHost, address: string): number {
  return facts.mtus[deviceOf(facts, address) ?? ''] ?? 1500;
}

/** Every path that does not work, as a fault of the host that tried it. */
export function reachFaults(
  reaches: readonly Reach[],
  results: ReadonlyMap<Reach, ReachResult | LateProbe>,
): readonly Fault[] {
  const late = new Set([...results.values()].flatMap((it) => ('late' in it ? it.late : [])));
  const faults = [...late].map(lateFault);
  for (const reach of reaches) {
    const result = results.get(reach);
    if (result === undefined || 'late' in result) continue;
    const { from, to, link, peer, port, mtu } = reach;
    const way = `${to} on ${link} (${peer}`;
    const say = (topic: 'path' | 'port' | 'mtu', text: string, fix: string): void => {
      faults.push({ host: from, severity: 'fault', topic, text, fix });
    };
    if (!result.udp && !result.tcp) {
      const fix = `look at the cable, the routes and the firewalls: UDP and TCP port ${port} must be open on both`;
      say('path', `does not reach ${way} port ${port})`, fix);
    } else if (!result.udp || !result.tcp) {
      const kind = result.udp ? 'tcp' : 'udp';
      const text = `does not reach ${kind.toUpperCase()} port ${port} of ${way})`;
      say('port', text, firewallFix(port, to));
    } else if (!result.large && reach.peerMtu >= mtu) {
      // A smaller one of the other end is a fault of its own.
      const text = `packets of ${mtu} bytes (its MTU) do not reach ${way})`;
      say('mtu', text, 'set the same MTU on the hosts and on every switch in between');
    }
  }
  return faults;
}

/** A rule at the end of the chain would come after the one that drops the packets. */
export function firewallFix(port: number, host: string): string {
  const rules = ['udp', 'tcp'].map(
    (kind) => `nft insert rule inet filter input ${kind} dport ${port} accept`,
  );
  return `open UDP and TCP in the firewall, and save that (docs/start/install.md#firewall, also for firewalld); with ufw: ufw allow ${port}; with nftables: ${rules.join(' && ')}, on ${host}, and the same rules in its /etc/nftables.conf`;
}

function lateFault(host: string): Fault {
  const text = 'is too slow or too busy for a test of its network paths';
  const fix = 'check them when the cluster runs: holdfast doctor';
  return { host, severity: 'warning', topic: 'path', text, fix };
}

/** The command line that tries all ways from one host, while it answers the others. Ends with its standard input. */
export function reachCommand(reaches: readonly Reach[], own: readonly string[]): string {
  const first = reaches[0];
  const ways = reaches.map(({ own: from, peer, mtu }) => {
    const size = mtu - (peer.includes(':') ? headers[6] : headers[4]);
    return `${from},${peer},${size}`;
  });
  return `perl -e ${quoted(program)} ${first?.port ?? 0} ${quoted(own.join(' '))} ${quoted(ways.join(' '))}`;
}

/** Reads the lines `way NUMBER udp large tcp`, each 0 or 1. */
export function parseReachResults(
  reaches: readonly Reach[],
  text: string,
): ReadonlyMap<Reach, ReachResult> {
  const results = new Map<Reach, ReachResult>();
  for (const [, number, udp, large, tcp] of text.matchAll(/^way (\d+) (\d) (\d) (\d)$/gm)) {
    const reach = reaches[Number(number)];
    if (reach === undefined) continue;
    results.set(reach, { udp: udp === '1', large: large === '1', tcp: tcp === '1' });
  }
  return results;
}

/**
 * Run by perl(1) of the package perl-base, which every Debian has. It says `ready` when it listens and `done` when every way
 * was proven. It answers each line of its input with `round` when it has sent, waited and answered once more. At the end of
 * its input, or after 10 min, it says the result of each way.
 */
const program = `use strict; use warnings; use Socket qw(:DEFAULT getaddrinfo); use IO::Handle; use Fcntl;
my ($port, $own, $ways) = @ARGV; my (%udp, @listen, @ways); $| = 1; $SIG{PIPE} = "IGNORE";
sub place { my ($err, $res) = getaddrinfo($_[0], $_[1], { flags => 4, socktype => SOCK_STREAM }); die "$err" if $err; $res }
sub nonblocking { fcntl($_[0], F_SETFL, fcntl($_[0], F_GETFL, 0) | O_NONBLOCK) }
for my $host (split / /, $own) { my $at = place($host, $port);
  socket(my $u, $at->{family}, SOCK_DGRAM, 0) or die "$!";
  bind($u, $at->{addr}) or do { print "busy $host\\n"; exit 1 };
  if ($at->{family} == AF_INET) { setsockopt($u, 0, 10, pack("i", 2)) } else { setsockopt($u, 41, 23, pack("i", 2)) }
  nonblocking($u); $udp{$host} = $u;
  socket(my $t, $at->{family}, SOCK_STREAM, 0) or die "$!"; setsockopt($t, SOL_SOCKET, SO_REUSEADDR, 1);
  bind($t, $at->{addr}) or do { print "busy $host\\n"; exit 1 };
  listen($t, 64); nonblocking($t); push @listen, $t; }
for (split / /, $ways) { my ($from, $to, $size) = split /,/;
  push @ways, { from => $from, to => place($to, $port), size => $size, udp => 0, large => 0, tcp => 0 } }
print "ready\\n";
my ($end, $open, $reported) = (time + 600, 1, 0);
while ($open && time < $end) {
  for my $i (0 .. $#ways) { my $w = $ways[$i];
    send($udp{$w->{from}}, "hf? $i s", 0, $w->{to}{addr}) unless $w->{udp};
    send($udp{$w->{from}}, "hf? $i l " . ("x" x ($w->{size} - length("hf? $i l "))), 0, $w->{to}{addr}) if $w->{udp} && !$w->{large};
    if (!$w->{tcp} && !$w->{socket}) { socket(my $s, $w->{to}{family}, SOCK_STREAM, 0); nonblocking($s);
      bind($s, place($w->{from}, 0)->{addr}); connect($s, $w->{to}{addr}); $w->{socket} = $s; $w->{since} = time } }
  my ($r, $wr) = ("", ""); vec($r, fileno($_), 1) = 1 for values %udp, @listen; vec($r, 0, 1) = 1;
  for (@ways) { vec($wr, fileno($_->{socket}), 1) = 1 if $_->{socket} }
  select($r, $wr, undef, 0.1);
  my $asked = 0; if (vec($r, 0, 1)) { $asked = sysread(STDIN, my $buffer, 1); $open = 0 if !$asked }
  for my $u (values %udp) { while (defined(my $from = recv($u, my $text, 65535, 0))) {
    if ($text =~ /^hf\\? (\\d+ [sl])/) { send($u, "hf! $1", 0, $from) }
    elsif ($text =~ /^hf! (\\d+) ([sl])$/ && $1 <= $#ways) { $ways[$1]{$2 eq "s" ? "udp" : "large"} = 1 } } }
  for my $t (@listen) { while (accept(my $c, $t)) { close $c } }
  for my $w (@ways) { next unless $w->{socket};
    if (vec($wr, fileno($w->{socket}), 1)) { my $error = unpack("i", getsockopt($w->{socket}, SOL_SOCKET, SO_ERROR));
      $w->{tcp} = 1 unless $error; close $w->{socket}; $w->{socket} = undef }
    elsif (time - $w->{since} > 2) { close $w->{socket}; $w->{socket} = undef } }
  if (!$reported && !grep { !$_->{udp} || !$_->{large} || !$_->{tcp} } @ways) { print "done\\n"; $reported = 1 }
  print "round\\n" if $asked }
for my $i (0 .. $#ways) { my $w = $ways[$i]; print "way $i $w->{udp} $w->{large} $w->{tcp}\\n" }
`;
