import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { HANDOVER_LEVEL } from '../../model/levels.ts';
import { counted } from '../../model/reason-text.ts';
import { spanText } from '../../model/text/duration.ts';
import { handedAddresses } from './model/handed-addresses.ts';
import { isPlannedMove } from './model/planned-move.ts';
import {
  type Handover,
  type HandoverMode,
  passTroubleAttribute,
  troubleAttribute,
} from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** The planned moves of addresses whose former owner still has work; absent: none. */
    readonly handovers?: readonly Handover[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly handover: 'draining';
  }
}

export const featureStatus: FeatureStatus<'draining'> = {
  problems: (status) =>
    draining(status).map((it) => {
      const leftMs = it.untilMs - status.wallMs;
      const time = leftMs < 1000 ? '' : `, for at most ${spanText(roundedUp(leftMs))}`;
      const text = drainText(it) + time;
      return it.mode === 'pass'
        ? problem('note', 'draining', it.resource, text)
        : problem('warning', 'draining', it.resource, `${text}; new clients wait meanwhile`);
    }),
  progress: (status) => draining(status).map(drainText),
  previewed: (status, config, steps) =>
    [...handedAddresses(config).values()].flatMap((address) => {
      const own = steps.filter(({ instance }) => instance === address.resource);
      const stop = own.find(({ action, reason }) => action === 'stop' && isPlannedMove(reason));
      const start = own.find(({ action, node }) => action === 'start' && node !== stop?.node);
      if (stop === undefined || start === undefined) return [];
      const obstacle =
        address.obstacle ?? obstacleOn([stop.node, start.node], address.mode, status);
      const harm = address.mode === 'pass' ? 'connections of' : 'requests to';
      return obstacle === undefined ? [] : `${harm} ${address.resource} would break: ${obstacle}`;
    }),
  meanings: { draining: 'a node finishes its connections after a planned move of their address.' },
};

function obstacleOn(
  nodes: readonly NodeId[],
  mode: HandoverMode,
  { facts }: StatusReport,
): string | undefined {
  if ((facts.level ?? 1) < HANDOVER_LEVEL) return 'the upgrade of the cluster is not finished';
  return facts.members.flatMap(({ node, attributes }) => {
    const passTrouble = mode === 'pass' ? attributes?.[passTroubleAttribute] : undefined;
    const trouble = attributes?.[troubleAttribute] ?? passTrouble;
    return trouble === undefined || !nodes.includes(node) ? [] : `${node} ${trouble}`;
  })[0];
}

function draining({ handovers = [] }: StatusReport): readonly Handover[] {
  return handovers.filter(({ left = 0 }) => left > 0);
}

function drainText({ node, left = 0, resource }: Handover): string {
  return `${node} finishes ${counted(left, 'connection', 'connections')} of ${resource}`;
}

/** `spanText` drops the seconds from two minutes on, which would understate a limit. */
function roundedUp(ms: number): number {
  return ms < 120_000 ? ms : Math.ceil(ms / 60_000) * 60_000;
}
