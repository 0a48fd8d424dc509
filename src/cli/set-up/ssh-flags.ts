import { integer, string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { DEFAULT_PORT } from '../../model/network/member-links.ts';
import type { WantedHost } from '../../provision/remote/survey.ts';
import type { SshOptions } from '../../provision/ssh/ssh-session.ts';
import { isAtTerminal } from '../confirm.ts';
import { switchFlag } from '../flags.ts';
import { UserError } from '../user-error.ts';
import { hostKeyAsker } from './ask-host-key.ts';

/** The flags of the commands that work on hosts over SSH. */
export interface SshFlags {
  'ssh-config': string | undefined;
  'accept-new-host-keys': boolean;
}

export function sshFlags(): FlagInput<SshFlags> {
  return {
    'ssh-config': string({
      description: 'SSH configuration file to use instead of ~/.ssh/config',
      helpValue: 'FILE',
    }),
    'accept-new-host-keys': switchFlag(
      'accept and store unknown host keys; changed keys are still refused',
    ),
  };
}

export interface PackageFlags {
  package: string | undefined;
  repository: string | undefined;
  'repository-key': string | undefined;
}

export function packageFlags(): FlagInput<PackageFlags> {
  return {
    package: string({
      description: 'deb, rpm or tarball to install, unless holdfast is installed already',
      helpValue: 'FILE',
    }),
    repository: string({
      description: 'signed package repository to add to the servers and install from',
      helpValue: 'URL',
    }),
    'repository-key': string({
      description: 'public key that signs the repository',
      helpValue: 'FILE',
    }),
  };
}

export function sshOptions(flags: SshFlags): SshOptions {
  return {
    configFile: flags['ssh-config'],
    acceptNewHostKeys: flags['accept-new-host-keys'],
    trusts: isAtTerminal() ? hostKeyAsker() : undefined,
  };
}

export interface BuildFlags extends PackageFlags {
  link: string[];
  port: number;
}

export function buildFlags(): FlagInput<BuildFlags> {
  return {
    ...packageFlags(),
    link: string({
      description:
        'network to use as a path, may be repeated; by default all that the servers share',
      helpValue: '[NAME=]NETWORK',
      multiple: true,
      default: [],
    }),
    port: integer({
      description: 'UDP and TCP port of the nodes',
      min: 1,
      max: 65_535,
      default: DEFAULT_PORT,
    }),
  };
}

/** Hosts from `[NAME=][USER@]HOST[:PORT]`, several of them in one text with commas in between. */
export async function readHosts(texts: readonly string[]): Promise<readonly WantedHost[]> {
  const { parseSshTarget } = await import('../../provision/ssh/ssh-settings.ts');
  return texts
    .flatMap((text) => text.split(','))
    .filter((text) => text.trim() !== '')
    .map((text) => {
      const equals = text.indexOf('=');
      const target = parseSshTarget(text.slice(equals + 1).trim());
      if (target !== undefined) {
        return { node: equals < 0 ? undefined : text.slice(0, equals).trim(), target };
      }
      throw new UserError(
        'bad-request',
        `'${text}' is not [NAME=][USER@]HOST[:PORT]`,
        'root@alpha',
      );
    });
}

/** Networks from `[NAME=]ADDRESS/PREFIX`. */
export async function readNetworks(
  texts: readonly string[],
): Promise<readonly { readonly link: string; readonly network: string }[]> {
  const { parseNetwork } = await import('../../model/network/networks.ts');
  return texts.map((text, i) => {
    const equals = text.indexOf('=');
    const network = parseNetwork(text.slice(equals + 1));
    if (network !== undefined)
      return { link: equals < 0 ? `net${i}` : text.slice(0, equals), network };
    const message = `--link: '${text}' is not [NAME=]NETWORK/PREFIX`;
    throw new UserError('bad-request', message, '--link net0=192.0.2.0/24');
  });
}

export function installFlag(): ReturnType<typeof switchFlag> {
  return switchFlag('install missing packages of the configured services, such as nginx');
}
