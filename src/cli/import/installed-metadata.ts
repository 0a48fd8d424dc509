import { join } from 'node:path';
import { runProgram } from '../../runtime/for-commands/run-program.ts';

const TIMEOUT_MS = 10_000;
const agentPath = /^\w[\w.-]*\/\w[\w.-]*$/;

/** The XML that OCF agents of this host print about themselves, by `PROVIDER/TYPE`. Those that are missing or fail are left out. */
export async function installedMetadata(
  agents: Iterable<string>,
): Promise<ReadonlyMap<string, string>> {
  const root = process.env.OCF_ROOT ?? '/usr/lib/ocf';
  const found = new Map<string, string>();
  for (const agent of agents) {
    if (!agentPath.test(agent)) continue;
    const argv = [join(root, 'resource.d', agent), 'meta-data'];
    const end = await runProgram(argv, { env: { OCF_ROOT: root }, timeoutMs: TIMEOUT_MS });
    if (end.exitCode === 0) found.set(agent, end.stdout);
  }
  return found;
}
