import { cloneSettings } from '../../../../model/settings/copies.ts';
import { resourceSettings } from '../../../../model/settings/resources.ts';
import type { Setting } from '../../../../model/settings/setting.ts';
import type { MetaInput } from '../input.ts';
import { failureTimeoutS, migrationThreshold } from '../read/settings.ts';

const declaredNames: ReadonlyMap<string | undefined, keyof MetaInput> = new Map(
  Object.entries<Setting>({ ...resourceSettings, ...cloneSettings }).map(
    ([key, { pacemaker }]) => [pacemaker, key as keyof MetaInput] as const,
  ),
);

const multiplyActive = {
  restart: 'stop_start',
  stop: 'stop_only',
  block: 'block',
  'stop-unexpected': 'stop_unexpected',
} as const;

/**
 * Returns the value of `meta.NAME` in a condition. Such conditions come from Pacemaker, so settings have its names and
 * spellings here.
 */
export function metaText(meta: MetaInput, name: string): string | undefined {
  const value = metaValue(meta, name);
  return value === undefined ? undefined : String(value);
}

function metaValue(meta: MetaInput, name: string): unknown {
  switch (name) {
    case 'target-role':
      return meta.targetRole;
    case 'container':
      return meta.inside;
    case 'remote-node':
      return meta.guest?.node;
    case 'remote-allow-migrate':
      return meta.guest?.migrate;
    case 'multiple-active':
      return meta.multiplyActive && multiplyActive[meta.multiplyActive];
    case 'migration-threshold':
      return meta.restarts === undefined ? undefined : migrationThreshold(meta);
    case 'failure-timeout':
      if (meta.failureWindowMs === undefined) return undefined;
      return failureTimeoutS(meta) === 0 ? 0 : `${failureTimeoutS(meta)}s`;
    default: {
      const key = declaredNames.get(name);
      if (key !== undefined) return meta[key];
      return Object.hasOwn(meta.more ?? {}, name) ? meta.more?.[name] : undefined;
    }
  }
}
