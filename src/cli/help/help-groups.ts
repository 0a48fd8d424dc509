import { registry } from '../../sections/registry.ts';
import { commandFeatures } from '../feature-commands.ts';

/** The first screen of help: an administrator looks, acts on a service, on a node, and on the cluster. */
export const usualCommands: readonly string[] = [
  'status',
  'why',
  'events',
  'logs',
  'doctor',
  'resource restart',
  'resource move',
  'resource cleanup',
  'apply',
  'node standby',
  'node online',
  'node reboot',
  'node replace',
  'cluster create',
  'cluster patch',
  'cluster upgrade',
  'alert create',
  'backup create',
];

export type HelpSubject = 'resources' | 'services' | 'nodes' | 'cluster' | 'state' | 'tools';

type CommandGroup = readonly [subject: HelpSubject, words: readonly string[]];

const general: readonly (readonly [subject: HelpSubject, words: string])[] = [
  ['resources', 'resource group clone template tag rule defaults ticket'],
  ['services', 'lock run'],
  ['nodes', 'node attribute link quorum fence leave agent arbiter'],
  ['cluster', 'cluster config apply set maintenance simulate backup import'],
  ['state', 'status why top events logs timeline relations graph audit metrics query'],
  ['tools', 'doctor report drill check wait decision replay completion'],
];

/** The first words of all commands, by subject. */
export const commandGroups: readonly CommandGroup[] = general.map(([subject, list]) => {
  const words = list.split(' ');
  for (const { noun, after } of commandFeatures.filter((it) => it.subject === subject)) {
    if (words.includes(noun)) continue;
    const before = words.indexOf(after?.overview ?? '');
    words.splice(before < 0 ? words.length : before + 1, 0, noun);
  }
  return [subject, subject === 'cluster' ? [...words, ...sectionNouns()] : words];
});

function sectionNouns(): readonly string[] {
  const words = registry.flatMap(({ commandLines = [] }) => commandLines.map((line) => line.words));
  return [...new Set(words.map((line) => line.split(' ')[0] ?? line))];
}
