import { quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { resourceId } from '../../model/ids.ts';
import {
  type ChangeOptions,
  type ChangeResult,
  changeConfig,
  type Done,
  makeChange,
} from '../changes/change.ts';
import { checkChangeable, checkKnown, resourceNames } from '../known-names.ts';

/** Sets whether the cluster may act on a resource. */
export function switchManagement(
  client: ControlClient,
  resource: string,
  key: 'managed' | 'maintenance',
  on: boolean,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const verb = { managed: on ? 'manage' : 'unmanage', maintenance: 'maintenance' }[key];
  const what = `resource ${verb} ${resource}${key === 'maintenance' && !on ? ' --off' : ''}`;
  return editResource(client, resource, what, { key, on }, options);
}

/** Starts or stops a resource by its intended state; with --wait, checks that it came so. */
export async function switchResource(
  client: ControlClient,
  resource: string,
  stopped: boolean,
  options: ChangeOptions,
  known?: StatusReport,
): Promise<ChangeResult> {
  const what = `resource ${stopped ? 'stop' : 'start'} ${resource}`;
  const change = { key: 'stopped', on: stopped } as const;
  const wanted = stopped ? options : { ...options, mustRun: resource };
  const status = known ?? (await client.status());
  if (status.interim === undefined || quorumState(status) === 'quorate')
    return editResource(client, resource, what, change, wanted);
  checkKnown('resource', resource, resourceNames(status.resources));
  const { dryRun } = options;
  const write = async (): Promise<Done> => {
    const done = await client.ask('switch', { resource, stopped, dryRun });
    if (!dryRun || !done.changed) return done;
    const { previewSwitch } = await import('../changes/preview.ts');
    return previewSwitch(client, { resource: resourceId(resource), stopped, by: '' });
  };
  return makeChange(client, write, wanted);
}

async function editResource(
  client: ControlClient,
  resource: string,
  what: string,
  { key, on }: { readonly key: 'stopped' | 'managed' | 'maintenance'; readonly on: boolean },
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { setResourceSwitch } = await import('../../model/config-file/edits/edit-config.ts');
  const edit = (text: string, config: ClusterConfig) => {
    checkKnown('resource', resource, resourceNames(config.resources));
    checkChangeable(config, resource);
    return setResourceSwitch(text, resource, key, on);
  };
  return changeConfig(client, what, edit, options);
}
