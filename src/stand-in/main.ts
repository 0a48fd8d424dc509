import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterError } from '../client/cluster-error.ts';
import { ControlClient } from '../client/control-client.ts';
import { socketPath } from '../client/socket-file.ts';
import { setConfirmed, setForAgent } from './confirmed-attribute.ts';
import { runStandIn } from './run-stand-in.ts';
import { exit, type StandInContext, StandInError } from './stand-in.ts';

/** Maximum time to wait for an agent that restarts, and for an answer. */
const PATIENCE_MS = 5000;
const RETRY_MS = 100;

type Cluster = Omit<StandInContext, 'environment' | 'print'>;

/**
 * `main.js [--installed] COMMAND ARGUMENT…`: a command of Pacemaker. With `--installed` it was called by its link in
 * /usr/sbin (`bin/holdfast`); otherwise by a resource agent on a host without Perl (`src/daemon/stand-ins.ts`).
 */
async function main(): Promise<number> {
  const isInstalled = process.argv[2] === '--installed';
  const [name = '', ...argv] = process.argv.slice(isInstalled ? 3 : 2);
  const { env } = process;
  const client = new ControlClient({
    socket: socketPath(env),
    by: env.OCF_RESOURCE_INSTANCE ?? env.SUDO_USER ?? name,
    // The audit leaves out changes without a command, as those of resource agents. A value may be a secret.
    command: isInstalled && env.OCF_RESOURCE_INSTANCE === undefined ? name : undefined,
    timeoutMs: PATIENCE_MS,
  });
  const cluster: Cluster = {
    local: () => patiently(() => client.ask('local', {}).then(({ local }) => local)),
    setAttribute: (what) => patiently(() => client.ask('set-attribute', what)),
    cleanup: (resource, node) => client.ask('cleanup', { resource, node }),
    refresh: (resource, node) => client.ask('refresh', { resource, node }),
  };
  const { exitCode, stdout, stderr } = await runStandIn(
    { name, argv, environment: env },
    isInstalled
      ? forOtherPrograms(cluster)
      : { ...cluster, setAttribute: (it) => setForAgent(it, cluster) },
  );
  // The reader may have ended, as `grep -q` does.
  process.stdout.on('error', () => {});
  process.stdout.write(stdout);
  process.stderr.write(stderr);
  return exitCode;
}

function forOtherPrograms(cluster: Cluster): Cluster {
  const local: Cluster['local'] = () =>
    cluster.local().catch((error: unknown) => {
      if (!isUnavailable(error)) throw error;
      // By this exit code hooks know that no cluster manages their database.
      throw new StandInError(exit.disconnected, error.message);
    });
  return {
    ...cluster,
    local,
    setAttribute: (change) => setConfirmed(change, { ...cluster, local }),
  };
}

async function patiently<T>(ask: () => Promise<T>): Promise<T> {
  const until = performance.now() + PATIENCE_MS;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (!isUnavailable(error) || performance.now() > until) throw error;
      await sleep(RETRY_MS);
    }
  }
}

function isUnavailable(error: unknown): error is ClusterError {
  return error instanceof ClusterError && error.code === 'unavailable';
}

process.exitCode = await main();
