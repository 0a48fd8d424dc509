import type { Lack } from '../../../model/readiness/lacks.ts';
import { runProgram } from '../../../runtime/run-program.ts';

type Trouble = Omit<Lack, 'resources'>;

/** What the configuration of DRBD on this host lacks. A host that does not know the resource lacks nothing here. */
export async function drbdTrouble(drbd: string, file?: string): Promise<Trouble | undefined> {
  // The dump of a single resource leaves out what it inherits from `common`.
  const argv = ['drbdadm', ...(file === undefined ? [] : ['-c', file]), 'dump', 'all'];
  const { exitCode, stdout } = await runProgram(argv, { timeoutMs: 4000, isPatient: true });
  return exitCode === 0 ? troubleInDump(stdout, drbd) : undefined;
}

/** drbdadm prints one setting a line, and only the braces of the outermost sections in the first column. */
export function troubleInDump(dump: string, drbd: string): Trouble | undefined {
  const sections = new Map(
    [...dump.matchAll(/^(common|resource \S+) \{\n(.*?)^\}/gms)].map(([, name = '', body]) => [
      name.replaceAll('"', ''),
      body,
    ]),
  );
  const own = sections.get(`resource ${drbd}`);
  if (own === undefined) return undefined;
  const both = `${own}\n${sections.get('common') ?? ''}`;
  const setting = (name: string): string | undefined =>
    new RegExp(`^\\s+${name}\\s+(.*);`, 'm').exec(both)?.[1];
  const policy = setting('fencing') ?? 'dont-care';
  if (policy === 'dont-care' && (setting('quorum') ?? 'off') !== 'off') return undefined;
  const handlers = ['fence-peer', 'unfence-peer'].filter(
    (name) => setting(name)?.includes(`/drbd-${name}`) !== true,
  );
  const wanted = handlers.map((name) => `${name} /usr/lib/holdfast/drbd-${name};`);
  const fixes = [
    ...(policy === 'resource-and-stonith'
      ? []
      : ['`fencing resource-and-stonith;` (under net; DRBD 8.4: under disk)']),
    ...(wanted.length === 0 ? [] : [`\`handlers { ${wanted.join(' ')} }\``]),
  ];
  if (fixes.length === 0) return undefined;
  const isFrozen = policy === 'resource-and-stonith' && handlers.includes('fence-peer');
  const isSafe = policy === 'resource-and-stonith' && !isFrozen;
  const effect = isFrozen
    ? 'a primary that loses its peer freezes its writes'
    : isSafe
      ? 'a peer that was lost is never promoted again'
      : 'a node with old data may be promoted';
  return {
    text: `DRBD's resource ${drbd} is not set up for the handlers of holdfast, so ${effect}`,
    fix: `give it ${fixes.join(' and ')}, then run drbdadm adjust ${drbd}`,
  };
}
