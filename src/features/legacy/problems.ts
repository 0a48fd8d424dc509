import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { LEGACY_LEVEL } from '../../model/levels.ts';
import { listText } from '../../model/reason-text.ts';
import { configuredNames } from '../../model/security/http-guard.ts';
import { LEGACY_USES_MAX, type LegacyKind } from '../../model/security/legacy-http.ts';
import { spanText } from '../../model/text/duration.ts';
import type { SeenUse, Upgrade } from './model.ts';
import { legacyAccessChanges } from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the cluster does not know of an upgrade. */
    readonly upgrade?: Upgrade;
    /** Undefined: the option `legacy-http` is off. */
    readonly legacyHttp?: LegacyHttpReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly legacy: LegacyProblemCode;
  }
}

export interface LegacyHttpReport {
  /** What the ports accept. */
  readonly kinds: readonly LegacyKind[];
  /** The configuration opens such a port. That of the metrics is not in it. */
  readonly hasPorts: boolean;
  /** The option `http-names`. */
  readonly names?: string | undefined;
  readonly uses: readonly SeenUse[];
}

type LegacyProblemCode = 'legacy-http';

export const featureStatus: FeatureStatus<LegacyProblemCode> = {
  raiseEffects: (status) => legacyAccessChanges(status, status.legacyHttp),
  problems: legacyProblems,
  meanings: {
    'legacy-http':
      'the HTTP ports answer as in an older release. After 0.1.0 that includes reads under every host name, so a web page can read them through a browser.',
  },
};

/** Below `LEGACY_LEVEL` the cluster neither collects the uses nor has the option. */
function legacyProblems({ legacyHttp, facts, wallMs }: StatusReport): readonly StatusProblem[] {
  if (legacyHttp === undefined || (facts.level ?? 1) < LEGACY_LEVEL) return [];
  const { kinds, hasPorts, names, uses } = legacyHttp;
  if (!hasPorts && uses.length === 0) return [];
  const hosts = uses.filter(({ kind }) => kind === 'host').map(({ name }) => name);
  const changes = uses.flatMap((use) => changeFor(use, wallMs));
  const text = [
    kinds.includes('host')
      ? 'the HTTP ports answer reads under every host name, as in 0.1.0'
      : "Consul's API takes every data center for this one, and gives the health as text, as before the upgrade",
    ...(uses.length === 0 ? ['no client has needed that so far'] : []),
    ...(hosts.length === 0
      ? []
      : [`clients have used ${hosts.join(', ')}: keep only names that are yours`]),
    ...(uses.length < LEGACY_USES_MAX ? [] : ['there may be more, because the list is full']),
    ...(changes.length === 0
      ? []
      : [`before you end this, change the clients that ${listText(changes)}`]),
  ].join('; ');
  const all = [...configuredNames(names), ...hosts].join(',');
  const next =
    hosts.length === 0
      ? 'holdfast set legacy-http=false'
      : `holdfast set http-names='${all}' legacy-http=false`;
  return [problem('note', 'legacy-http', undefined, text, next)];
}

/** What such clients do, and what they must do instead. A host name needs no change. */
function changeFor({ kind, name, lastMs }: SeenUse, wallMs: number): readonly string[] {
  if (kind === 'host') return [];
  const [does, instead] = {
    datacenter: [`ask for dc=${name}`, 'leave it out'],
    'get-change': ['send changes by GET', 'use PUT'],
    'health-text': ['read agent/health/service as text', 'add format=text'],
  }[kind];
  return [`${does} (${instead}; noted ${spanText(Math.max(0, wallMs - lastMs))} ago)`];
}
