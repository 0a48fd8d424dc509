import { readdirSync } from 'node:fs';
import { setPriority } from 'node:os';
import { nodeDirectories } from '../model/nodes/node-directories.ts';
import { socketNameOf } from '../model/security/access.ts';
import { VERSION } from '../model/version.ts';
import { exitCodeOf } from '../runtime/exit-code.ts';
import { endWithoutDescriptors } from '../runtime/gate/proc.ts';
import { loadNodeFile } from '../runtime/identity/node-file.ts';
import { journal, keepJournal } from '../runtime/journal.ts';
import { loadCredentials } from '../runtime/pki/node-credentials.ts';
import { CredentialError } from '../runtime/pki/secure-files.ts';
import { nameProcess } from '../runtime/process-name.ts';
import { Agent } from './agent.ts';

/** Above ordinary work, so that decisions are made on a busy machine too; far below the heart. */
const NICENESS = -10;
/** As in sysexits.h. */
const EXIT_OS_ERROR = 71;

/** The agent: a child of the heart, with the channel to it on its file descriptor 3. */
async function main(): Promise<void> {
  nameProcess('agent');
  raisePriority();
  const directories = nodeDirectories(process.env);
  keepJournal(directories.run, 'agent');
  endWithoutDescriptors(() => {
    journal(
      'error',
      'agent: restarting, because it has no free file descriptor; resources keep running',
    );
    process.exit(EXIT_OS_ERROR);
  });
  const node = loadNodeFile(directories);
  const credentials = loadCredentials(directories.etc);
  if (
    credentials.identity.node !== node.node ||
    credentials.identity.clusterUuid !== node.clusterId
  ) {
    const { node: name, clusterUuid } = credentials.identity;
    throw new CredentialError(
      'mismatch',
      `the certificate in ${directories.etc} is for node ${name} of cluster ${clusterUuid}, not for ${node.node}: restore the right one, or let this node join again`,
    );
  }
  const agent = await Agent.start({
    directories,
    node,
    credentials,
    version: VERSION,
    socket: `${directories.run}/${socketNameOf('admin')}`,
    onEnd: (code) => process.exit(code),
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.once(signal, () => void agent.stop());
}

/** Each thread has its own priority, and those that write the log may exist already. */
function raisePriority(): void {
  try {
    for (const thread of readdirSync('/proc/self/task')) setPriority(Number(thread), NICENESS);
  } catch {
    // Not allowed here: it works all the same.
  }
}

main().catch((error: unknown) => {
  const code = exitCodeOf(error);
  const words = error instanceof Error ? (code === 70 ? error.stack : error.message) : error;
  journal('error', `agent: ${words}`);
  process.exit(code);
});
