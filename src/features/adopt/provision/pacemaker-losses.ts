import { runProgram } from '../../../runtime/for-commands/run-program.ts';

const timeoutMs = 15_000;

/** The XML of crm_simulate 3.0.0 lacks the state after the transition, so crm_mon reads that from the resulting CIB. */
const simulation = `directory=$(mktemp -d) || exit
trap 'rm -rf "$directory"' EXIT
trap 'exit 1' TERM
export CIB_shadow_dir="$directory" TMPDIR="$directory"
crm_simulate --live-check --simulate --node-fail="$1" --quorum="$2" --save-output="$directory/after" >/dev/null &&
  CIB_file="$directory/after" crm_mon --output-as=xml`;

/** Asks the Pacemaker of this host which resources stop with a node. Undefined: it does not say. */
export async function pacemakerStops(node: string): Promise<readonly string[] | undefined> {
  const votes = await runProgram(['corosync-quorumtool', '-s'], { timeoutMs });
  const isQuorate = keepsQuorum(votes.stdout);
  if (isQuorate === undefined) return undefined;
  const [before, after] = await Promise.all([
    runProgram(['crm_mon', '--output-as=xml'], { timeoutMs }),
    runProgram(['sh', '-c', simulation, 'sh', node, String(isQuorate)], { timeoutMs }),
  ]);
  // Without one of its nodes it survives less than usual, which must not become the measure for holdfast.
  if (/<node [^>]* online="false"/.test(before.stdout)) return undefined;
  return before.exitCode === 0 && after.exitCode === 0
    ? endedResources(before.stdout, after.stdout)
    : undefined;
}

/** Whether corosync has a quorum without one vote. With a tie breaker that depends on the node. */
export function keepsQuorum(report: string): boolean | undefined {
  const total = /^Total votes: +(\d+)/m.exec(report)?.[1];
  const needed = /^Quorum: +(\d+)/m.exec(report)?.[1];
  if (total === undefined || needed === undefined) return undefined;
  if (Number(total) > Number(needed)) return true;
  return report.includes('AutoTieBreaker') ? undefined : false;
}

/** The resources that are active, or promoted, only in the first of two reports of crm_mon(8). */
export function endedResources(before: string, after: string): readonly string[] {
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
