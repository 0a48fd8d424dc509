import { belowLevel } from '../../api/below-level.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import { append, type Next, objected, refuse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { DISARM_LEVEL } from '../../model/levels.ts';
import { adoptionOf } from './node/adoption.ts';
import { BlockReport } from './node/block-report.ts';
import { PlannedEnd } from './node/planned-end.ts';
import { Recorder } from './node/recorder.ts';

/** Answers what needs no leader. An older one would not know these requests, so the asked node checks the level. */
const answers: NodePart = {
  request({ kind }, respond, { state, wallMs }) {
    if (kind !== 'adoption' && kind !== 'disarm' && kind !== 'arm') return false;
    const answer =
      belowLevel(`the request ${kind}`, DISARM_LEVEL, state.level) ??
      (kind === 'adoption' ? { kind, adoption: adoptionOf(state, wallMs) } : undefined);
    if (answer !== undefined) respond(answer);
    return answer !== undefined;
  },
};

export const featureNode: FeatureNode = {
  part: ({ proposals, attributes }) => [
    answers,
    new PlannedEnd(),
    new Recorder(proposals),
    new BlockReport(attributes),
  ],
  planned(request, { state }) {
    if (request.kind === 'arm') {
      return otherManager(request.manager, state) ?? append({ kind: 'arm', by: request.by });
    }
    if (request.kind !== 'disarm') return undefined;
    const { kind, manager, reason, forMs, by } = request;
    const refusal = otherManager(manager, state) ?? objected(state, request);
    return refusal ?? append({ kind, manager, reason, forMs, by });
  },
};

/** Only a caller that knows of the other manager may end the watching: that one must have stopped. */
function otherManager(named: string | undefined, { disarmed }: ClusterState): Next | undefined {
  const manager = disarmed?.phase === 'on' ? disarmed.manager : undefined;
  if (manager === undefined || manager === named) return undefined;
  const message = `${manager} runs the resources, and the cluster only watches`;
  return refuse('unsafe', message, 'to take over: holdfast adopt finish');
}
