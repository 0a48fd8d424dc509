import { createHash } from 'node:crypto';

/* Questions to the text of `cibadmin --query`, which has one element on each line. */

function sectionOf(cib: string, name: string): string {
  return new RegExp(`<${name}>[\\s\\S]*</${name}>`).exec(cib)?.[0] ?? '';
}

/** Settings that an administrator changes in the two sections to which Pacemaker and its agents write too. */
const switches =
  /<nvpair [^>]*name="(?:standby|maintenance|maintenance-mode|stonith-enabled|fencing-enabled|no-quorum-policy|symmetric-cluster)"[^>]*>/g;

/** Changes when an administrator changes the configuration, and not with a failover. */
export function cibDigest(cib: string): string {
  const settings = sectionOf(cib, 'configuration').replace(
    /<(nodes|crm_config)>[\s\S]*?<\/\1>/g,
    (section) => section.match(switches)?.join('') ?? '',
  );
  return createHash('sha256').update(settings).digest('hex');
}

export function nodesOf(cib: string): readonly string[] {
  const nodes = /<nodes>[\s\S]*?<\/nodes>/.exec(cib)?.[0] ?? '';
  return [...nodes.matchAll(/<node [^>]*uname="([^"]*)"/g)].map(([, name = '']) => name);
}

export function hasRemoteNodes(cib: string): boolean {
  const remote = /<primitive (?=[^>]*provider="pacemaker")[^>]*type="remote"|name="remote-node"/;
  return remote.test(sectionOf(cib, 'configuration'));
}

const hold = /<nvpair [^>]*name="maintenance"[^>]*\/>/g;

/** The number of nodes with the transient attribute `maintenance`. */
export function heldNodes(cib: string): number {
  return sectionOf(cib, 'status').match(hold)?.length ?? 0;
}

/** The same CIB without those attributes. */
export function withoutHold(cib: string): string {
  return cib.replace(/<status>[\s\S]*<\/status>/, (status) => status.replace(hold, ''));
}

/** The actions in the output of crm_simulate(8) that interrupt a running service, as `Stop web (alpha)`. */
export function disturbances(simulation: string): readonly string[] {
  const summary = simulation.split('Transition Summary:')[1]?.split(/\n\S/)[0] ?? '';
  return summary
    .split('\n')
    .map((line) =>
      line
        .replace(/^\s*\*/, '')
        .replace(/\s+/g, ' ')
        .replace('( ', '(')
        .replace(' )', ')')
        .trim(),
    )
    .filter((line) => /^(?:Stop|Move|Restart|Recover|Demote|Re-promote|Migrate|Fence) /.test(line));
}
