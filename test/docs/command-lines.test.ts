import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flagsOf } from '../../src/cli/command-table.ts';
import { loadCommand, readCommandLine } from '../../src/cli/dispatch.ts';
import { instanceId } from '../../src/model/ids.ts';
import { promotionAttribute } from '../../src/model/status.ts';
import { ServedCluster } from '../cli/support/served-cluster.ts';

const tell = ['node', 'attribute', 'alpha'];
const root = join(import.meta.dirname, '../..');
const folders = ['docs', 'examples'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
    (name) => `${folder}/${name}`,
  ),
);
const pages = ['README.md', ...folders.filter((name) => name.endsWith('.md'))];

/** What a page tells to type: lines of code, and code within a line. */
function commandsIn(page: string): readonly string[] {
  const text = readFileSync(join(root, page), 'utf8').replaceAll(/ \\\n +/g, ' ');
  const blocks = [...text.matchAll(/^ {4,}(?:[a-z,]*[$#] )?(holdfast .*)$/gm)];
  const inline = [...text.matchAll(/`(holdfast [^`]*)`/g)];
  return [...blocks, ...inline].map(([, command = '']) => command.replace(/ {2,}#.*$/, ''));
}

/** The words of a shell, as far as documents use it. */
function wordsOf(command: string): readonly string[] {
  const [own = ''] = command.split(/ (?:\||>|<|&&|;) /);
  return [...own.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map((match) => match.slice(1).join(''));
}

/** A flag of a command line that its command does not have. */
async function unknownFlag(words: readonly string[]): Promise<string | undefined> {
  const line = readCommandLine(words);
  if (line.kind !== 'command') return undefined;
  const command = await loadCommand(line.words);
  const known = new Set([
    ...Object.entries(flagsOf(command)).flatMap(([name, { char }]) => [`--${name}`, `-${char}`]),
    ...(command.enableJsonFlag ? ['--json'] : []),
  ]);
  return line.rest
    .filter((word) => /^--?[a-z]/.test(word))
    .map((word) => word.split(/[=[\]]/)[0] ?? word)
    .find((flag) => !known.has(flag));
}

describe('commands in the documents', () => {
  test.each(pages)('%s: each exists, with its flags', async (page) => {
    for (const command of commandsIn(page)) {
      const words = wordsOf(command).slice(1);
      // `holdfast resource create …` speaks of the command as such.
      const said = words.filter((word) => !/^(?:…|\.\.\.)$/.test(word));
      if (said.length === 0 || said[0] === 'NOUN') continue;
      // What follows is the command of another program.
      const end = said.indexOf('--');
      const own = end === -1 ? said : said.slice(0, end);
      expect(await unknownFlag(own), command).toBeUndefined();
    }
  });

  const tutorials = readFileSync(join(root, 'docs/start/tutorials.md'), 'utf8').split(/^## /m);
  test.each(tutorials.slice(1).map((text) => text.split('\n')))(
    'the tutorial "%s" leads where it says',
    async (_title, ...lines) => {
      const served = await ServedCluster.start({ resources: [] });
      // What the database's agent would say on this node: it is fit to be the primary.
      const fit = promotionAttribute(instanceId('postgres'));
      const { exitCode: said } = await served.run(...tell, fit, '100', '--transient');
      expect(said).toBe(0);
      for (const line of lines.filter((text) => text.startsWith('    holdfast '))) {
        const { error, exitCode } = await served.run(...wordsOf(line.trim()).slice(1));
        expect([exitCode, error], line).toEqual([0, '']);
        served.cluster.run(1000);
      }
      expect(served.status.actions).toEqual([]);
      await served.stop();
    },
  );
});
