import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { ResourceId } from '../../../model/ids.ts';
import { programPath, runProgram } from '../../../runtime/run-program.ts';
import type { Duty, HostTroubles } from '../model/protocol.ts';
import { type Place, ruleCommands, tableCommands, tablesOf } from './duty-tables.ts';

const mac = '02:00:00:00:00:01';
const place: Place = {
  addresses: ['192.0.2.1'],
  networks: [],
  device: 'lo',
  mac,
  virtualMac: undefined,
  ownAddress: undefined,
};
const about = { id: 0, resource: 'check' as ResourceId, parameters: {}, ignored: [], round: 0 };
const holding: readonly Duty[] = [{ ...about, kind: 'close', quietMs: 0 }];
const passing: readonly Duty[] = [
  { ...about, kind: 'keep' },
  { ...about, kind: 'pass', formers: [mac], hasOwn: false },
];

export function hasNft(): boolean {
  const isIn = (directory: string): boolean =>
    statSync(join(directory, 'nft'), { throwIfNoEntry: false })?.isFile() === true;
  return programPath.split(':').some(isIn);
}

/** Has the kernel check the rules of a handover without loading them. In an unprivileged container it refuses those that change packets. */
export async function findTroubles(): Promise<HostTroubles> {
  if (!hasNft()) return { trouble: 'lacks the package nftables' };
  const passTrouble = await refusalOf(passing);
  return { trouble: passTrouble && (await refusalOf(holding)), passTrouble };
}

async function refusalOf(duties: readonly Duty[]): Promise<string | undefined> {
  const commands = duties
    .flatMap((duty) => tablesOf(duty, place))
    .flatMap((table) => [...tableCommands(table, ' { flags owner; }'), ...ruleCommands(table)]);
  const { kind, exitCode, stderr } = await runProgram(['nft', '--check', commands.join('; ')]);
  // A check that did not finish shows nothing, and the handover itself notices a refusal too.
  if (kind === 'timed-out' || exitCode !== 1) return undefined;
  const [, reason = 'no reason given'] =
    /Error: (?:Could not process rule: )?(.{1,80})/.exec(stderr) ?? [];
  return `cannot load the rules of nftables (${reason})`;
}
