import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runIn } from './suite.ts';

/** Fetches source packages from the archives of this machine, with lists of its own: the settings of apt stay as they are. */
export class DebianSources {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async open(directory: string): Promise<DebianSources> {
    for (const part of ['parts', 'lists/partial'])
      mkdirSync(join(directory, part), { recursive: true });
    for (const path of globSync([
      '/etc/apt/sources.list',
      '/etc/apt/sources.list.d/*.{list,sources}',
    ])) {
      const text = readFileSync(path, 'utf8')
        .replaceAll(/^deb-src\s.*$/gm, '')
        .replaceAll(/^deb(?=\s)/gm, 'deb-src')
        .replaceAll(/^Types:.*$/gm, 'Types: deb-src');
      writeFileSync(join(directory, 'parts', basename(path)), text);
    }
    const sources = new DebianSources(directory);
    await sources.#aptGet(directory, 'update');
    return sources;
  }

  /** Returns the directory of the source, with Debian's patches. */
  async fetch(name: string): Promise<string> {
    const target = join(this.#directory, name);
    mkdirSync(target);
    await this.#aptGet(target, 'source', name);
    const [changelog] = globSync('*/debian/changelog', { cwd: target });
    if (changelog === undefined) throw new Error(`apt-get has not unpacked ${name}`);
    return join(target, changelog, '../..');
  }

  async #aptGet(where: string, ...argv: readonly string[]): Promise<void> {
    const own = this.#directory;
    const options = [
      ...['Dir::Etc::SourceList=/dev/null', `Dir::Etc::SourceParts=${own}/parts`],
      ...[`Dir::State::Lists=${own}/lists`, `Dir::Cache=${own}`],
    ];
    await runIn(where, 'apt-get', '-q', ...options.flatMap((option) => ['-o', option]), ...argv);
  }
}
