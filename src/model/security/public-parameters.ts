import type { PublicParameters } from '../agents/known-agent.ts';
import { knownAgents } from '../agents/known-agents.ts';
import type { ResourceKind } from '../kinds/kind.ts';
import { resourceKinds } from '../kinds/kinds.ts';
import { SECRET_MASK } from './mask-secrets.ts';
import { secretOfParameter } from './secret-names.ts';

function declaredBy({ parameters = [], publicNames = [] }: ResourceKind): PublicParameters {
  return Object.fromEntries([
    ...publicNames.map((name) => [name, true]),
    ...parameters.flatMap((it) => (it.public === undefined ? [] : [[it.name, it.public]])),
  ]);
}

/** The parameters that the roles below `operate` may see. All others are private, also those of an agent that is not known. */
const declared: Readonly<Record<string, PublicParameters>> = Object.fromEntries([
  ...resourceKinds.map((kind) => [kind.name, declaredBy(kind)]),
  ...knownAgents.map(({ name, publicParameters = {} }) => [name, publicParameters]),
]);

/**
 * A value as the roles below `operate` see it. `agent`: the name of the agent; undefined: the parameter
 * belongs to none. The name of a secret is public, as in `holdfast secret list`.
 */
export function publicValue(agent: string | undefined, name: string, value: string): string {
  const part = ownField(ownField(declared, agent?.replace(/^(check|fence)[:_].*/, '$1')), name);
  if (part === true || secretOfParameter(value) !== undefined) return value;
  const shown = part?.exec(value)?.[0];
  if (shown === undefined) return SECRET_MASK;
  return shown === value ? value : `${shown} ${SECRET_MASK}`;
}

/** Whether a parameter of this name is public for some agent. For texts that do not name the agent. */
export function isPublicName(name: string): boolean {
  return Object.values(declared).some((own) => ownField(own, name) === true);
}

function ownField<T>(record: Readonly<Record<string, T>> = {}, name = ''): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}
