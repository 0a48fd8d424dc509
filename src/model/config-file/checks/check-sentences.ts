import type { ClusterConfig } from '../../config.ts';
import { type HealthCheck, healthChecks, targetText } from '../../health/health-checks.ts';
import { type AskedForm, readyAddress } from '../../health/ready-check.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { fitResources } from '../../resources/fitness.ts';
import { allPrimitives } from '../../resources/resources.ts';
import { durationText } from '../../text/duration.ts';
import { featureConfigs, madeNames } from '../feature-config.ts';
import { type ParameterCheck, parameterChecks } from './parameter-checks.ts';

/** Each check in words, so that people see how their line was understood. */
export function checkSentences(config: ClusterConfig): readonly string[] {
  const made = madeNames(config);
  return [
    ...healthChecks(config).map((check) => `health of ${check.subject}: ${healthSentence(check)}`),
    ...parameterChecks(config)
      .filter(({ id }) => !made.has(id))
      .map((check) => `with.${check.name} of ${check.id}: ${parameterSentence(check)}`),
    ...allPrimitives(config)
      .filter(({ agent }) => kindOf(agent).onlyChecks)
      .map(
        ({ id, parameters: { shell } }) =>
          `check ${id}: each monitor runs it ${shell === 'yes' ? 'with' : 'without'} a shell`,
      ),
    ...[...fitResources(config).values()]
      .filter(({ fit }) => fit.check !== undefined)
      .map(
        ({ resource, fit }) =>
          `fit.check of ${resource}: the node of each copy runs it as a command every ${durationText(fit.everyMs)}`,
      ),
    ...featureConfigs.flatMap((feature) => feature.checkSentences?.(config) ?? []),
  ];
}

function parameterSentence({ check, line, name, where }: ParameterCheck): string {
  const asks = (form: AskedForm): string =>
    `its node asks ${targetText({ form }, readyAddress(form))}`;
  if (check === undefined) return 'no check';
  if (check.kind === 'wrong') return check.message;
  if (check.kind !== 'command') return asks(check);
  if (name === 'health' && line === 'image') return 'the HEALTHCHECK of its image';
  const otherwise = check.otherwise
    ? `; if there is no such program, ${asks(check.otherwise)}`
    : '';
  return `a command ${where}, without a shell${otherwise}`;
}

function healthSentence(check: HealthCheck): string {
  const { server, floating, ownAddress, isRemote, form, everyMs, runs } = check;
  const every = `every ${durationText(everyMs)}`;
  if (form.kind === 'command') return `the node of ${server} runs it as a command ${every}`;
  const own = targetText(check, ownAddress);
  if (floating === undefined || !isRemote)
    return `the node of ${server} asks it at ${own} ${every}`;
  const others = runs === 'once' ? '' : `; without ${floating.resource} at ${own}`;
  return `nodes ask ${server} at ${targetText(check, floating.address)} ${every}${others}`;
}
