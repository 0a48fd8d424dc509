import { Command } from '@oclif/core/command';
import type { Input, OutputFlags, ParserOutput } from '@oclif/core/interfaces';
import { API_VERSION } from '../api/requests.ts';
import { ClusterError } from '../client/cluster-error.ts';
import { ControlClient } from '../client/control-client.ts';
import { setDryRun } from '../client/dry-run.ts';
import { socketPath } from '../client/socket-file.ts';
import { type Paint, paintFor } from '../screen/paint.ts';
import { safeJson, safeText } from '../screen/safe-text.ts';
import { type Row, tableLines } from '../screen/table.ts';
import type { CommandClass } from './command-table.ts';
import { ANSWER_TIMEOUT_MS, commandLine, invoker, screenWidth } from './invoker.ts';
import { UserError } from './user-error.ts';

type Parsed = OutputFlags<Record<string, never>>;

/** The base of all commands: a client, and one typed result that `--json` prints. */
export abstract class ClusterCommand extends Command {
  static override enableJsonFlag = true;

  #client: ControlClient | undefined;

  protected get client(): ControlClient {
    this.#client ??= new ControlClient({
      socket: socketPath(process.env),
      by: invoker(),
      command: commandLine(),
      timeoutMs: ANSWER_TIMEOUT_MS,
    });
    return this.#client;
  }

  /** Runs the command like the framework, but does not load a configuration for it. */
  perform(): Promise<unknown> {
    return this._run().finally(() => setDryRun(false));
  }

  /** From here on, `--dry-run` lets nothing in this process write. */
  protected override async parse<F extends Parsed, B extends Parsed, A extends Parsed>(
    options?: Input<F, B, A>,
    argv?: string[],
  ): Promise<ParserOutput<F, B, A>> {
    const parsed = await super.parse(options, argv);
    if (parsed.flags['dry-run'] === true) setDryRun(true);
    return parsed;
  }

  /** The words of the command, such as `node standby`. */
  protected get words(): string {
    return (this.constructor as unknown as CommandClass).id.replaceAll(':', ' ');
  }

  protected get paint(): Paint {
    return paintFor(process.stdout.isTTY === true, process.env);
  }

  /** Columns to print into. */
  protected get width(): number {
    return screenWidth();
  }

  /** Where and how the lines of tables are shown. */
  protected get screen(): { readonly width: number; readonly paint: Paint } {
    return { width: this.width, paint: this.paint };
  }

  /** Prints a table, or `none` if it has no rows. */
  protected table(head: readonly string[], rows: readonly Row[], none: string): void {
    const lines = tableLines(head, rows, this.width, this.paint);
    this.log(rows.length === 0 ? this.paint('dim', none) : lines.join('\n'));
  }

  /** Prints warnings on standard error, so that they are not part of the output. */
  protected doubt(lines: readonly string[]): void {
    for (const line of lines) process.stderr.write(`warning: ${safeText(line)}\n`);
  }

  /** Prints lines for people; nothing with `--json`. */
  override log(text = ''): void {
    if (!this.jsonEnabled()) process.stdout.write(`${text}\n`);
  }

  /** Errors are shown in one place, by `main`. */
  protected override async catch(error: unknown): Promise<void> {
    const isOwn = error instanceof UserError || error instanceof ClusterError;
    if (!(error instanceof Error) || isOwn) throw error;
    const { usageError } = await import('./usage-error.ts');
    throw usageError(error, this.words, this.constructor as unknown as CommandClass);
  }

  protected override toSuccessJson(result: unknown): unknown {
    const object = typeof result === 'object' && result !== null ? result : { result };
    return { version: API_VERSION, ...object };
  }

  protected override logJson(json: unknown): void {
    process.stdout.write(`${safeJson(json, 2)}\n`);
  }
}
