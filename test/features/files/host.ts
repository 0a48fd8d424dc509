import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { Jobs, type Subject, type Survey } from '../../../src/features/files/host/process/jobs.ts';

/** By path: a text, `-> TARGET` for a link, or `/` for an empty directory. */
export type Layout = Readonly<Record<string, string>>;

/** A directory with the files of a service in `etc`, and the state of a node. */
export class ScratchHost {
  readonly root: string = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-files-')));
  readonly state: string = join(this.root, 'state');
  readonly subject: Subject;

  constructor(paths: readonly string[], exclude: readonly string[] = []) {
    onTestFinished(() => rmSync(this.root, { recursive: true }));
    chmodSync(this.root, 0o755);
    mkdirSync(this.state, { mode: 0o700 });
    this.subject = {
      resource: 'web',
      paths: paths.map((it) => this.at(it)),
      exclude,
      reserved: [this.state],
    };
  }

  at(path: string): string {
    return join(this.root, 'etc', path);
  }

  /** Replaces all files. */
  lay(layout: Layout): void {
    rmSync(this.at(''), { recursive: true, force: true });
    this.add(layout);
  }

  add(layout: Layout): void {
    for (const [name, text] of Object.entries(layout)) {
      const path = this.at(name);
      mkdirSync(text === '/' ? path : dirname(path), { recursive: true });
      if (text.startsWith('-> ')) symlinkSync(text.slice(3), path);
      else if (text !== '/') writeFileSync(path, text);
    }
  }

  survey(): Survey {
    return new Jobs(this.state).survey({ ...this.subject, warningMs: 14 * 86_400_000 });
  }
}
