import { resolve } from 'node:path';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { readHosts, type SshFlags, sshFlags, sshOptions } from '../../../cli/set-up/ssh-flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { WantedHost } from '../../../provision/remote/survey.ts';
import type { SshOptions } from '../../../provision/ssh/ssh-session.ts';
import type { AdoptionRecord } from '../provision/adoption-record.ts';

export interface HostFlags extends SshFlags {
  nodes: string[];
}

export function hostFlags(): FlagInput<HostFlags> {
  return {
    nodes: string({
      description: 'all servers; by default those of the earlier holdfast adopt',
      helpValue: '[NAME=][USER@]HOST[:PORT],…',
      multiple: true,
      default: [],
    }),
    ...sshFlags(),
  };
}

export interface AdoptedHosts {
  readonly hosts: readonly WantedHost[];
  readonly ssh: SshOptions;
  readonly hostsOf: (record: AdoptionRecord) => Promise<readonly WantedHost[]>;
}

/** The hosts that the flags name, or else those that an earlier command has left on this machine. */
export async function adoptedHosts(flags: HostFlags, words: string): Promise<AdoptedHosts> {
  const hostsOf = (record: AdoptionRecord) => readHosts(record.hosts);
  const named = await readHosts(flags.nodes);
  const record = named.length > 0 ? undefined : await onlyAdoption(words);
  const file = flags['ssh-config'] ?? record?.sshConfig;
  return {
    hosts: record === undefined ? named : await hostsOf(record),
    ssh: sshOptions({ ...flags, 'ssh-config': file && resolve(file) }),
    hostsOf,
  };
}

async function onlyAdoption(words: string): Promise<AdoptionRecord> {
  const { knownAdoptions } = await import('../provision/adoption-record.ts');
  const known = knownAdoptions();
  const [record] = known;
  if (record === undefined) {
    throw new UserError(
      'bad-request',
      'no servers are named',
      `holdfast ${words} --nodes root@alpha,root@bravo`,
    );
  }
  if (known.length === 1) return record;
  const choices = known.map(({ hosts }) => `--nodes ${hosts.join(',')}`);
  throw new UserError(
    'bad-request',
    `${known.length} clusters were adopted from this machine`,
    `name one: ${choices.join(' or ')}`,
  );
}
