import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { type FeatureSecrets, featureModels } from '../../model/feature-model.ts';
import type { FenceDevice } from '../../model/fencing/fencing.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { isSecretName } from '../../model/security/mask-secrets.ts';
import { FenceAgents } from '../../runtime/fence/fence-agents.ts';
import { secretFile, storedSecrets } from '../../runtime/stored-secrets.ts';
import { UserPaths, unlessHanging } from '../../runtime/user-paths/user-paths.ts';
import type { HostView } from '../host-view.ts';

/** Words in the descriptions of secret parameters. */
const secretSummary =
  /pass ?(?:word|phrase)|\bsecret|\btoken\b|credential|private key|community string|api key/i;
/** … and one that only says where such a thing is, or whether there is one. */
const aboutSecret = /\b(?:file|path|script|name of|user ?name|whether|method|field|length)\b/i;

interface Described {
  readonly name: string;
  readonly summary: string;
}

/** The values of all secrets in the configuration, found by the names of parameters and by the metadata of agents. */
export async function findSecrets(
  config: ClusterConfig | undefined,
  view: Pick<HostView, 'ask'>,
): Promise<readonly string[]> {
  if (config === undefined) return storedSecrets();
  const primitives = allPrimitives(config);
  const ofResources = await Promise.all(primitives.map((item) => secretsOf(item, view)));
  const devices = config.fencing?.devices ?? [];
  const ofDevices = await Promise.all(devices.map(secretsOfDevice));
  const ofFeatures = featureModels.flatMap((feature) => feature.secrets?.(config) ?? []);
  const ofFiles = await Promise.all(ofFeatures.map(secretsOfFeature));
  const all = [...ofResources, ...ofDevices, ...ofFiles, storedSecrets()];
  return [...new Set(all.flat())];
}

async function secretsOf(
  { agent, parameters, variants = [] }: PrimitiveConfig,
  { ask }: Pick<HostView, 'ask'>,
): Promise<readonly string[]> {
  const given = [parameters, ...variants.map((variant) => variant.parameters)];
  if (given.every((record) => Object.keys(record).length === 0)) return [];
  const answer = await ask({ kind: 'agent', agent: agentName(agent) });
  const described = answer.kind === 'agent' ? answer.metadata.parameters : [];
  return given.flatMap((record) => [
    ...secretValues(record, described),
    ...environmentSecrets(record.environment ?? ''),
  ]);
}

async function secretsOfDevice(device: FenceDevice): Promise<readonly string[]> {
  const { agent, parameters, secrets } = device;
  const metadata = await new FenceAgents().metadata(agent).catch(() => undefined);
  const files = await textsOf(Object.values(secrets));
  return [...secretValues(parameters, metadata?.parameters ?? []), ...files];
}

async function secretsOfFeature({
  texts,
  files,
  parameters,
}: FeatureSecrets): Promise<readonly string[]> {
  return [...texts, ...(await textsOf(files)), ...secretValues(parameters, [])];
}

/**
 * A file that is not on this node is left out: nothing here has said its secret. One that hangs may have been read earlier,
 * so its error ends the report.
 */
async function textsOf(files: readonly string[]): Promise<readonly string[]> {
  const paths = new UserPaths();
  const read = files.map((file) => paths.read(secretFile(file)).catch(unlessHanging));
  return (await Promise.all(read)).flatMap((bytes) => bytes?.toString().trim() ?? []);
}

export function secretValues(
  parameters: Readonly<Record<string, string>>,
  described: readonly Described[],
): readonly string[] {
  return Object.entries(parameters).flatMap(([name, value]) => {
    const summary = described.find((item) => item.name === name)?.summary ?? '';
    const isSaid = secretSummary.test(summary) && !aboutSecret.test(summary);
    return isSecretName(name) || isSaid ? [value] : [];
  });
}

/** The secrets of processes: `DB_PASSWORD=x LANG=C`. */
function environmentSecrets(text: string): readonly string[] {
  const pairs = [...text.matchAll(/([A-Za-z_]\w*)=("[^"]*"|'[^']*'|\S*)/g)];
  return pairs.flatMap(([, name = '', value = '']) =>
    isSecretName(name) ? [value.replace(/^(["'])(.*)\1$/, '$2')] : [],
  );
}
