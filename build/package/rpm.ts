import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { outputOf } from '../../src/base/program-end.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { description, summary } from './archives.ts';

const template: string = join(import.meta.dirname, '../../packaging/rpm/holdfast.spec');

/** Files of the tree that only Debian reads. The unit makes the state directory, which may be a link to another disk. */
const leftOut =
  /^(?:etc\/(?:apt|network|ufw)|usr\/share\/lintian|var\/lib)(?:\/|$)|changelog\.Debian\.gz$/;

export interface RpmOptions {
  /** What is installed; it is not changed. */
  readonly tree: string;
  readonly file: string;
  readonly version: string;
  readonly release: number;
  /** In the words of rpm, such as x86_64. */
  readonly machine: string;
  readonly epoch: number;
  /** Of zstd. */
  readonly level: number;
}

/** Makes an rpm of a tree with rpmbuild(8). The same tree gives the same bytes. */
export async function makeRpm(options: RpmOptions): Promise<void> {
  const { tree, epoch } = options;
  // Beside the tree, so that hard links can replace a copy.
  const top = mkdtempSync(join(dirname(tree), 'rpm-'));
  try {
    const spec = join(top, 'holdfast.spec');
    const text = readFileSync(template, 'utf8').replace('@DESCRIPTION@', description);
    writeFileSync(spec, `${text}${fileList(tree).join('\n')}\n`);
    const macros = {
      _topdir: top,
      _tmppath: top,
      _dbpath: join(top, 'database'),
      _rpmdir: top,
      _rpmfilename: 'made.rpm',
      _binary_payload: `w${options.level}.zstdio`,
      holdfast_tree: tree,
      holdfast_version: options.version,
      holdfast_release: String(options.release),
      holdfast_summary: summary,
      holdfast_level: String(FEATURE_LEVEL),
    };
    const defines = Object.entries(macros).flatMap((macro) => ['--define', macro.join(' ')]);
    const argv = ['rpmbuild', '-bb', '--quiet', '--target', `${options.machine}-linux`];
    const env = { SOURCE_DATE_EPOCH: String(epoch) };
    outputOf(await runProgram([...argv, ...defines, spec], { env }));
    copyFileSync(join(top, 'made.rpm'), options.file);
  } finally {
    rmSync(top, { recursive: true, force: true });
  }
}

/** The lines of `%files`. Directories such as /usr/bin belong to other packages. */
function fileList(tree: string): readonly string[] {
  return readdirSync(tree, { recursive: true, withFileTypes: true })
    .flatMap((entry) => {
      const path = join(entry.parentPath, entry.name).slice(tree.length + 1);
      if (leftOut.test(path)) return [];
      // The spec moves it.
      const name = `"/${path.replace('zsh/vendor-completions', 'zsh/site-functions')}"`;
      if (entry.isDirectory()) return path.includes('holdfast') ? [`%dir ${name}`] : [];
      if (path.startsWith('etc/')) return [`%config(noreplace) ${name}`];
      return [path.endsWith('/copyright') ? `%license ${name}` : name];
    })
    .sort();
}
