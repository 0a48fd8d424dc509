import type { ClusterConfig, MetaConfig, ResourceConfig } from '../config.ts';
import { featureModels } from '../feature-model.ts';
import type { ResourceId } from '../ids.ts';
import { settingsOf } from './resource-settings.ts';
import { resourceById } from './resources.ts';

/** `resource stop` or `resource start`, as a node keeps it until it has a quorum again. */
export interface ResourceSwitch {
  readonly resource: ResourceId;
  readonly stopped: boolean;
  readonly by: string;
}

export function switchText({ resource, stopped }: Omit<ResourceSwitch, 'by'>): string {
  return `resource ${stopped ? 'stop' : 'start'} ${resource}`;
}

/** The configuration that the same command makes by an edit of the text; the same object if that changes nothing. */
export function withSwitch(
  config: ClusterConfig,
  { resource, stopped }: ResourceSwitch,
): ClusterConfig {
  const isStoppedIn = (some: ClusterConfig): boolean =>
    settingsOf(some, resource).targetRole === 'stopped';
  const meta = resourceById(config, resource)?.meta;
  if (meta === undefined) return config;
  const { targetRole, ...rest } = meta;
  const isStarted = targetRole === 'started' || !isStoppedIn(config);
  if (stopped ? targetRole === 'stopped' : isStarted) return config;
  const withOwn = (own: MetaConfig): ClusterConfig => ({
    ...Object.assign(
      {},
      config,
      ...featureModels.map((it) => it.switched?.(config, resource, stopped)),
    ),
    resources: config.resources.map((item) => withMeta(item, resource, own)),
  });
  if (stopped) return withOwn({ targetRole: 'stopped', ...rest });
  return withOwn(isStoppedIn(withOwn(rest)) ? { targetRole: 'started', ...rest } : rest);
}

function withMeta<R extends ResourceConfig>(resource: R, id: ResourceId, meta: MetaConfig): R {
  if (resource.id === id) return { ...resource, meta };
  if (resource.kind === 'group')
    return { ...resource, members: resource.members.map((item) => withMeta(item, id, meta)) };
  return resource.kind === 'clone'
    ? { ...resource, of: withMeta(resource.of, id, meta) }
    : resource;
}
