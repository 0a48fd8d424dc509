import type { ClusterConfig } from '../../config.ts';
import { demandsIn, readReady } from '../../health/ready-check.ts';
import { kindOf } from '../../kinds/kinds.ts';
import type { Texts } from '../../kinds/parameters.ts';
import { allPrimitives } from '../../resources/resources.ts';
import { SECRET_MASK } from '../../security/mask-secrets.ts';
import { ShellLine } from '../../text/shell-line.ts';
import type { Place } from '../findings.ts';
import type { LateProblem } from '../problem-at.ts';
import { checkDemands } from './check-health.ts';

export interface ParameterCheck {
  readonly id: string;
  readonly name: string;
  readonly where: string;
  readonly line: string;
  readonly check: ReturnType<typeof readReady>;
}

/** The checks among the parameters of resources, such as `ready`. */
export function parameterChecks(config: ClusterConfig): readonly ParameterCheck[] {
  return allPrimitives(config).flatMap(({ id, agent, parameters }) => {
    const declared = kindOf(agent).checkParameter;
    const line = declared && parameters[declared.name];
    return declared && line !== undefined
      ? [{ id, ...declared, line, check: readReady(line) }]
      : [];
  });
}

/** Reports what is wrong with the settings of the check in the parameter `name`. A wrong line has an error of its own. */
export function checkParameterDemands(name: string, parameters: Texts, place: Place): void {
  const line = parameters[name] ?? 'off';
  const check = readReady(line);
  const { kind = 'off' } = (check?.kind === 'command' ? check.otherwise : check) ?? {};
  if (line === SECRET_MASK || kind === 'wrong') return;
  checkDemands(demandsIn(parameters, name), kind, (key) => place.in(`${name}-${key}`), name);
}

/** The checks that are written for a shell and have none: `echo down | grep up` always passes. */
export function missingShells(config: ClusterConfig): readonly LateProblem[] {
  const ofAgents = allPrimitives(config)
    .filter(({ agent, parameters }) => kindOf(agent).onlyChecks && parameters.shell !== 'yes')
    .map(({ id, parameters }) => ({ id, name: 'command', line: parameters.command ?? '' }));
  return [...parameterChecks(config).filter(({ check }) => check?.kind === 'command'), ...ofAgents]
    .filter(({ line }) => new ShellLine(line, '/bin/sh').hasOperators)
    .map(({ id, name }) => ({
      path: ['resources', id, 'with', name],
      message: `\`${name}\` of ${id} runs without a shell, so its first program gets |, &&, ; or > as an argument`,
      hint: "write sh -c 'LINE'",
    }));
}
