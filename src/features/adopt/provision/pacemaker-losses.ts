import { runProgram } from '../../../programs/run-program.ts';

const timeoutMs = 15_000;

/** Asks the Pacemaker of this host which resources stop with a node. Undefined: it does not say. */
export async function pacemakerStops(node: string): Promise<readonly string[] | undefined> {
  const votes = await runProgram(['corosync-quorumtool', '-s'], { timeoutMs });
  const isQuorate = keepsQuorum(votes.stdout);
  if (isQuorate === undefined) return undefined;
  const question = [`--node-fail=${node}`, `--quorum=${isQuorate}`, '--output-as=xml'];
  const argv = ['crm_simulate', '--live-check', '--simulate', ...question];
  return endedResources((await runProgram(argv, { timeoutMs })).stdout);
}

/** Whether corosync has a quorum without one vote. With a tie breaker that depends on the node. */
export function keepsQuorum(report: string): boolean | undefined {
  const total = /^Total votes: +(\d+)/m.exec(report)?.[1];
  const needed = /^Quorum: +(\d+)/m.exec(report)?.[1];
  if (total === undefined || needed === undefined) return undefined;
  if (Number(total) > Number(needed)) return true;
  return report.includes('AutoTieBreaker') ? undefined : false;
}

/** The resources that are active, or promoted, only before the transition in the XML of crm_simulate(8). */
export function endedResources(simulation: string): readonly string[] | undefined {
  const [before = '', after] = simulation.split('<revised_cluster_status>');
  if (after === undefined) return undefined;
  const ended = (mark: RegExp): readonly string[] => {
    const left = resourcesWith(mark, after);
    return resourcesWith(mark, before).filter((id) => !left.includes(id));
  };
  return [...new Set([...ended(/ active="true"/), ...ended(/ role="(?:Promoted|Master)"/)])];
}

function resourcesWith(mark: RegExp, xml: string): readonly string[] {
  return [...xml.matchAll(/<resource id="([^":]*)[^>]*>/g)]
    .filter(([tag]) => mark.test(tag) && !tag.includes('resource_agent="stonith:'))
    .map(([, id = '']) => id);
}
