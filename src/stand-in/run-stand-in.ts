import { ClusterError } from '../client/cluster-error.ts';
import { attrdUpdater } from './attrd-updater.ts';
import { cibadmin } from './cibadmin.ts';
import { crmAttribute, promotionScore } from './crm-attribute.ts';
import { crmMon } from './crm-mon.ts';
import { crmNode } from './crm-node.ts';
import { crmResource } from './crm-resource.ts';
import { UsageError } from './options.ts';
import { exit, type StandIn, type StandInContext, StandInError } from './stand-in.ts';

/** Agents ask for it to learn how they may ask for more; nothing of a version is promised. */
const pacemakerd: StandIn = (_argv, { print }) => {
  print('Pacemaker 2.1.5 (as holdfast stands in for it)');
  return Promise.resolve(exit.ok);
};

const help: StandIn = (_argv, { print }) => {
  print('holdfast answers this command of Pacemaker. The supported options are in its manual,');
  print('page "Resource agents", section "Commands of Pacemaker".');
  return Promise.resolve(exit.ok);
};

/** Options that every command has. */
const common: ReadonlyMap<string, StandIn> = new Map([
  ['--version', pacemakerd],
  ['-$', pacemakerd],
  ['--help', help],
  ['-?', help],
]);

const refused =
  (hint: string): StandIn =>
  () =>
    Promise.reject(new StandInError(exit.unimplemented, `holdfast has no such command; ${hint}`));

/** The commands of Pacemaker that agents call. */
export const standIns: Readonly<Record<string, StandIn>> = {
  crm_attribute: crmAttribute,
  crm_master: promotionScore,
  attrd_updater: attrdUpdater,
  crm_node: crmNode,
  crm_resource: crmResource,
  crm_mon: crmMon,
  pacemakerd,
  cibadmin,
  stonith_admin: refused('see "holdfast help fence"'),
};

/** The call of a command of Pacemaker, and its caller. */
export interface CommandLine {
  readonly name: string;
  readonly argv: readonly string[];
  readonly environment: StandInContext['environment'];
}

export interface CommandAnswer {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a stand-in to its end; everything that goes wrong is an answer, too. */
export async function runStandIn(
  { name, argv, environment }: CommandLine,
  cluster: Omit<StandInContext, 'environment' | 'print'>,
): Promise<CommandAnswer> {
  let stdout = '';
  const print = (line: string): void => {
    stdout += `${line}\n`;
  };
  try {
    const standIn = Object.hasOwn(standIns, name) ? standIns[name] : undefined;
    if (standIn === undefined) throw new UsageError('there is no such command');
    const run = common.get(argv.join(' ')) ?? standIn;
    const exitCode = await run(argv, { ...cluster, environment, print });
    return { exitCode, stdout, stderr: '' };
  } catch (error) {
    const words = error instanceof Error ? error.message : String(error);
    const hint = error instanceof ClusterError && error.hint ? `  hint: ${error.hint}\n` : '';
    return { exitCode: exitCodeOf(error), stdout, stderr: `${name}: ${words}\n${hint}` };
  }
}

function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError) return exit.usage;
  if (error instanceof StandInError) return error.code;
  if (!(error instanceof ClusterError)) return exit.error;
  if (error.code === 'not-found') return exit.noSuch;
  if (error.code === 'denied') return exit.denied;
  return error.code === 'timeout' ? exit.timeout : exit.unavailable;
}
