import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ResourceId, resourceId } from '../../../model/ids.ts';
import { removeIfEmpty } from '../../../runtime/remove-if-empty.ts';

/** The file that lists the files of a resource as they were when the nodes last agreed. */
export function basePath(directory: string, resource: string): string {
  return join(directory, resource, 'base.json');
}

export function resourcesWithBase(directory: string): readonly ResourceId[] {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names.filter((name) => existsSync(basePath(directory, name))).map(resourceId);
}

/** The files that pushes have replaced stay, because they may be the only copies. */
export function removeBase(directory: string, resource: ResourceId): void {
  rmSync(basePath(directory, resource), { force: true });
  removeIfEmpty(join(directory, resource));
}
