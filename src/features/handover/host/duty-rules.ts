import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { NftSession } from '../../../runtime/nft-session.ts';
import { ruleCommands, type Table, tableCommands } from './duty-tables.ts';
import { lastingTable } from './leftovers.ts';

/** The line editor of nft is much slower than its parser, so a longer text goes through a file. */
const LINE_MAX = 4000;

/** The tables of all duties in one session of nft. All but `lastingTable` end with it, and `nft flush ruleset` leaves them alone. */
export class DutyRules {
  readonly #nft: NftSession;
  readonly #file: string;
  readonly #failure = Promise.withResolvers<never>();
  /** The commands for the rules of each table that exists. */
  #present = new Map<string, string>();
  #isClosed = false;

  /** `onFailure`: nft has ended or has refused something. */
  constructor(runDirectory: string, onFailure: (reason: string) => void) {
    this.#file = join(runDirectory, 'handover.nft');
    this.#failure.promise.catch(() => {});
    this.#nft = new NftSession((reason) => {
      this.#failure.reject(new Error(reason));
      if (!this.#isClosed) onFailure(reason);
    });
  }

  /** Makes these the only tables, in one transaction. Rejects after a failure. */
  async set(tables: readonly Table[]): Promise<void> {
    const before = this.#present;
    this.#present = new Map(tables.map((table) => [table.name, ruleCommands(table).join('; ')]));
    const gone = [...before.keys()].filter((name) => !this.#present.has(name));
    const changed = tables.filter(({ name }) => this.#present.get(name) !== before.get(name));
    await this.run([
      // A reload of the firewall may have deleted the lasting table.
      ...gone.flatMap((name) => [
        ...(isLasting(name) ? [`add table ${name}`] : []),
        `delete table ${name}`,
      ]),
      ...changed.flatMap((table) => [
        ...(isLasting(table.name) ? tableCommands(table, '') : []),
        ...(isLasting(table.name) || before.has(table.name) ? [] : tableCommands(table, OWNED)),
        ...ruleCommands(table),
      ]),
    ]);
  }

  /** Runs commands in one transaction. */
  async run(commands: readonly string[]): Promise<void> {
    if (commands.length === 0) return;
    const line = commands.join('; ');
    if (line.length <= LINE_MAX) return await this.#runLine(line);
    await writeFile(this.#file, `${commands.join('\n')}\n`, { mode: 0o600 });
    await this.#runLine(`include "${this.#file}"`).finally(() => rm(this.#file, { force: true }));
  }

  async #runLine(line: string): Promise<void> {
    // An error of the kernel comes through another pipe. It has arrived by the end of a second question.
    for (const text of [line, 'describe meta mark'])
      await Promise.race([this.#failure.promise, this.#nft.run(text)]);
  }

  close(): void {
    this.#isClosed = true;
    this.#nft.close();
  }
}

const OWNED = ' { flags owner; }';

function isLasting(name: string): boolean {
  return name === lastingTable;
}
