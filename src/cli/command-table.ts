import type { Command } from '@oclif/core/command';
import type { Config } from '@oclif/core/config';
import { registry } from '../sections/registry.ts';
import type { Section } from '../sections/section.ts';
import type { ClusterCommand } from './cluster-command.ts';
import { commandFeatures } from './feature-commands.ts';
import { type LoadCommand, loadVerb } from './load-verbs.ts';

export type CommandClass = Omit<Command.Class, 'prototype'> &
  (new (
    argv: string[],
    config: Config,
  ) => ClusterCommand);

/** The flags of a command: its own, then those that all of its kind have. */
export function flagsOf({ flags, baseFlags }: CommandClass): Command.Class['flags'] {
  return { ...flags, ...baseFlags };
}

/** Commands of one word, each in the file of its name. */
const single =
  'status why events logs doctor relations graph drill report timeline audit metrics top query wait run check apply ' +
  'simulate replay defaults set fence leave completion agent';

const verbs: Readonly<Record<string, string>> = {
  decision: 'list show export',
  node: 'list standby online maintenance add replace reboot poweroff role attribute set remove',
  resource:
    'list show create set delete start stop restart move ban unban agents commands describe debug cleanup refresh data manage unmanage maintenance',
  group: 'create add remove order dissolve',
  clone: 'create dissolve',
  template: 'list create set delete',
  tag: 'list add remove',
  attribute: 'list',
  rule: 'list prefer avoid never only together apart order add delete',
  ticket: 'list standby',
  config: 'show history rollback edit check diff schema parts delete-part',
  fence: 'status test history create init set levels delete confirm',
  import: 'keepalived pacemaker',
  maintenance: 'on off',
  backup: 'create show restore',
  quorum: 'recover status override',
  link: 'status set delete',
  cluster: 'destroy create init join status start stop upgrade token replace-ca',
};

/** Long commands with a file of their own, such as `commands/node/add.ts`. The others are in the file of their noun. */
const long: ReadonlySet<string> = new Set([
  ...['node add', 'node replace', 'attribute list', 'config edit', 'config check'],
  ...['resource list', 'resource create', 'resource set', 'resource delete', 'resource agents'],
  ...['resource describe', 'resource debug', 'import keepalived', 'import pacemaker'],
  ...['resource show', 'resource commands', 'resource data', 'config parts', 'config delete-part'],
  ...['backup create', 'backup show', 'backup restore'],
  ...(verbs.cluster ?? '').split(' ').map((verb) => `cluster ${verb}`),
]);

function loadOf(noun: string, verb: string): LoadCommand {
  if (long.has(`${noun} ${verb}`)) return () => import(`./commands/${noun}/${verb}.ts`);
  return loadVerb(verb, () => import(`./commands/${noun}-commands.ts`));
}

type Entry = readonly [words: string, load: LoadCommand];

/** Every command by its words. Each file is loaded only when its command is run. */
export const commandTable: ReadonlyMap<string, LoadCommand> = new Map([
  ...withFeatures([
    ...single.split(' ').map((word): Entry => [word, () => import(`./commands/${word}.ts`)]),
    ...Object.entries(verbs).flatMap(([noun, list]) =>
      list.split(' ').map((verb): Entry => [`${noun} ${verb}`, loadOf(noun, verb)]),
    ),
  ]),
  ...registry.flatMap(commandsOf),
]);

/** Adds the commands of the features, each after the others of its noun. */
function withFeatures(general: readonly Entry[]): readonly Entry[] {
  const all = [...general];
  const endOf = (noun: string | undefined): number | undefined => {
    const last = all.findLastIndex(([words]) => words.startsWith(`${noun} `));
    return last < 0 ? undefined : last + 1;
  };
  for (const { commands, after, before } of commandFeatures) {
    const place = all.findIndex(([words]) => words === before);
    if (place >= 0) {
      all.splice(place, 0, ...Object.entries(commands));
      continue;
    }
    for (const entry of Object.entries(commands)) {
      all.splice(endOf(entry[0].split(' ')[0]) ?? endOf(after?.list) ?? all.length, 0, entry);
    }
  }
  return all;
}

function commandsOf({ name, requests, commandLines = [] }: Section): readonly Entry[] {
  return commandLines.map((line) => [
    line.words,
    async () => {
      const { sectionCommand } = await import('./section-command.ts');
      return { default: sectionCommand(name, requests[line.request]?.kind ?? 'read', line) };
    },
  ]);
}

/** Words of other tools, and the ones that holdfast has for the same. */
export const aliases: ReadonlyMap<string, string> = new Map([
  ['resource enable', 'resource start'],
  ['resource disable', 'resource stop'],
  ['resource remove', 'resource delete'],
  ['resource status', 'status'],
  ['stonith fence', 'fence'],
  ['stonith confirm', 'fence confirm'],
  ['stonith history', 'fence history'],
  ['stonith status', 'fence status'],
  ['fence list', 'fence status'],
  ['node fence', 'fence'],
  ['node drain', 'node standby'],
  ['node unstandby', 'node online'],
  ['node status', 'node list'],
  ['node delete', 'node remove'],
  ['cluster setup', 'cluster create'],
  ['node join', 'cluster join'],
  ['cluster leave', 'leave'],
  ['config verify', 'config check'],
  ['config validate', 'config check'],
  ['explain', 'why'],
  ['plan', 'simulate'],
  ['alert show', 'alert list'],
  ['alert update', 'alert set'],
  ['alert remove', 'alert delete'],
  ['constraint list', 'rule list'],
  ['constraint delete', 'rule delete'],
  ['rule remove', 'rule delete'],
  ['resource clear', 'resource unban'],
  ['resource update', 'resource set'],
  ['resource meta', 'resource set'],
  ['resource group', 'group create'],
  ['resource ungroup', 'group dissolve'],
  ['resource clone', 'clone create'],
  ['resource unclone', 'clone dissolve'],
  ['resource defaults', 'defaults'],
  ['stonith create', 'fence create'],
  ['stonith update', 'fence set'],
  ['stonith delete', 'fence delete'],
  ['group list', 'resource list'],
  ['clone list', 'resource list'],
  ['attribute set', 'node attribute'],
  ['tag create', 'tag add'],
  ['tag delete', 'tag remove'],
  ['link add', 'link set'],
  ['link remove', 'link delete'],
  ['service status', 'service list'],
  ['task start', 'task run'],
  ['task status', 'task list'],
]);
