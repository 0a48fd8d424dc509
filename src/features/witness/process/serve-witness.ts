import { join } from 'node:path';
import { holdAlone } from '../../../heart/sole-heart.ts';
import type { WitnessPlace } from '../model.ts';
import { WitnessError } from './run-errand.ts';
import { Witness } from './witness.ts';
import type { WitnessAnswer, WitnessRequest } from './witness-protocol.ts';
import { WitnessSocket } from './witness-socket.ts';

/** Runs the shared witness and answers the commands of this machine. Returns how to end it for a restart. */
export async function serveWitness(place: WitnessPlace): Promise<() => Promise<void>> {
  const witness = new Witness(place);
  const sole = await holdAlone(place.stateDirectory).catch(() => {
    throw new WitnessError('exists', `another process serves ${place.stateDirectory} already`);
  });
  await witness.start();
  const socket = new WitnessSocket(join(place.runDirectory, 'control.sock'), (request) =>
    answer(witness, request),
  );
  await socket.listen();
  return async () => {
    socket.close();
    await witness.stop();
    sole.close();
  };
}

async function answer(witness: Witness, request: WitnessRequest): Promise<WitnessAnswer> {
  switch (request.kind) {
    case 'join':
      return { kind: 'clusters', clusters: [await witness.join(request)] };
    case 'list':
      return { kind: 'clusters', clusters: witness.list() };
    case 'leave': {
      const { cluster } = request;
      if (await witness.leave(cluster)) return { kind: 'clusters', clusters: witness.list() };
      const message = `this witness does not know cluster ${cluster}`;
      throw new WitnessError('not-found', message, 'holdfast witness list');
    }
    default:
      throw new WitnessError('bad-request', 'this witness runs another version', RESTART_HINT);
  }
}

const RESTART_HINT = 'systemctl restart holdfast-witness';
