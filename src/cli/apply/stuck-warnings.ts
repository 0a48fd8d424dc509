import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type StuckRule, stuckRules } from '../../model/config-file/checks/stuck-rules.ts';

/** The rules of a configuration that would keep a resource stopped for good. `status`: of its cluster, if that runs. */
export function stuckRulesIn(
  config: ClusterConfig,
  status: StatusReport | undefined,
): readonly StuckRule[] {
  const attributes = status?.facts.members.flatMap((member) =>
    Object.keys(member.attributes ?? {}),
  );
  return stuckRules(config, { nowMs: status?.wallMs ?? Date.now(), attributes });
}

export function stuckWarning({ message, hint }: StuckRule): string {
  return `${message}; ${hint}`;
}
