import type { FeatureStatus, Step } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../model/config.ts';
import { warmStandbyFault } from '../../model/config-file/checks/check-warm-standby.ts';
import { floatingOf, placedWith } from '../../model/health/health-checks.ts';
import { knownCostly } from '../../model/patience/known-costly.ts';
import { costOf, restartMs } from '../../model/patience/restart-cost.ts';
import type { Remedy } from '../../model/quorum/survival.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { isWarm } from '../../model/resources/warm-standby.ts';
import { spanText } from '../../model/text/duration.ts';

/** From this time on, a planned move is clearly worse for clients than a failover. */
const SLOW_STOP_MS = 5000;

export const featureStatus: FeatureStatus = {
  problems: () => [],
  previewed(status, config, steps) {
    const stopped = instancesOf(steps, 'stop');
    const started = instancesOf(steps, 'start');
    return singlesIn(config).flatMap((top) => {
      const parts = primitivesOf(top).filter(({ id }) => stopped.has(id) && started.has(id));
      const slow = slowStopOf(parts, status);
      return slow === undefined ? [] : `${top.id} would be down for ${slow.text}`;
    });
  },
  advice: (status, config) =>
    singlesIn(config).flatMap((top): readonly Remedy[] => {
      const slow = slowStopOf(primitivesOf(top), status);
      if (slow === undefined || floatingOf([top, ...placedWith(config, top)]).length === 0)
        return [];
      const text = `a planned move or a restart takes ${top.id} down for ${slow.text}`;
      const setting = /squid/.test(JSON.stringify(slow.server.agent)) ? ' (shutdown_lifetime)' : '';
      const shorten = `reduce the time that ${slow.server.id} takes to shut down, in its own configuration${setting}`;
      if (!mayBeWarm(top)) return [{ text, command: shorten }];
      const command = `if it may run on all nodes at the same time: holdfast resource set ${top.id} warm-standby=true`;
      return [{ text: `${text}. Either ${shorten}, or use a warm standby`, command }];
    }),
  meanings: {},
};

function instancesOf(steps: readonly Step[], action: string): ReadonlySet<string | undefined> {
  return new Set(steps.filter((step) => step.action === action).map(({ instance }) => instance));
}

/** A resource that runs only once must have stopped before it starts again. Other copies serve while one of a clone stops. */
function singlesIn({ resources }: ClusterConfig): readonly ResourceConfig[] {
  return resources.filter(
    (top) => top.kind === 'primitive' || (top.kind === 'group' && !isWarm(top)),
  );
}

/** The text follows "down for". */
function slowStopOf(
  parts: readonly PrimitiveConfig[],
  { facts: { costs } }: StatusReport,
): { readonly server: PrimitiveConfig; readonly text: string } | undefined {
  // The last stop is the one with the present clients and settings.
  const timeOf = ({ id }: PrimitiveConfig): number => costOf(costs, id).stop?.at(-1) ?? 0;
  const downMs = (part: PrimitiveConfig): number =>
    restartMs({ ...costOf(costs, part.id), stop: [timeOf(part)] });
  const [server] = parts.toSorted((a, b) => timeOf(b) - timeOf(a));
  if (server === undefined || timeOf(server) < SLOW_STOP_MS) return undefined;
  const totalMs = parts.reduce((sum, part) => sum + downMs(part), 0);
  const text = `about ${spanText(totalMs)}, because ${server.id} takes ${spanText(timeOf(server))} to stop`;
  return { server, text };
}

function mayBeWarm(top: ResourceConfig): boolean {
  return top.kind === 'group' && !warmStandbyFault(top) && !top.members.some(knownCostly);
}
