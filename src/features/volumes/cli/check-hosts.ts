import { canonicalJson } from '../../../base/canonical-json.ts';
import { checkKnown, nodeNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { VOLUME_LEVEL } from '../../../model/levels.ts';
import { hostsOf, isJoined } from '../../postgresql/model/replicas/candidates.ts';
import { type Checked, refusalOf } from '../model/host-facts.ts';
import { type Around, nodesRunning } from '../model/placement.ts';
import { membersOf, volumeFor, type Wanted, wantedVolumes } from '../model/wanted.ts';

/** Throws if a host cannot have a volume that this text adds or changes. The cluster reports the mistakes in the text itself. */
export async function checkHosts(client: ControlClient, text: string): Promise<void> {
  const read = readConfig(text);
  if (read.kind === 'invalid') return;
  const report = await client.status();
  if ((report.facts.level ?? 1) < VOLUME_LEVEL) return;
  const settingOf = ({ owner, ...setting }: Wanted): string => canonicalJson(setting);
  const known = wantedVolumes(report).map(settingOf);
  for (const wanted of wantedVolumes(read.config).filter((it) => !known.includes(settingOf(it)))) {
    for (const node of wanted.nodes ?? []) checkKnown('node', node, nodeNames(report));
    await checkVolume(client, wanted, { config: read.config, status: report.facts });
  }
}

async function checkVolume(client: ControlClient, wanted: Wanted, around: Around): Promise<void> {
  const { owner, paths, storage } = wanted;
  const volume = volumeFor(wanted, around.config, around.status.volumes);
  const hosts = hostsOf(around);
  const nodes = wanted.nodes ?? (volume?.nodes.length === 2 ? volume.nodes : hosts);
  const ask = async (node: NodeId): Promise<readonly Checked[]> => {
    const { answer } = await client
      .ask('volume-check', { node, paths, ...(storage && { storage }) })
      .catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error;
        const message = `${owner.id} cannot be replicated, because ${node} could not be checked: ${error.message}`;
        throw new ClusterError(error.code, message, error.hint ?? 'try again', { cause: error });
      });
    return answer.kind === 'volume-check' ? [{ node, facts: answer.facts }] : [];
  };
  const checked = await Promise.all(nodes.filter((node) => isJoined(node, around)).map(ask));
  const refusal = refusalOf(wanted, volume, checked.flat());
  if (refusal !== undefined) {
    const [running = nodes[0]] = nodesRunning(membersOf(owner.id, around.config), around.status);
    const other =
      nodes.length > 2 && (refusal.node ?? running) !== running
        ? `; or name the two nodes with a copy, such as \`nodes: [${running}, NODE]\` in \`replicate\``
        : '';
    throw new UserError(
      'unsafe',
      `${owner.id} cannot be replicated: ${refusal.text}`,
      `${refusal.hint}${other}`,
    );
  }
}
