import type { StatusReport } from '../../../api/requests.ts';
import type { Asked } from '../../../cli/changes/guarded.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { unansweringCopies } from '../../../model/health/health-status.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { FileResource } from '../../../model/readiness/file-readiness.ts';
import { copyKey } from '../../../model/resources/fitness.ts';
import { works } from '../../../model/status.ts';
import { isServing } from '../model/places.ts';

/** The question to the guard if the new files end the copy with the clients; undefined: no copy would load them. */
export function stopByPush(
  { primitive: { id: resource }, files }: FileResource,
  config: ClusterConfig,
  { facts }: StatusReport,
): Asked['stop'] {
  const silent = new Set(unansweringCopies(facts).map(copyKey));
  const joined = new Set(facts.members.flatMap((it) => (it.presence === 'joined' ? it.node : [])));
  const working = facts.instances.filter(
    (it) => works(it) && joined.has(it.node) && !silent.has(copyKey(it)),
  );
  const byNode = Map.groupBy(working, ({ node }) => node);
  const nodes = working.flatMap((it) => (primitiveOf(it.instance) === resource ? it.node : []));
  const node = nodes.find((it) => isServing(config, resource, byNode.get(it) ?? [])) ?? nodes[0];
  if (node === undefined || files.reload === 'off') return undefined;
  return { kind: 'restart', resource, node, isProven: false };
}

/** A true reload stops nothing, and a certificate must be renewable while the other node is off. */
export function restartsService({ files }: FileResource): boolean {
  return /\brestart\b/.test(files.reload ?? '');
}
