import type { FeatureImport } from '../../import/pacemaker/feature-import.ts';
import { beyondLease } from '../../model/agents/beyond-lease.ts';
import { serverNames } from '../../model/agents/known-server.ts';
import type { PrimitiveConfig, ResourceConfig } from '../../model/config.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { knownData } from '../../model/local-data/known-data.ts';
import { listText } from '../../model/reason-text.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { isFront } from './model/servers.ts';

/** Pacemaker moves a service whatever it has written. An imported one keeps its failover, and the file says why. */
export const featureImport: FeatureImport = {
  convert(config, { notes }) {
    const moving = config.resources.filter(couldGetTied);
    if (moving.length === 0) return config;
    const names = listText(moving.map(({ id }) => id));
    notes
      .at(undefined, 'resources')
      .adapted(
        `Pacemaker moved ${names} without regard to local data, and "data: disposable" keeps that. Remove it from a service that must stay with its data`,
      );
    const resources = config.resources.map((it) =>
      moving.includes(it) ? { ...it, meta: { ...it.meta, data: 'disposable' as const } } : it,
    );
    return { ...config, resources };
  },
};

/** A database is left to the user, because an empty one does more harm than an outage. */
function couldGetTied(resource: ResourceConfig): boolean {
  const members = primitivesOf(resource);
  const hasDatabase = members.some((it) => knownData(it)?.isDatabase);
  return resource.kind !== 'clone' && !hasDatabase && members.some(mayKeepData);
}

function mayKeepData(primitive: PrimitiveConfig): boolean {
  const isProcess = kindOf(primitive.agent).writesOnHost && beyondLease(primitive) === undefined;
  return isProcess === true && !isFront(serverNames(primitive));
}
