import type { ClusterConfig } from '../../../model/config.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import { editText, removeAt } from '../../../model/config-file/edits/edit-text.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { plainPath } from '../../../model/readiness/file-paths.ts';
import { fileResources } from '../../../model/readiness/file-readiness.ts';
import { partsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';

/** What a configuration names on the hosts that run it. */
export interface Application {
  /** `thing`: its name among the missing things of a host. */
  readonly units: readonly { readonly unit: string; readonly thing: string }[];
  readonly replicated: readonly string[];
  /** The resources and groups with `replicate`. */
  readonly owners: readonly ResourceId[];
  readonly files: readonly string[];
  /** The resources whose `files` have paths. */
  readonly pushed: readonly ResourceId[];
  /** The lines of the tasks. */
  readonly commands: readonly string[];
}

export function applicationOf(config: Pick<ClusterConfig, 'resources' | 'tasks'>): Application {
  const all = config.resources.flatMap((top) => [top, ...partsOf(top)]);
  const owners = all.filter(({ meta }) => meta.replicate !== undefined);
  const withFiles = [...fileResources(config).values()].filter(({ paths }) => paths.length > 0);
  return {
    units: allPrimitives(config).flatMap(({ agent }) => {
      const { unit, what: thing = '' } = kindOf(agent).installed?.(agent) ?? {};
      return unit === undefined ? [] : [{ unit, thing }];
    }),
    replicated: owners.flatMap(({ meta }) => meta.replicate?.paths.map(plainPath) ?? []),
    owners: owners.map(({ id }) => id),
    files: withFiles.flatMap(({ paths }) => paths),
    pushed: withFiles.map(({ primitive }) => primitive.id),
    commands: (config.tasks ?? []).map(({ run }) => run),
  };
}

/**
 * The configuration with which the cluster takes the running units over. Without `replicate` no other node gets the data before it
 * has the files. A new address comes last in its group, because the members behind it would restart.
 */
export function takeoverText(text: string, config: ClusterConfig): string {
  const addresses = new Set<unknown>(
    allPrimitives(config)
      .filter(isFloatingAddress)
      .map(({ id }) => id),
  );
  const groups = config.resources.filter((it) => it.kind === 'group' && !it.warmStandby);
  return editText(text, (document) => {
    for (const id of applicationOf(config).owners)
      for (const section of ['resources', 'groups']) removeAt(document, [section, id, 'replicate']);
    for (const group of groups) {
      const path = ['groups', group.id, 'members'];
      const members = partsOf(group).map(({ id }) => id);
      const sorted = members.toSorted(
        (a, b) => Number(addresses.has(a)) - Number(addresses.has(b)),
      );
      if (document.hasIn(path)) document.setIn(path, sorted);
    }
  });
}
