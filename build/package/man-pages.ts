import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodeTable } from '../../src/api/exit-codes.ts';
import { aliases, commandTable } from '../../src/cli/command-table.ts';
import { loadCommand } from '../../src/cli/dispatch.ts';
import { type CommandDescription, describeCommand } from '../../src/cli/help/help.ts';
import { helpTopics } from '../../src/cli/help/help-topics.ts';
import { manFromMarkdown, roff, roffExample, roffInline } from './markdown-man.ts';

const root: string = join(import.meta.dirname, '../..');

/** A manual page: its file, such as `holdfast.1`, and its text. */
export interface ManPage {
  readonly file: string;
  readonly text: string;
}

interface Heading {
  readonly name: string;
  readonly section: 1 | 5 | 7 | 8;
  /** After the dash of NAME; what apropos(1) finds. */
  readonly about: string;
}

/** Pages that are documents of the project, too. */
const documents: readonly (Heading & { readonly files: readonly string[] })[] = [
  {
    name: 'holdfast.yaml',
    section: 5,
    about: 'configuration file of a holdfast cluster',
    files: ['docs/reference/configuration.md'],
  },
  {
    name: 'holdfast-concepts',
    section: 7,
    about: 'how holdfast decides where services run, and what is protected',
    files: [
      'docs/concepts/lease.md',
      'docs/concepts/protection.md',
      'docs/concepts/placement.md',
      'docs/reference/special-cases-lease.md',
      'docs/reference/special-cases-placement.md',
    ],
  },
  {
    name: 'holdfast-troubleshooting',
    section: 7,
    about: 'split brain, no quorum, failed stop: symptoms, causes, remedies',
    files: ['docs/guides/troubleshooting.md', 'docs/reference/messages.md'],
  },
  {
    name: 'holdfast-agent',
    section: 8,
    about: 'the service of a node in a holdfast cluster',
    files: ['docs/reference/holdfast-service.md'],
  },
];

/** All manual pages. `date`: of the newest change, as people write it. */
export async function manPages(date: string): Promise<readonly ManPage[]> {
  const pages = documents.map(({ files, ...heading }) => {
    const markdown = files
      .map((file) => readFileSync(join(root, file), 'utf8').replace(/^# /, '## '))
      .join('\n');
    // What stands before the first section is the description.
    const described = markdown.replace(/^.*/, '## Description');
    return page(heading, date, manFromMarkdown(described));
  });
  return [await commandPage(date), ...pages];
}

async function commandPage(date: string): Promise<ManPage> {
  const heading = {
    name: 'holdfast',
    section: 1,
    about: 'manage a high-availability cluster',
  } as const;
  const commands: string[] = [];
  for (const name of commandTable.keys()) {
    commands.push(...commandLines(name, describeCommand(name, await loadCommand(name))));
  }
  const same = [...aliases].map(([other, own]) => `${other} = ${own}`);
  return page(heading, date, [
    '.SH SYNOPSIS',
    '.B holdfast',
    '.I NOUN VERB',
    roff('[NAME] [--json] [--wait[=60s]] [--dry-run]'),
    '.br',
    '.B holdfast help',
    '[\\fICOMMAND\\fR|\\fITOPIC\\fR]',
    '.SH DESCRIPTION',
    'Talks to the agent of the node on which it runs, over',
    `.BR ${roff('/run/holdfast/agent.sock')} ;`,
    'every node gives the same answers.',
    '.SH COMMANDS',
    ...commands,
    '.SH WORDS OF OTHER TOOLS',
    'They are understood as well:',
    ...roffExample(same),
    ...[...helpTopics].flatMap(([topic, lines]) => [
      `.SH ${topic.toUpperCase()}`,
      ...lines.flatMap((line) => (line === '' ? [] : ['.PP', roff(line)])),
    ]),
    '.SH EXIT STATUS',
    ...exitCodeTable.flatMap(([code, meaning]) => ['.TP', `.B ${code}`, roff(meaning)]),
  ]);
}

function commandLines(name: string, about: CommandDescription): readonly string[] {
  return [
    `.SS "holdfast ${roff(about.usage)}"`,
    roff(about.summary),
    ...(about.description === undefined ? [] : [roff(about.description)]),
    ...[...about.arguments, ...about.flags].flatMap(([word, meaning]) => [
      '.TP',
      `\\fB${roff(word)}\\fR`,
      roffInline(meaning),
    ]),
    ...(about.examples.length === 0
      ? []
      : roffExample(about.examples.map((example) => `holdfast ${example}`))),
    ...(name === 'agent' ? ['.PP', `See ${roff('holdfast-agent')}(8).`] : []),
  ];
}

function page(heading: Heading, date: string, body: readonly string[]): ManPage {
  const { name, section, about } = heading;
  const others = [
    'holdfast(1)',
    ...documents.map((other) => `${other.name}(${other.section})`),
  ].filter((other) => other !== `${name}(${section})`);
  const lines = [
    '.\\" Made from the program and its documents. Do not edit.',
    `.TH ${roff(name.toUpperCase())} ${section} "${date}" "holdfast" "holdfast"`,
    '.SH NAME',
    `${roff(name)} \\- ${roff(about)}`,
    ...body,
    '.SH SEE ALSO',
    roff(others.join(', ')),
  ];
  return { file: `${name}.${section}`, text: `${lines.join('\n')}\n` };
}
