import type { ControlClient } from '../../client/control-client.ts';
import type { NodeSwitches } from '../../model/config-file/edits/edit-config.ts';
import { SOFT_STANDBY_LEVEL } from '../../model/levels.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from '../changes/change.ts';
import { checkKnown, nodeNames } from '../known-names.ts';

/** Sets switches of a node that the cluster knows. Below the feature level of soft standbys, it sets an ordinary one. */
export async function switchNode(
  client: ControlClient,
  node: string,
  verb: string,
  switches: NodeSwitches,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const status = await client.status();
  checkKnown('node', node, nodeNames(status));
  const isOrdinary = switches.standby === 'soft' && (status.facts.level ?? 1) < SOFT_STANDBY_LEVEL;
  const { setNode } = await import('../../model/config-file/edits/edit-config.ts');
  const edit = (text: string) =>
    setNode(text, node, isOrdinary ? { ...switches, standby: true } : switches);
  return changeConfig(client, `node ${verb} ${node}`, edit, options);
}
