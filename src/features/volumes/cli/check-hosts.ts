import { canonicalJson } from '../../../base/canonical-json.ts';
import { checkKnown, nodeNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL, VOLUME_LEVEL } from '../../../model/levels.ts';
import { hostsOf, isJoined } from '../../copies/model/hosts.ts';
import { memoryServersOf } from '../model/durability.ts';
import { type Checked, refusalOf } from '../model/host-facts.ts';
import { type Around, nodesRunning } from '../model/placement.ts';
import { membersOf, volumeFor, type Wanted, wantedVolumes } from '../model/wanted.ts';

/** Throws if a host cannot have a volume that this text adds or changes. The cluster reports the mistakes in the text itself. */
export async function checkHosts(client: ControlClient, text: string): Promise<void> {
  const read = readConfig(text);
  if (read.kind === 'invalid') return;
  const report = await client.status();
  if ((report.facts.level ?? 1) < VOLUME_LEVEL) return;
  const { config: present } = await client.config();
  const known = wantedVolumes(present).map((it) => settingOf(it, present));
  for (const wanted of wantedVolumes(read.config)) {
    if (known.includes(settingOf(wanted, read.config))) continue;
    for (const node of wanted.nodes ?? []) checkKnown('node', node, nodeNames(report));
    await checkVolume(client, wanted, { config: read.config, status: report.facts });
  }
}

/** Equal if the hosts need no new check. */
function settingOf(wanted: Wanted, config: ClusterConfig): string {
  const { owner, ...setting } = wanted;
  return canonicalJson([setting, memoryServersOf(wanted, config)]);
}

async function checkVolume(
  client: ControlClient,
  wanted: Wanted,
  around: Around & { readonly config: ClusterConfig },
): Promise<void> {
  const { owner, paths, storage } = wanted;
  const volume = volumeFor(wanted, around.config, around.status.volumes);
  const hosts = hostsOf(around);
  const nodes = wanted.nodes ?? (volume?.nodes.length === 2 ? volume.nodes : hosts);
  const knowsServers = (around.status.level ?? 1) >= SAFE_DEFAULTS_LEVEL;
  const servers = knowsServers ? memoryServersOf(wanted, around.config) : [];
  const ask = async (node: NodeId): Promise<readonly Checked[]> => {
    const { answer } = await client
      .ask('volume-check', {
        node,
        paths,
        ...(storage && { storage }),
        ...(servers.length > 0 && { servers }),
      })
      .catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error;
        const message = `${owner.id} cannot be replicated, because ${node} could not be checked: ${error.message}`;
        throw new ClusterError(error.code, message, error.hint ?? 'try again', { cause: error });
      });
    return answer.kind === 'volume-check' ? [{ node, facts: answer.facts }] : [];
  };
  const checked = await Promise.all(nodes.filter((node) => isJoined(node, around)).map(ask));
  const refusal = refusalOf(wanted, volume, checked.flat(), servers);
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
