import { spawn } from 'node:child_process';
import { readText } from '../../../runtime/gate/proc.ts';
import { programPath } from '../../../runtime/run-program.ts';

/** PACKET_ADD_MEMBERSHIP with PACKET_MR_UNICAST (packet(7)). It lasts until the input ends. */
const script = `socket(my $s, 17, 3, 0) or die;
setsockopt($s, 263, 1, pack("iSSH16", $ARGV[0], 3, 6, $ARGV[1])) or die;
$| = 1; print "\\n"; <STDIN>`;

/**
 * Makes a network card accept the frames for a virtual MAC after its device is gone. Returns the function that ends that.
 * Without Perl the frames of that moment are lost, and their senders repeat them.
 */
export function acceptFrames(device: string, mac: string): Promise<() => void> {
  const index = readText(`/sys/class/net/${device}/ifindex`)?.trim() ?? '';
  const child = spawn('perl', ['-e', script, index, mac.replaceAll(':', '')], {
    env: { PATH: programPath },
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  return new Promise((resolve) => {
    const done = (): void => resolve(() => child.kill('SIGKILL'));
    child.stdout.once('data', done);
    child.once('error', done).once('close', done);
  });
}
