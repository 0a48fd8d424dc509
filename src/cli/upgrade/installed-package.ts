import type { HostCheckUp } from '../../api/host-check-up.ts';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { NodeId } from '../../model/ids.ts';
import { managerNamed } from '../../model/package-manager/managers.ts';
import type { UpgradePackage } from './package-version.ts';

type Client = Pick<ControlClient, 'checkUp'>;

/**
 * Members that run the same version of the program from another build of its package: Debian ships fixes of what is in it as
 * revisions (0.1.0-2).
 */
export async function otherBuilds(
  client: Client,
  { facts }: Pick<StatusReport, 'facts'>,
  { version, build }: UpgradePackage,
): Promise<ReadonlySet<NodeId>> {
  if (build === undefined) return new Set();
  const same = facts.members.filter(
    (member) => member.presence === 'joined' && member.version === version,
  );
  const found = await Promise.all(
    same.map(async ({ node }) => ({ node, installed: await installedPackage(client, node) })),
  );
  const others = found.filter(({ installed }) => installed !== 'none' && installed !== build);
  return new Set(others.map(({ node }) => node));
}

/**
 * Version of the package on a node with its revision; `none` after an installation from the tarball. Undefined where the
 * node does not answer, or its program is too old to know.
 */
export async function installedPackage(client: Client, node: NodeId): Promise<string | undefined> {
  return (await checkUpOf(client, node))?.packages.holdfast;
}

/** The nodes that cannot install a file, each with the package that it needs: `the rpm for arm64`. */
export async function otherKinds(
  client: Client,
  nodes: readonly NodeId[],
  { format, architecture }: UpgradePackage,
): Promise<ReadonlyMap<NodeId, string>> {
  if (format === undefined && architecture === undefined) return new Map();
  const found = await Promise.all(
    nodes.map(async (node): Promise<readonly (readonly [NodeId, string])[]> => {
      const host = await checkUpOf(client, node);
      if (host?.architecture === undefined) return [];
      const own = format && managerNamed(host.packageManager).format;
      const fits = own === format && host.architecture === architecture;
      return fits ? [] : [[node, `the ${own ?? 'tarball'} for ${host.architecture}`]];
    }),
  );
  return new Map(found.flat());
}

/** Undefined if the node does not answer. */
export async function checkUpOf(client: Client, node: NodeId): Promise<HostCheckUp | undefined> {
  try {
    return (await client.checkUp(node)).value;
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}
