import type { NodeContext } from '../../../core/node/context.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { instanceId } from '../../../model/ids.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { volumeProtocol } from '../model/protocol.ts';

/** Resets a host whose kernel has lost a request to a volume, because nothing else ends that. It does not in maintenance. */
export class LastResort implements NodePart {
  answered(input: PortAnswer, context: NodeContext): void {
    const { volume: id, isStuck } = volumeProtocol.answerIn(input) ?? {};
    const { state, self } = context;
    const volume = isStuck && state.facts().volumes?.find((it) => it.id === id);
    if (!volume || state.disarmed || isLeftAlone(state.config, instanceId(volume.name), self))
      return;
    const reason = `DRBD had lost a request to the volume ${volume.name}, and only a reset ends the process that waits for it`;
    context.toHeart({ kind: 'reset', reason });
  }
}
