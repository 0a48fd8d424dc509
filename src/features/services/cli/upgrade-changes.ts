import type { UpgradeChange } from '../../../cli/feature-commands.ts';
import type { ClusterConfig } from '../../../model/config.ts';

/** The services that every program on a node could join. */
export function serviceChanges({ services = [] }: ClusterConfig): readonly UpgradeChange[] {
  return services
    .filter(({ of, open }) => of === undefined && open === undefined)
    .map(({ name }) => ({
      concerns: 'open-services',
      subject: name,
      text: `programs can register instances of ${name} only with "open: true", unless some had done so before`,
      fix: 'if that is not intended: holdfast config edit',
    }));
}
