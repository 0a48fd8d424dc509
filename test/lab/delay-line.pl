#!/usr/bin/perl
# delay-line.pl MILLISECONDS DEVICE...
# Makes TAP devices, and returns each frame to the device on which it arrived after a fixed time. Not every kernel has netem.
use strict;
use warnings;
use Fcntl qw(O_RDWR O_NONBLOCK);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

use constant { TUNSETIFF => 0x400454ca, IFF_TAP => 0x0002, IFF_NO_PI => 0x1000 };

my ($milliseconds, @names) = @ARGV;
my $all = '';
my @devices;
for my $name (@names) {
    sysopen(my $device, '/dev/net/tun', O_RDWR | O_NONBLOCK) or die "/dev/net/tun: $!\n";
    my $request = pack('Z16 s x22', $name, IFF_TAP | IFF_NO_PI);
    ioctl($device, TUNSETIFF, $request) or die "$name: $!\n";
    vec($all, fileno($device), 1) = 1;
    push @devices, $device;
}
syswrite(STDOUT, "up\n");

my @waiting;    # [when, device, frame], oldest first
while (1) {
    my $timeout = @waiting ? $waiting[0][0] - clock_gettime(CLOCK_MONOTONIC) : undef;
    $timeout = 0 if defined $timeout && $timeout < 0;
    select(my $ready = $all, undef, undef, $timeout);
    my $now = clock_gettime(CLOCK_MONOTONIC);
    for my $device (grep { vec($ready, fileno($_), 1) } @devices) {
        while (sysread($device, my $frame, 65536)) {
            push @waiting, [$now + $milliseconds / 1000, $device, $frame];
        }
    }
    while (@waiting && $waiting[0][0] <= $now) {
        my (undef, $device, $frame) = @{ shift @waiting };
        syswrite($device, $frame);
    }
}
