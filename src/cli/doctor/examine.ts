import { hostname } from 'node:os';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { commandFeatures } from '../feature-commands.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { missingBecause } from '../logs/node-journal.ts';
import { isFromSharedWitness } from '../shared-witness.ts';
import { ageingFindings } from './ageing-findings.ts';
import { clusterFindings } from './cluster-findings.ts';
import { failoverFindings, strandedNow } from './failover.ts';
import type { Examination, ExaminedHost, Finding } from './finding.ts';
import { hostFindings } from './host-findings.ts';
import { settingFindings } from './setting-findings.ts';
import { upgradeFindings } from './upgrade-findings.ts';

const severities: readonly Finding['severity'][] = ['fault', 'warning', 'note'];

/** Lets all nodes check their hosts in parallel; without an agent only this host. */
export async function examine(
  client: ControlClient,
  node: string | undefined,
): Promise<Examination> {
  const wallMs = Date.now();
  try {
    const [status, { config }] = await Promise.all([client.status(), client.config()]);
    const known = nodeNames(status);
    if (node !== undefined) checkKnown('node', node, known);
    const asked = node === undefined ? known : [node];
    const missing: Examination['missing'][number][] = [];
    const hosts = await Promise.all(
      asked.map(async (name): Promise<readonly ExaminedHost[]> => {
        try {
          const { value, clock } = await client.checkUp(name);
          return [{ node: name, checkUp: value, clock }];
        } catch (error) {
          const isShared = isFromSharedWitness(error);
          missing.push({
            node: name,
            reason: missingBecause(error),
            ...(isShared && { isShared }),
          });
          return [];
        }
      }),
    );
    const stranded = await strandedNow(client, status, config);
    const { events } = await client.events(0, 10_000, 0);
    const upgraded = await upgradeFindings(config, status, events, client);
    const answered = hosts.flat().map((host) => host.node);
    const tests = commandFeatures.map((it) => it.findings?.(client, status, answered) ?? []);
    const tested = (await Promise.all(tests)).flat();
    return { status, config, hosts: hosts.flat(), missing, wallMs, stranded, upgraded, tested };
  } catch (error) {
    const isDown = error instanceof ClusterError && ['unavailable', 'timeout'].includes(error.code);
    if (!isDown) throw error;
    const nothing = { status: undefined, config: undefined, missing: [] } as const;
    const trouble = { message: error.message, hint: error.hint };
    return { ...nothing, trouble, hosts: [await ownHost()], wallMs };
  }
}

async function ownHost(): Promise<ExaminedHost> {
  const { ownView } = await import('../../host-answers/own-view.ts');
  const { checkUp } = await import('../../host-answers/check-up/check-up.ts');
  const view = ownView();
  return { node: view.self || hostname(), checkUp: await checkUp(view), clock: undefined };
}

/** Everything that is wrong, the worst first. */
export function diagnose(examination: Examination): readonly Finding[] {
  const found = [
    ...clusterFindings(examination),
    ...failoverFindings(examination),
    ...examination.hosts.flatMap((host) => hostFindings(host, examination.status)),
    ...settingFindings(examination),
    ...ageingFindings(examination),
    ...(examination.tested ?? []),
    ...(examination.upgraded ?? []),
  ];
  return severities.flatMap((severity) => found.filter((item) => item.severity === severity));
}
