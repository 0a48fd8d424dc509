import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { boolean, string } from '@oclif/core/flags';
import type { FlagInput, OptionFlag } from '@oclif/core/interfaces';
import { socketPath } from '../../client/socket-file.ts';
import { nodeDirectories } from '../../model/nodes/node-directories.ts';
import type { AddReport } from '../../provision/remote/add-node.ts';
import type { ClusterSide } from '../../provision/remote/cluster-side.ts';
import type { PackageSource } from '../../provision/remote/package-source.ts';
import type { WantedHost } from '../../provision/remote/survey.ts';
import type { SshOptions } from '../../provision/ssh/ssh-session.ts';
import { safeText } from '../../screen/safe-text.ts';
import { dryRunFlag } from '../flags.ts';
import { invoker } from '../invoker.ts';
import { confirmGone, type GoneFlags } from '../nodes/confirm-gone.ts';
import { SshCommand } from '../set-up/ssh-command.ts';
import {
  type PackageFlags,
  packageFlags,
  readHosts,
  type SshFlags,
  sshFlags,
  sshOptions,
} from '../set-up/ssh-flags.ts';
import { UserError } from '../user-error.ts';

export interface AddFlags extends SshFlags, PackageFlags {
  via: string | undefined;
  install: boolean | undefined;
  'dry-run': boolean;
}

/** A flag for commands that talk to a cluster, also from a machine that is none of its nodes. */
export function viaFlag(): OptionFlag<string | undefined> {
  return string({
    description: 'a node of the cluster to connect to; by default this machine is one',
    helpValue: '[USER@]HOST[:PORT]',
  });
}

/** A command that makes a host a node of a cluster. */
export abstract class AddCommand extends SshCommand {
  static override flags: FlagInput<AddFlags> = {
    via: viaFlag(),
    ...packageFlags(),
    install: boolean({
      description:
        'install the packages of all configured services, or of none; by default of well-known ones, such as nginx',
      allowNo: true,
    }),
    ...sshFlags(),
    'dry-run': dryRunFlag(),
  };

  protected async addHost(
    text: string,
    flags: AddFlags & Partial<GoneFlags>,
    replaces?: string,
  ): Promise<AddReport> {
    const host = await readHost(text, '', 'holdfast node add root@delta');
    const { addNode } = await import('../../provision/remote/add-node.ts');
    const { readSource } = await import('../../provision/remote/package-source.ts');
    const source = readSource(flags);
    const ssh = sshOptions(flags);
    const { side, close } = await clusterBy(flags.via, ssh);
    let scratch: string | undefined;
    const ownPackage = async (): Promise<PackageSource | undefined> => {
      const { repack } = await import('../../provision/remote/repack.ts');
      scratch = mkdtempSync('/var/tmp/holdfast.');
      return repack(scratch);
    };
    const report = await addNode({
      cluster: side,
      host,
      package: source,
      ownPackage: flags.via === undefined ? ownPackage : undefined,
      ssh,
      dryRun: flags['dry-run'],
      installs: flags.install === undefined ? 'known' : flags.install ? 'all' : 'none',
      replaces,
      confirmGone: (status, node) => confirmGone(status, node, { yes: false, ...flags }),
      say: (it) => {
        if (it.state !== 'doing') this.log(safeText(`${it.host}: ${it.text}`));
      },
    }).finally(() => {
      close();
      if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
    });
    await this.showEnd(report, [endLine(report)]);
    return report;
  }
}

export async function readHost(text: string, flag: string, hint: string): Promise<WantedHost> {
  const [host, ...others] = await readHosts([text]);
  if (host !== undefined && others.length === 0) return host;
  throw new UserError('bad-request', `${flag}'${text}' is not a single host`, hint);
}

/** The cluster of this machine, or the one to which the named host belongs. */
export async function clusterBy(
  via: string | undefined,
  ssh: SshOptions,
): Promise<{ readonly side: ClusterSide; readonly close: () => void }> {
  if (via === undefined) {
    const { LocalCluster } = await import('../../provision/remote/local-cluster.ts');
    const directories = nodeDirectories(process.env);
    const socket = socketPath(process.env);
    const isNode = existsSync(join(directories.etc, 'node.json'));
    if (isNode || existsSync(socket)) {
      return { side: new LocalCluster({ directories, socket, by: invoker() }), close: () => {} };
    }
    const message = 'this machine is not a node of a cluster: name a node to connect to';
    throw new UserError('bad-request', message, '--via root@alpha');
  }
  const member = await readHost(via, '--via: ', '--via root@alpha');
  const { openHosts } = await import('../../provision/remote/survey.ts');
  const { RemoteCluster } = await import('../../provision/remote/cluster-side.ts');
  const { open, faults } = await openHosts([member], ssh);
  const [opened] = open;
  if (opened === undefined) {
    const [fault] = faults;
    throw new UserError('unavailable', `--via: ${fault?.host}: ${fault?.text}`, fault?.fix);
  }
  return { side: new RemoteCluster(opened.remote), close: () => opened.remote.close() };
}

function endLine({ outcome, changed, node, steps }: AddReport): string {
  switch (outcome) {
    case 'unfit':
      return '';
    case 'planned':
      return changed ? `would be done: ${steps.join(', ')}` : 'unchanged';
    case 'done':
      return changed ? `${node} is a node of the cluster` : 'unchanged';
    case 'incomplete':
      return 'fix the reported problems and run the same command again';
  }
}
