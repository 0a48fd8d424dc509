import { readlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { HangingPathError, UserPaths } from '../../../runtime/user-paths/user-paths.ts';

const TIMEOUT_MS = 5000;

/** What a running server has written into its data directory. */
interface Server {
  readonly psql: string;
  readonly user: string;
  readonly group: string;
  readonly port: string;
  readonly socketDirectory: string;
}

/** The server, from `postmaster.pid`: process, directory, start time, port and directory of the socket, one in each line. */
export async function findServer(directory: string): Promise<Server | string> {
  const path = join(directory, 'postmaster.pid');
  const none = `no PostgreSQL server runs in ${directory}`;
  try {
    const paths = new UserPaths(TIMEOUT_MS);
    const text = String(await paths.read(path));
    const facts = await paths.stat(path);
    if (facts === undefined) return none;
    const [pid = '', , , port = '', socketDirectory = ''] = text.split('\n');
    const program = await readlink(`/proc/${pid}/exe`);
    const psql = join(dirname(program), 'psql');
    return { psql, user: String(facts.uid), group: String(facts.gid), port, socketDirectory };
  } catch (error) {
    return error instanceof HangingPathError ? error.message : none;
  }
}
