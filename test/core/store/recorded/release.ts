import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { AppliedLog } from '../../../../src/core/node/log/applied-log.ts';
import { projectRoot } from '../../../lab/project.ts';

/** The sources of a commit, unpacked inside the project so that they find its `node_modules`. */
export class Release {
  readonly commit: string;
  readonly #directory: string;

  constructor(ref: string) {
    this.commit = git('rev-parse', `${ref}^{commit}`).toString().slice(0, 8);
    this.#directory = join(projectRoot, '.cache/releases', this.commit);
    if (existsSync(this.#directory)) return;
    const partial = `${this.#directory}.${process.pid}`;
    mkdirSync(partial, { recursive: true });
    const input = git('archive', this.commit, 'src', 'test/sim', 'package.json');
    execFileSync('tar', ['-x', '-C', partial], { input });
    renameSync(partial, this.#directory);
  }

  /** Imports the first of the paths that this release has, because files have moved over time. */
  load<Module>(...paths: readonly string[]): Promise<Module> {
    const path = paths.map((it) => join(this.#directory, it)).find((it) => existsSync(it));
    if (path === undefined) throw new Error(`${this.commit} has no ${paths.join(' or ')}`);
    return import(path);
  }

  async level(): Promise<number> {
    return (await this.load<{ FEATURE_LEVEL: number }>('src/model/version.ts')).FEATURE_LEVEL;
  }

  async store(): Promise<typeof AppliedLog> {
    const module = await this.load<{ AppliedLog: typeof AppliedLog }>(
      'src/core/node/log/applied-log.ts',
      'src/core/node/applied-log.ts',
    );
    return module.AppliedLog;
  }
}

function git(...argv: readonly string[]): Buffer {
  return execFileSync('git', ['-C', projectRoot, ...argv], { maxBuffer: 2 ** 28 });
}
