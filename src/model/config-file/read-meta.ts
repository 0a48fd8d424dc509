import type { MetaConfig } from '../config.ts';
import { cloneSettings } from '../settings/copies.ts';
import { resourceSettings } from '../settings/resources.ts';
import type { Setting } from '../settings/setting.ts';
import { checkFiles } from './checks/check-files.ts';
import { checkHealth } from './checks/check-health.ts';
import { readSettings } from './declared-settings.ts';
import { isRecord } from './fields.ts';
import type { Place } from './findings.ts';

/** Settings that have a key of their own, by the names that Pacemaker has for them. */
const ownKeys: ReadonlyMap<string, string> = new Map([
  ...Object.entries<Setting>({ ...resourceSettings, ...cloneSettings }).map(
    ([name, { key = name, pacemaker = '' }]) => [pacemaker, key] as const,
  ),
  ['target-role', 'stopped or promoted'],
  ['remote-node', 'guest'],
  ['container', 'inside'],
]);

/** Reads the settings that are written for a resource, without defaults. */
export function readMeta(fields: Readonly<Record<string, unknown>>, place: Place): MetaConfig {
  const migrate = isRecord(fields.migrate) ? true : fields.migrate;
  const read = readSettings(resourceSettings, { ...fields, migrate }, place);
  const { stopped, promoted, ...meta } = read;
  if (stopped === true && promoted !== undefined) {
    place.in('promoted').addKey('has no effect with `stopped: true`: remove one of them');
  }
  for (const name of Object.keys(meta.more ?? {})) {
    const own = ownKeys.get(name);
    if (own === undefined) continue;
    place.in('meta', name).addKey(`has its own key: ${own}`);
  }
  if (meta.health !== undefined)
    checkHealth(meta.health, place.in('health'), isRecord(fields.health));
  if (meta.files !== undefined) checkFiles(meta.files, place.in('files'));
  const targetRole = targetRoleOf(stopped, promoted);
  return targetRole === undefined ? meta : { targetRole, ...meta };
}

function targetRoleOf(
  stopped: boolean | undefined,
  promoted: boolean | undefined,
): MetaConfig['targetRole'] {
  if (stopped === true) return 'stopped';
  if (promoted !== undefined) return promoted ? 'promoted' : 'unpromoted';
  return stopped === false ? 'started' : undefined;
}
