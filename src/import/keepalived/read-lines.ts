import { globSync, readFileSync, statSync } from 'node:fs';
import { dirname, matchesGlob, relative, resolve } from 'node:path';
import { FILE_CHARS_MIN, grownText, TextBudget } from '../limits.ts';
import type { KeepalivedFile } from './keepalived-file.ts';
import { KeepalivedMistake, type Origin } from './mistake.ts';
import { withoutComment } from './words.ts';

/** A line after includes, conditions and parameters were resolved. */
export interface Line {
  readonly text: string;
  readonly at: Origin;
}

/** A line that is not for this node, and why. */
export interface SkippedLine {
  readonly at: Origin;
  readonly reason: string;
}

export interface ReadLines {
  readonly lines: readonly Line[];
  readonly skipped: readonly SkippedLine[];
}

const notUtf8 = 'this is not a text in UTF-8; convert the file with iconv';
const DEPTH_MAX = 30;
/** A parameter counts as at least this much, because it may become a line of its own. */
const LINE_CHARS_MIN = 100;

/**
 * The lines that keepalived would see on a node, as keepalived.conf(5) describes them: `include`, `@ID`, `$NAME=VALUE`.
 * @param prefix is put before the names of files in messages
 */
export function readLines(file: KeepalivedFile, prefix: string): ReadLines {
  const reader = new LineReader(file, prefix);
  reader.readFile(file.path, file.bytes, 0);
  return reader;
}

class LineReader implements ReadLines {
  readonly lines: Line[] = [];
  readonly skipped: SkippedLine[] = [];
  readonly #root: string;
  readonly #configId: string | undefined;
  readonly #included: KeepalivedFile['included'];
  readonly #prefix: string;
  readonly #budget = new TextBudget();
  readonly #parameters = new Map<string, string>();

  constructor({ path, node, configId = node, included }: KeepalivedFile, prefix: string) {
    this.#included = included;
    this.#prefix = prefix;
    this.#root = path;
    this.#configId = configId;
    this.#parameters.set('_HASH', '#').set('_BANG', '!');
    if (configId !== undefined) this.#parameters.set('_INSTANCE', configId);
  }

  readFile(path: string, bytes: Buffer, depth: number): void {
    const name = path === this.#root ? path : relative(dirname(this.#root), path);
    const file = `${this.#prefix}${name}`;
    const text = new TextDecoder().decode(bytes);
    if (text.includes('\0')) throw new KeepalivedMistake({ file, line: 1 }, notUtf8);
    const texts = text.split(/\r\n|\n|\r/);
    const directory = dirname(resolve(path));
    for (let i = 0; i < texts.length; i += 1) {
      const at = { file, line: i + 1 };
      this.#parameters.set('_PWD', directory);
      const parts = [withoutComment(texts[i] ?? '')];
      const [, pattern] = /^\s*include[rmwba]?\s+(.+?)\s*$/.exec(parts[0] ?? '') ?? [];
      if (pattern !== undefined) {
        this.#include(pattern.replaceAll(/^["']|["']$/g, ''), directory, at, depth);
        continue;
      }
      while (parts.at(-1)?.endsWith('\\') === true && i + 1 < texts.length) {
        parts.push(parts.pop()?.slice(0, -1).trimEnd() ?? '');
        i += 1;
        parts.push(withoutComment(texts[i] ?? ''));
      }
      // Old files have comments in the encoding of their time, and those do no harm.
      if (parts.some((part) => part.includes('\ufffd'))) throw new KeepalivedMistake(at, notUtf8);
      this.#add(parts.join('\n'), at, 0);
    }
  }

  #include(pattern: string, directory: string, at: Origin, depth: number): void {
    if (depth >= DEPTH_MAX) throw new KeepalivedMistake(at, `${pattern} includes itself`);
    this.#count(FILE_CHARS_MIN, at);
    const paths = this.#matching(pattern, directory).toSorted();
    const isPattern = /[*?[{]/.test(pattern);
    if (paths.length === 0 && !isPattern) {
      throw new KeepalivedMistake(at, `there is no file ${pattern} to include`, true);
    }
    if (paths.length === 0) this.skipped.push({ at, reason: `no file matches ${pattern}` });
    for (const path of paths) {
      const whole = resolve(directory, path);
      this.readFile(whole, this.#readIncluded(whole, at), depth + 1);
    }
  }

  #matching(pattern: string, directory: string): readonly string[] {
    if (this.#included === undefined) return globSync(pattern, { cwd: directory });
    const whole = resolve(directory, pattern);
    return [...this.#included.keys()].filter((path) => matchesGlob(path, whole));
  }

  #readIncluded(path: string, at: Origin): Buffer {
    const given = this.#included?.get(path);
    if (given !== undefined) {
      this.#count(FILE_CHARS_MIN + given.length, at);
      return given;
    }
    try {
      const status = statSync(path);
      // A device or a pipe may have no end. The error of a directory comes from the system.
      if (!status.isFile() && !status.isDirectory()) throw new Error('it is not a regular file');
      this.#count(FILE_CHARS_MIN + status.size, at);
      return readFileSync(path);
    } catch (cause) {
      if (cause instanceof KeepalivedMistake) throw cause;
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new KeepalivedMistake(at, `${path} cannot be read: ${reason}`, true);
    }
  }

  #count(chars: number, at: Origin): void {
    if (!this.#budget.take(chars)) throw new KeepalivedMistake(at, grownText);
  }

  /** Adds a line, or the lines that its parameters expand to, which may have their own conditions. */
  #add(text: string, at: Origin, depth: number): void {
    const [, not, id, rest = ''] = /^\s*@(\^?)(\S+)\s*([\s\S]*)$/.exec(text) ?? [];
    if (id !== undefined) {
      if (depth >= DEPTH_MAX)
        throw new KeepalivedMistake(at, `it has more than ${DEPTH_MAX} conditions`);
      if ((id === this.#configId) !== (not === '^')) return this.#add(rest, at, depth + 1);
      this.skipped.push({ at, reason: `only for @${not}${id}` });
      return;
    }
    const [, name, value = ''] = /^\s*\$([A-Za-z_]\w*)=([\s\S]*)$/.exec(text) ?? [];
    if (name !== undefined) {
      this.#parameters.set(name, value.trim());
      return;
    }
    const loop = /^\s*~(?:SEQx?|LST)\(/.exec(text);
    if (loop !== null) {
      const what = loop[0].trim().slice(0, -1);
      throw new KeepalivedMistake(at, `${what} is not supported: write its lines one by one`);
    }
    const replaced = text.replaceAll(
      /\$(?:\{(\w+)\}|(\w+)(?=\s|$))/g,
      (whole, inBraces?: string, plain?: string) => {
        const known = this.#parameters.get(inBraces ?? plain ?? '');
        if (known !== undefined) this.#count(known.length + LINE_CHARS_MIN, at);
        return known ?? whole;
      },
    );
    if (replaced === text && !text.includes('\n')) this.lines.push({ text, at });
    else if (depth >= DEPTH_MAX) throw new KeepalivedMistake(at, 'a parameter contains itself');
    else for (const line of replaced.split('\n')) this.#add(line, at, depth + 1);
  }
}
