import type { Socket } from 'node:net';
import { runProgram } from '../runtime/run-program.ts';
import { unixPeerOf } from '../runtime/service/unix-peer.ts';

/** The process at the other end of a local connection, as the kernel noted it when that was made. */
export interface Caller {
  readonly uid: number;
  /** The user name, or the user id if it has none. */
  readonly user: string;
}

const TIMEOUT_MS = 3000;

/**
 * Asks the kernel for the user at the other end of a connection. Undefined if the connection is closed. It must be open at the time
 * of the call, and may be closed right after that.
 */
export async function callerOf(connection: Socket): Promise<Caller | undefined> {
  const uid = unixPeerOf(connection);
  return uid === undefined ? undefined : { uid, user: uid === 0 ? 'root' : await userName(uid) };
}

/** Another process asks, because the name may come from a directory server that hangs. */
async function userName(uid: number): Promise<string> {
  const limits = { timeoutMs: TIMEOUT_MS, isPatient: true };
  const { stdout } = await runProgram(['getent', 'passwd', String(uid)], limits);
  return stdout.split(':', 1)[0] || String(uid);
}
