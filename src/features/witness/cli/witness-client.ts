import { connect } from 'node:net';
import { join } from 'node:path';
import type { ErrorCode } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import { witnessPlace } from '../model.ts';
import type { ClusterReport, WitnessAnswer, WitnessRequest } from '../process/witness-protocol.ts';

const START_HINT = 'systemctl enable --now holdfast-witness';

/** Asks the shared witness that runs on this machine. Rejects with a `UserError`. */
export async function askWitness(
  request: WitnessRequest,
  timeoutMs: number,
): Promise<readonly ClusterReport[]> {
  const path = join(witnessPlace(process.env).runDirectory, 'control.sock');
  const answer = JSON.parse(await exchangeLine(path, request, timeoutMs)) as WitnessAnswer;
  if (answer.kind === 'clusters') return answer.clusters;
  throw new UserError(answer.code as ErrorCode, answer.message, answer.hint);
}

function exchangeLine(path: string, request: WitnessRequest, timeoutMs: number): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const socket = connect(path, () => socket.write(`${JSON.stringify(request)}\n`));
  let text = '';
  socket.setEncoding('utf8');
  socket.setTimeout(timeoutMs, () => {
    socket.destroy();
    reject(new UserError('timeout', 'the witness process does not answer', START_HINT));
  });
  socket.on('data', (more: string) => {
    text += more;
  });
  socket.on('end', () => {
    if (text.endsWith('\n')) return resolve(text);
    reject(new UserError('unavailable', 'the witness process has ended', START_HINT));
  });
  socket.on('error', (error: NodeJS.ErrnoException) => {
    const isDenied = error.code === 'EACCES' || error.code === 'EPERM';
    reject(
      isDenied
        ? new UserError('denied', `${path}: not permitted`, 'run this command as root')
        : new UserError('unavailable', 'no witness process runs on this machine', START_HINT),
    );
  });
  return promise;
}
