import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';

const patienceMs = 900_000;

/** Somebody's directory in which they install holdfast by npm, with the Node.js of this machine. */
export class NpmProject {
  /** Below the project, because hosts of the lab see that and not the machine's /tmp. */
  readonly directory: string;

  constructor() {
    mkdirSync(join(projectRoot, '.cache'), { recursive: true });
    this.directory = mkdtempSync(join(projectRoot, '.cache/npm-'));
    writeFileSync(join(this.directory, 'package.json'), '{"name":"somebody","private":true}\n');
  }

  /** The installed command. */
  get command(): string {
    return join(this.directory, 'node_modules/.bin/holdfast');
  }

  /** Runs npm there, without what the npm that runs the tests has set. Gives all that it said. */
  async npm(...argv: readonly string[]): Promise<string> {
    const path = (process.env.PATH ?? '').split(':').filter((part) => !/node_modules/.test(part));
    const variables = [`PATH=${path.join(':')}`, `HOME=${process.env.HOME ?? '/root'}`];
    const shell = ['sh', '-c', 'cd "$0" && exec npm "$@" 2>&1', this.directory];
    return await runOrThrow(['env', '-i', ...variables, ...shell, ...argv], {
      timeoutMs: patienceMs,
    });
  }

  remove(): void {
    removeScratch(this.directory);
  }
}
