import type { AgentSpecs } from '../../model/agents/agent-spec.ts';
import type { ResourceKind } from '../../model/kinds/kind.ts';

declare module '../../model/agents/agent-spec.ts' {
  interface AgentSpecs {
    /** The mounts of a volume. The cluster makes one for each `replicate`. */
    readonly volume: { readonly kind: 'volume' };
  }
}

/** It has no `beyondLease`: a mount outlives the lease, but cannot confirm a write without its peer or the log. */
export const resourceKind: ResourceKind<AgentSpecs['volume']> = {
  name: 'volume',
  isInternal: true,
  publicNames: ['volume', 'slot', 'paths'],
  writesSharedData: () => true,
  hasLightMonitor: () => true,
  needsCluster: "is a replicated volume, and only the cluster's log knows which copy is current",
};
