import { agentName } from '../../../model/agents/agent-spec.ts';
import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { DOMAIN_AGENT } from '../agent.ts';

type Config = Pick<ClusterConfig, 'resources' | 'defaults'>;

/** The attribute of the cluster with the memory of a machine in MiB, as a node last read it from the definition. */
export function memoryAttribute(resource: ResourceId): string {
  return `memory-of-${resource}`;
}

/** Whether the memory that a resource uses is read from its definition (`auto-memory`). A written amount wins. */
export function hasDefinedMemory(config: Config, { id, agent, uses }: PrimitiveConfig): boolean {
  if (agentName(agent) !== DOMAIN_AGENT || uses?.memory !== undefined) return false;
  return settingsOf(config, id).autoMemory === true;
}

interface Known {
  readonly machines: readonly ResourceId[];
  readonly amounts: string;
  readonly config: ClusterConfig;
}

/** A cache: a configuration object never changes, and the scheduler knows it again by its identity. */
const known = new WeakMap<ClusterConfig, Known>();

/** The configuration with these amounts in `uses`; the same object if there are none. */
export function withDefinedMemory(
  config: ClusterConfig,
  { kept }: Pick<ClusterStatus, 'kept'>,
): ClusterConfig {
  const before = known.get(config);
  const machines =
    before?.machines ??
    allPrimitives(config).flatMap((item) => (hasDefinedMemory(config, item) ? [item.id] : []));
  const memory = new Map<ResourceId, number>();
  for (const id of machines) {
    const amount = Number(kept?.['']?.[memoryAttribute(id)]);
    if (Number.isSafeInteger(amount) && amount > 0) memory.set(id, amount);
  }
  const amounts = [...memory].join();
  if (before?.amounts === amounts) return before.config;
  const resources = config.resources.map((resource) => withMemory(resource, memory));
  const after = memory.size === 0 ? config : { ...config, resources };
  known.set(config, { machines, amounts, config: after });
  return after;
}

function withMemory<Resource extends ResourceConfig>(
  resource: Resource,
  amounts: ReadonlyMap<ResourceId, number>,
): Resource {
  if (resource.kind === 'clone') return { ...resource, of: withMemory(resource.of, amounts) };
  if (resource.kind === 'group') {
    return { ...resource, members: resource.members.map((item) => withMemory(item, amounts)) };
  }
  const memory = amounts.get(resource.id);
  if (resource.kind !== 'primitive' || memory === undefined) return resource;
  return { ...resource, uses: { ...resource.uses, memory } };
}

/** The memory of a domain of libvirt in MiB, rounded up (see "Domain XML format" of libvirt); undefined: it names none. */
export function memoryIn(definition: string): number | undefined {
  const text = definition.replace(/<!--.*?(?:-->|$)|<metadata>.*?(?:<\/metadata>|$)/gs, '');
  const [, attributes = '', amount] =
    /<memory(\s[^<>]*)?>\s*(\d+)\s*<\/memory\s*>/.exec(text) ?? [];
  const unit = /\bunit\s*=\s*["']([^"']*)["']/.exec(attributes)?.[1] ?? 'KiB';
  const [, prefix, ending] = /^(?:b|bytes?|([kmgtpe])(ib|b)?)$/.exec(unit.toLowerCase()) ?? [];
  if (prefix === undefined && !/^b(?:ytes?)?$/i.test(unit)) return undefined;
  const power = prefix === undefined ? 0 : 'kmgtpe'.indexOf(prefix) + 1;
  const mebibytes = Math.ceil((Number(amount) * (ending === 'b' ? 1000 : 1024) ** power) / 2 ** 20);
  return Number.isSafeInteger(mebibytes) && mebibytes > 0 ? mebibytes : undefined;
}
