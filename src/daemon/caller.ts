import type { Socket } from 'node:net';
import { runProgram } from '../runtime/run-program.ts';

/** The process at the other end of a local connection, as the kernel noted it when that was made. */
export interface Caller {
  readonly uid: number;
  /** The user name, or the user id if it has none. */
  readonly user: string;
}

const TIMEOUT_MS = 3000;

/**
 * Node has no word for SO_PEERCRED, but perl-base, which every Debian has, can ask for it: the connection is lent to it
 * as file descriptor 3 (not 0 to 2, which would be made to block for this process, too).
 */
const question = [
  'open(my $s, "+<&=3") or exit 1;',
  'my $c = getsockopt($s, 1, 17) or exit 1;',
  'my (undef, $uid) = unpack("iII", $c);',
  'print "$uid\\t", scalar(getpwuid($uid)) // $uid;',
].join(' ');

/**
 * Asks the kernel for the user at the other end of a connection. Undefined if the connection is closed, or this host
 * has no perl. The connection must be open at the time of the call; it may be closed right after that.
 */
export async function callerOf(connection: Socket): Promise<Caller | undefined> {
  const fd = descriptorOf(connection);
  if (fd === undefined) return undefined;
  const limits = { timeoutMs: TIMEOUT_MS, isPatient: true, descriptor: fd };
  const { stdout } = await runProgram(['/usr/bin/perl', '-e', question], limits);
  const [uid = '', user = ''] = stdout.split('\t');
  return /^\d+$/.test(uid) && user !== '' ? { uid: Number(uid), user } : undefined;
}

/** The descriptor of an open connection. Node keeps it in its handle, where its own `child_process` takes it from as well. */
function descriptorOf(connection: Socket): number | undefined {
  if (connection.destroyed) return undefined;
  const { _handle: handle } = connection as unknown as {
    readonly _handle?: { readonly fd?: number } | null;
  };
  const fd = handle?.fd;
  return typeof fd === 'number' && fd > 2 ? fd : undefined;
}
