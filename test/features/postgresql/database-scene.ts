import type { Look } from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { Scene } from '../../remedies/scene.ts';
import { CopyHost } from '../../sim/databases/copy-host.ts';
import { newData } from '../../sim/databases/server.ts';

export const create = 'resource create pg postgresql address=10.0.0.150/24 readers=10.0.0.151/24';

export function copyAt(scene: Scene, node: string): CopyHost {
  return scene.host(node).ports.of(CopyHost);
}

/** Makes the hosts ready for the database `pg`. Each of these nodes has data of its own. */
export async function prepare(scene: Scene, ...filled: readonly string[]): Promise<void> {
  await scene.type('resource delete db --yes');
  for (const node of filled) copyAt(scene, node).data = newData(node, 5);
  copyAt(scene, 'alpha').replication.run();
}

/** The primary is on charlie, and both replicas are synchronous. */
export async function withDatabase(scene: Scene): Promise<void> {
  await prepare(scene, 'charlie');
  await scene.type(`${create} --wait`);
}

/** From now on a host also reports this about its server. */
export function alsoReports(scene: Scene, node: string, more: (look: Look) => Partial<Look>): void {
  const copy = copyAt(scene, node);
  const look = copy.look.bind(copy);
  copy.look = () => ({ ...look(), ...more(look()) });
}
