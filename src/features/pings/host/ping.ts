import { runProgram } from '../../../runtime/run-program.ts';
import type { Echo } from '../model.ts';

/** Asks an address in the network of a device. `no-ping` alone is no fault: a firewall may drop pings on purpose. */
export async function ping(address: string, device: string): Promise<Echo> {
  const { stdout } = await runProgram(['ping', '-n', '-c', '1', '-W', '2', '-I', device, address]);
  if (/\b1 (?:packets )?received/.test(stdout)) return 'answers';
  if (!stdout.includes('1 packets transmitted')) return 'unknown';
  const entry = await runProgram(['ip', 'neighbour', 'show', 'to', address, 'dev', device]);
  // Without an entry, the firewall of this host has dropped the ping.
  if (entry.stdout === '') return 'unknown';
  return /\b(?:FAILED|INCOMPLETE)\b/.test(entry.stdout) ? 'no-neighbour' : 'no-ping';
}
