import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { heartSocketName, nodeDirectories } from '../model/nodes/node-directories.ts';
import { accessRoles, socketNameOf } from '../model/security/access.ts';
import { ClusterError } from './cluster-error.ts';

/**
 * The control socket: `HOLDFAST_SOCKET`, or in the run directory of this node the one by which this user may do most.
 */
export function socketPath(environment: NodeJS.ProcessEnv): string {
  const { HOLDFAST_SOCKET } = environment;
  if (HOLDFAST_SOCKET) return HOLDFAST_SOCKET;
  const directory = nodeDirectories(environment).run;
  const paths = accessRoles.map((role) => `${directory}/${socketNameOf(role)}`);
  const most = `${directory}/${socketNameOf('admin')}`;
  return process.geteuid?.() === 0 ? most : (paths.findLast(mayUse) ?? most);
}

function mayUse(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Refuses a socket that neither root nor the user owns: its owner could read the requests.
 */
export function checkSocket(path: string): void {
  const uid = ownerOf(path);
  const own = process.geteuid?.() ?? 0;
  if (uid === 0 || uid === own) return;
  throw new ClusterError(
    'denied',
    `${path} belongs to user ${uid}, not to root or to you`,
    'check HOLDFAST_SOCKET',
  );
}

function ownerOf(path: string): number {
  try {
    return statSync(path).uid;
  } catch (cause) {
    throw connectError(path, cause);
  }
}

/** Explains a connection error of the socket, with the next step. */
export function connectError(path: string, cause: unknown): ClusterError {
  const code = typeof cause === 'object' && cause !== null && 'code' in cause ? cause.code : '';
  switch (code) {
    case 'ENOENT':
    case 'ECONNREFUSED':
      if (hasHeart(dirname(path))) return starting(cause);
      return isOutside(path, process.env) ? outside(cause) : notRunning(cause);
    case 'EACCES':
    case 'EPERM':
      return new ClusterError(
        'denied',
        `no permission to use ${path}`,
        'use sudo, or add the user to the group holdfast (read only: holdfast-view)',
        { cause },
      );
    default: {
      const words = cause instanceof Error ? cause.message : String(cause);
      return new ClusterError(
        'unavailable',
        `cannot connect to the agent at ${path}: ${words}`,
        undefined,
        {
          cause,
        },
      );
    }
  }
}

function notRunning(cause: unknown): ClusterError {
  const message = 'the agent is not running on this node';
  return new ClusterError('unavailable', message, 'systemctl start holdfast', { cause });
}

function starting(cause: unknown): ClusterError {
  const message = 'the agent is starting on this node, and does not answer yet';
  const hint = 'try again in a moment; if this lasts: journalctl -u holdfast -e';
  return new ClusterError('unavailable', message, hint, { cause });
}

/** A heart starts its agent again and again. The kernel lists the null bytes of a name as `@`. */
function hasHeart(runDirectory: string): boolean {
  try {
    const names = readFileSync('/proc/net/unix', 'utf8').replace(/@+$/gm, '');
    return names.includes(` @${heartSocketName(runDirectory)}\n`);
  } catch {
    return false;
  }
}

function outside(cause: unknown): ClusterError {
  const message = 'this machine is not a node of a cluster';
  const init = 'to create a cluster: holdfast cluster init NAME --link ADDRESS';
  const join = 'to join one: holdfast cluster join TOKEN --link ADDRESS';
  return new ClusterError('unavailable', message, `${init}; ${join}`, { cause });
}

/** Whether this machine is certainly not a node. If the user may not look into the directory, that is unknown. */
function isOutside(path: string, environment: NodeJS.ProcessEnv): boolean {
  const { HOLDFAST_ETC, HOLDFAST_SOCKET } = environment;
  if (HOLDFAST_SOCKET || path !== socketPath(environment)) return false;
  try {
    statSync(join(HOLDFAST_ETC || '/etc/holdfast', 'node.json'));
    return false;
  } catch (error) {
    return (
      typeof error === 'object' && error !== null && 'code' in error && error.code === 'ENOENT'
    );
  }
}
