import { hash } from 'node:crypto';
import { howEnded, type ProgramEnd } from '../../../base/program-end.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import type { FileResource } from '../../../model/readiness/file-readiness.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { HangingPathError, UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { maskedLine } from '../host/masked-line.ts';
import { PackageVersions } from '../host/package-versions.ts';
import type { Subject, Survey } from '../host/process/jobs.ts';
import { stampOf } from '../host/stamp.ts';
import type { Worker } from '../host/worker.ts';
import type { Base, Tree } from '../model/tree.ts';
import type { FileCheck } from '../model.ts';

export interface Checked {
  readonly check: FileCheck;
  /** Undefined: the files were not read, because none had changed; or they cannot be read. */
  readonly tree: Tree | undefined;
}

/** The files are also read when nothing seems to have changed: a user may have got another name. */
const READ_AGAIN_MS = 600_000;
/** A stamp takes a process for each path, so for more of them a reading is cheaper. */
const STAMPED_MAX = 20;
const OUTPUT_MAX_CHARS = 64_000;

/** Checks the files of one resource on this node, and runs its commands. */
export class Checker {
  readonly resource: FileResource;
  readonly subject: Subject;
  /** As the last reading has found it. */
  base: Base | undefined;
  readonly #node: string;
  readonly #worker: Worker;
  readonly #packages = new PackageVersions();
  #read:
    | {
        readonly check: FileCheck;
        readonly watched: readonly string[];
        readonly stamp: string | undefined;
        readonly atMs: number;
      }
    | undefined;
  #said: { readonly key: string; readonly line: string } | undefined;

  constructor(resource: FileResource, worker: Worker, { self, directories }: PortAround) {
    const { primitive, paths, exclude } = resource;
    const reserved = [directories.etc, directories.state, directories.run];
    this.resource = resource;
    this.subject = { resource: primitive.id, paths, exclude, reserved };
    this.#node = self;
    this.#worker = worker;
  }

  /** Never rejects. `isThorough`: it reads the files in any case. */
  async check(isThorough: boolean): Promise<Checked> {
    const unit = fullUnitOf(this.resource.primitive.agent);
    const [{ check, tree, isHanging }, packages] = await Promise.all([
      this.#compare(isThorough),
      unit && this.#packages.of(unit),
    ]);
    // Each test would leave another process in a mount that hangs.
    const failure = isHanging ? check.unreadable : await this.test();
    return { check: { ...check, packages, failure }, tree };
  }

  survey(): Promise<Survey> {
    const warningMs = this.resource.files.certificateWarningMs;
    return this.#worker.run('survey', { ...this.subject, warningMs });
  }

  /** How the test fails; undefined: it passes, or there is none. */
  async test(signal?: AbortSignal): Promise<string | undefined> {
    const { test } = this.resource.files;
    return test === undefined ? undefined : await this.run(['/bin/sh', '-c', test], signal);
  }

  /** How a command of the resource fails, in one line without secrets; undefined: it succeeds. */
  async run(argv: readonly string[], signal?: AbortSignal): Promise<string | undefined> {
    const { primitive, files } = this.resource;
    const end = await runProgram(argv, {
      env: { HOLDFAST_RESOURCE: primitive.id, HOLDFAST_NODE: this.#node },
      timeoutMs: files.timeoutMs,
      endsWithParent: true,
      ...(signal && { signal }),
    });
    if (end.exitCode === 0) return undefined;
    return (end.exitCode !== undefined && (await this.#lineOf(end))) || `it ${howEnded(end)}`;
  }

  async #lineOf({ stdout, stderr }: ProgramEnd): Promise<string> {
    const output = `${stderr}\n${stdout}`.slice(0, OUTPUT_MAX_CHARS);
    // Times and process ids in the output would put an entry into the log with every check.
    const key = `${this.#read?.check.digest} ${output.replace(/\d+/g, '')}`;
    if (this.#said?.key === key) return this.#said.line;
    const hasFiles = this.subject.paths.length > 0;
    // Without its files it is unknown which words are private.
    if (hasFiles && this.#read === undefined) return '';
    const line = hasFiles
      ? await this.#worker.run('mask', { ...this.subject, output }).catch(() => undefined)
      : maskedLine(output);
    if (line !== undefined) this.#said = { key, line };
    return line ?? '';
  }

  async #compare(
    isThorough: boolean,
  ): Promise<Checked & { readonly isHanging?: boolean | undefined }> {
    const last = this.#read;
    const atMs = performance.now();
    try {
      for (const path of this.subject.paths) await new UserPaths().reach(path);
      // Only after a reading is it known that the paths are within the limits.
      const isCheap = last !== undefined && last.watched.length <= STAMPED_MAX;
      const stamp = isCheap ? await stampOf(last.watched) : undefined;
      const isSame =
        stamp !== undefined && stamp === last?.stamp && atMs - last.atMs < READ_AGAIN_MS;
      if (isSame && !isThorough) return { check: last.check, tree: undefined };
      const { tree, certificate } = await this.survey();
      const { digest, outside } = tree;
      const linked = hash(
        'sha256',
        JSON.stringify(outside.map((link) => [link.path, link.digest])),
      );
      const targets = new Set(outside.flatMap(({ target, isLarge }) => (isLarge ? [] : target)));
      const check = { digest, linked, certificate };
      this.base = tree.base;
      this.#read = { check, watched: [...this.subject.paths, ...targets], stamp, atMs };
      return { check, tree };
    } catch (error) {
      this.#read = undefined;
      const isHanging = error instanceof HangingPathError;
      return { check: { unreadable: (error as Error).message }, tree: undefined, isHanging };
    }
  }
}
