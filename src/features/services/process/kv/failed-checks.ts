import type { Catalog } from '../../model/catalog.ts';
import type { SessionRequest } from './session-info.ts';

/** The check of a node itself, by the name that clients of Consul know. */
export const nodeCheck = 'serfHealth';

/** Why a session of this node cannot have these checks; undefined: it can. In the words of Consul, which clients compare. */
export function checksProblem(
  { node, checks }: Pick<SessionRequest, 'node' | 'checks'>,
  catalog: Catalog,
): string | undefined {
  if (!catalog.nodes.some((one) => one.node === node)) return 'Missing node registration';
  for (const check of checks) {
    const status = statusOf(node, check, catalog);
    if (status === undefined) return `Missing check '${check}' registration`;
    if (status === 'critical') return `Check '${check}' is in critical state`;
  }
  return undefined;
}

/** Whether a check of the session has failed, or has gone with its service or its node. */
export function hasFailed(
  { node, checks }: Pick<SessionRequest, 'node' | 'checks'>,
  catalog: Catalog,
): boolean {
  return checks.some((check) => (statusOf(node, check, catalog) ?? 'critical') === 'critical');
}

function statusOf(
  node: string,
  check: string,
  { nodes, instances }: Catalog,
): 'passing' | 'warning' | 'critical' | undefined {
  if (check === nodeCheck) {
    const found = nodes.find((one) => one.node === node);
    return found && (found.isMember ? 'passing' : 'critical');
  }
  return instances
    .filter((instance) => instance.node === node)
    .flatMap(({ checks }) => checks)
    .find(({ id }) => id === check)?.status;
}
