import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { boolean } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../cluster-command.ts';
import {
  installLinks,
  type PacemakerLink,
  pacemakerLinks,
  removeLinks,
} from '../../import/pacemaker-links.ts';
import { UserError } from '../../user-error.ts';

/** Hooks and their rules for sudo have this path in their text. */
const directory = '/usr/sbin';
/** From the bundle, and from this file. */
const places: readonly string[] = ['../bin/holdfast', '../../../../bin/holdfast'];

const stateTexts: Readonly<Record<PacemakerLink['state'], string>> = {
  installed: 'installed',
  missing: 'not installed',
  foreign: 'belongs to another program',
};

export default class ResourceCommands extends ClusterCommand {
  static override summary = "Install Pacemaker's commands on this host, for hooks and scripts.";
  static override description =
    'Links attrd_updater, cibadmin, crm_attribute, crm_mon and crm_node in /usr/sbin to holdfast, for example for the hooks of SAP HANA. They work with the role of their caller. Files of Pacemaker are never replaced. Resource agents do not need this. Without a flag, shows what is installed.';
  static override examples: string[] = ['resource commands', 'resource commands --install'];
  static override flags: FlagInput<{ install: boolean | undefined; remove: boolean | undefined }> =
    {
      install: boolean({ description: 'make the links, as root' }),
      remove: boolean({ description: 'remove the links, as root' }),
    };

  async run(): Promise<{ readonly commands: readonly PacemakerLink[] }> {
    const { flags } = await this.parse(ResourceCommands);
    if (flags.install && flags.remove) {
      throw new UserError('bad-request', '--install and --remove cannot be combined');
    }
    if (flags.install) installLinks(directory, program());
    if (flags.remove) removeLinks(directory);
    const commands = pacemakerLinks(directory);
    const width = Math.max(...commands.map(({ path }) => path.length));
    for (const { path, state } of commands) this.log(`${path.padEnd(width)}  ${stateTexts[state]}`);
    return { commands };
  }
}

function program(): string {
  const paths = places.map((place) => join(import.meta.dirname, place));
  const found = paths.find((path) => existsSync(path));
  if (found !== undefined) return found;
  throw new UserError('no-input', 'bin/holdfast is missing from this installation');
}
