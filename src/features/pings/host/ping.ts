import { withNetwork } from '../../../runtime/kernel/network.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import type { Echo } from '../model.ts';

/** Asks an address in the network of a device. `no-ping` alone is no fault: a firewall may drop pings on purpose. */
export async function ping(address: string, device: string): Promise<Echo> {
  const { stdout } = await runProgram(['ping', '-n', '-c', '1', '-W', '2', '-I', device, address]);
  if (/\b1 (?:packets )?received/.test(stdout)) return 'answers';
  if (!stdout.includes('1 packets transmitted')) return 'unknown';
  const neighbours = await withNetwork((network) => network.neighbours()).catch(() => []);
  const entry = neighbours.find((it) => it.address === address && it.device === device);
  // Without an entry, the firewall of this host has dropped the ping.
  if (entry === undefined || entry.state === 'none') return 'unknown';
  return entry.state === 'unanswered' ? 'no-neighbour' : 'no-ping';
}
