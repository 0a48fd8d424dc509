import { LineCounter, parseDocument } from 'yaml';
import { isDnsLabel } from '../../features/services/model.ts';
import { oversizedTasks } from '../../features/tasks/config/oversized-tasks.ts';
import type { ClusterConfig } from '../config.ts';
import type { ConfigProblem } from './config-problem.ts';
import { doubtfulCommands, unwatchedRoutes } from './doubtful-commands.ts';
import { droppedMarks } from './dropped-marks.ts';
import { earlyAddressStops } from './early-address-stop.ts';
import { Findings } from './findings.ts';
import { notRunYet } from './not-run-yet.ts';
import { pastedSigns } from './pasted-text.ts';
import { unprovenFencing } from './unproven-fencing.ts';

/** What is valid in a configuration, and probably not meant so, in the order of the text. */
export function configRemarks(
  text: string,
  config: ClusterConfig,
  file?: string,
): readonly ConfigProblem[] {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const findings = new Findings(document, lines, file);
  for (const { offset, message, hint } of [...pastedSigns(text, document), ...droppedMarks(text)]) {
    findings.addAt(offset, [], message, hint);
  }
  const late = [
    ...notRunYet(config),
    ...unprovenFencing(config),
    ...oversizedTasks(config),
    ...doubtfulCommands(config),
    ...unwatchedRoutes(config),
    ...earlyAddressStops(config),
  ];
  for (const { path, message, hint } of late) {
    findings.add(path, message, hint);
  }
  noteStrangeTargets(config, findings);
  noteServices(config, findings);
  return findings.list();
}

function noteServices({ services = [], discovery }: ClusterConfig, findings: Findings): void {
  for (const [i, { name, check }] of services.entries()) {
    const isChecked = check !== undefined && (check.tcp || check.http !== undefined);
    if (isChecked && discovery === undefined) {
      const message = 'no node checks these addresses, so clients do not get them';
      findings.add(['services', name, 'at'], message, 'add `discovery: {}`');
    }
    const same = services
      .slice(0, i)
      .find((other) => other.name.toLowerCase() === name.toLowerCase());
    const hint = 'letters, digits and `-`, at most 63';
    if (!isDnsLabel(name)) {
      findings.addKey(['services', name], 'clients cannot find this name by DNS', hint);
    } else if (same !== undefined) {
      const message = `DNS cannot distinguish it from ${same.name}`;
      findings.addKey(['services', name], message, 'use another name');
    }
  }
}

/** Nodes need not be written down; but where others are, one that is not is probably a mistake. */
function noteStrangeTargets(
  { nodes, fencing, coordination }: ClusterConfig,
  findings: Findings,
): void {
  const names = Object.keys(nodes);
  const hint = `nodes: ${names.join(', ')}`;
  const servers = coordination?.nodes ?? [];
  const unknown = servers.filter((node) => !names.includes(node));
  if (unknown.length < servers.length) {
    for (const node of unknown) {
      const path = ['coordination', 'nodes', servers.indexOf(node)];
      findings.add(path, `${node} is not under \`nodes:\``, hint);
    }
  }
  for (const { id, targets } of fencing?.devices ?? []) {
    const strange = targets.filter(({ node }) => !names.includes(node));
    if (strange.length === targets.length) continue;
    for (const { node } of strange) {
      findings.add(['fencing', 'devices', id, 'nodes'], `${node} is not under \`nodes:\``, hint);
    }
  }
}
