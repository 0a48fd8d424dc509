import { agentName } from '../../../model/agents/agent-spec.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { REDHAT_DATA } from './pgsql-agent.ts';

/** Where PostgreSQL has its data if no parameter names the directory; undefined: it is another program. */
export function postgresqlDirectory({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): string | undefined {
  if (/^ocf:[^:]*:pgsql/.test(agentName(agent))) return REDHAT_DATA;
  const unit = unitOf(agent);
  if (unit !== undefined) return directoryOfUnit(unit);
  const command = kindOf(agent).command?.(parameters) ?? '';
  return /\b(?:postgres|postmaster)\b.*\s-D\s*(\/\S+)/.exec(command)?.[1];
}

/** Debian: postgresql@15-main. Red Hat: postgresql, postgresql-15. */
function directoryOfUnit(unit: string): string | undefined {
  const [, version, name] = /^postgresql@(\d+)-([\w-]+?)(?:\.service)?$/.exec(unit) ?? [];
  if (version !== undefined) return `/var/lib/postgresql/${version}/${name}`;
  const [found, other] = /^postgresql(?:-(\d+))?(?:\.service)?$/.exec(unit) ?? [];
  if (found === undefined) return undefined;
  return other === undefined ? REDHAT_DATA : `/var/lib/pgsql/${other}/data`;
}
