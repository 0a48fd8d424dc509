/** The attribute in which the agent pgsql notes how each node follows the primary. */

export const LATEST = 'LATEST';
export const SYNCHRONOUS = 'STREAMING|SYNC';

export function dataStatusAttribute(resource: string): string {
  return `${resource}-data-status`;
}

/** After this change of an attribute, the agent lets the primary confirm commits without that node. */
export function releasesReplica(name: string, from?: string, to?: string): boolean {
  return name.endsWith(dataStatusAttribute('')) && from === SYNCHRONOUS && to !== LATEST;
}
