import { LineCounter } from 'yaml';
import { unusable } from '../../agents/unusable-agents.ts';
import type { ClusterConfig } from '../../config.ts';
import { allPrimitives } from '../../resources/resources.ts';
import type { ConfigProblem } from '../config-problem.ts';
import { droppedMarks } from '../dropped-marks.ts';
import { featureConfigs, writtenPath } from '../feature-config.ts';
import { Findings } from '../findings.ts';
import { parseChecked } from '../parse-checked.ts';
import { pastedSigns } from '../pasted-text.ts';
import type { LateProblem } from '../problem-at.ts';
import { configHazards } from './config-hazards.ts';
import { healthRemarks } from './health-remarks.ts';
import { notRunYet } from './not-run-yet.ts';
import { unprovenFencing } from './unproven-fencing.ts';

/** What is valid in a configuration, and probably not meant so, in the order of the text. `more`: what the caller has found. */
export function configRemarks(
  text: string,
  config: ClusterConfig,
  file?: string,
  more: readonly LateProblem[] = [],
): readonly ConfigProblem[] {
  const lines = new LineCounter();
  const document = parseChecked(text, lines);
  const findings = new Findings(document, lines, file, writtenPath);
  for (const { offset, message, hint } of [...pastedSigns(text, document), ...droppedMarks(text)]) {
    findings.addAt(offset, [], message, hint);
  }
  const late = [
    ...notRunYet(config),
    ...unusableResources(config),
    ...unprovenFencing(config),
    ...unwatchedRoutes(config),
    ...configHazards(config),
    ...healthRemarks(config),
    ...more,
  ];
  for (const { path, message, hint } of late) {
    findings.add(path, message, hint);
  }
  noteStrangeTargets(config, findings);
  for (const feature of featureConfigs) feature.remark?.(config, findings);
  return findings.list();
}

function unusableResources(config: ClusterConfig): readonly LateProblem[] {
  return allPrimitives(config).flatMap((primitive) => {
    const { why, instead: hint } = unusable(primitive) ?? {};
    if (why === undefined || hint === undefined) return [];
    return [{ path: ['resources', primitive.id, 'agent'], message: `cannot work: ${why}`, hint }];
  });
}

/** Nodes need not be written down; but where others are, one that is not is probably a mistake. */
function noteStrangeTargets({ nodes, fencing }: ClusterConfig, findings: Findings): void {
  const names = Object.keys(nodes);
  const hint = `nodes: ${names.join(', ')}`;
  for (const { id, targets } of fencing?.devices ?? []) {
    const strange = targets.filter(({ node }) => !names.includes(node));
    if (strange.length === targets.length) continue;
    for (const { node } of strange) {
      findings.add(['fencing', 'devices', id, 'nodes'], `${node} is not under \`nodes:\``, hint);
    }
  }
}

/** Reports the script that earlier versions of `import keepalived` wrote for routes: it adds them once, and then sleeps. */
function unwatchedRoutes(config: ClusterConfig): readonly LateProblem[] {
  const once = /^ip (?:-6 )?route add .*\|\| exit\n(?:.*\n)*while :; do sleep 3600 /m;
  return allPrimitives(config)
    .filter(({ parameters }) => once.test(parameters.command ?? ''))
    .map(({ id }) => ({
      path: ['resources', id],
      message: 'its routes are lost when their device goes down for a moment',
      hint: 'import the keepalived.conf again, and take this resource from the new text',
    }));
}
