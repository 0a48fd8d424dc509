import { SECRET_MASK } from '../model/security/mask-secrets.ts';
import { isPublicName } from '../model/security/public-parameters.ts';
import { clusterSettings } from '../model/settings/cluster.ts';
import { cloneSettings } from '../model/settings/copies.ts';
import { nodeSettings } from '../model/settings/nodes.ts';
import { resourceSettings } from '../model/settings/resources.ts';
import { byKey } from '../model/settings/setting.ts';

/** The settings whose values are numbers, times or fixed words. */
const plainSettings: ReadonlySet<string> = new Set(
  [clusterSettings, nodeSettings, resourceSettings, cloneSettings]
    .flatMap((settings) => [...byKey(settings)])
    .filter(([, setting]) => !('type' in setting) || setting.type === 'flag')
    .map(([key]) => key),
);

/**
 * The description of a change, or a command line of holdfast, for the roles below `operate`. It ends at its first private
 * value, because the text does not show where a value ends.
 */
export function publicChange(text: string): string {
  const command = /^(?:(?:-\S+ )*(?:run|cluster patch)|patch the nodes with) /.exec(text)?.[0];
  if (command !== undefined) return `${command}${SECRET_MASK}`;
  for (const { index, 0: head, 1: key } of text.matchAll(/"?([^\s="]+)=|"/g)) {
    if (key === undefined) return `${text.slice(0, index)}${SECRET_MASK}`;
    const isPublic = plainSettings.has(key) || isPublicName(key.replace(/^with\./, ''));
    if (!isPublic) return `${text.slice(0, index)}${head.replace('"', '')}${SECRET_MASK}`;
  }
  return text;
}
