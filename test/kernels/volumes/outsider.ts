import { ok } from 'node:assert';
import type { CommandResult } from '../../lab/command.ts';
import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';

/** Prints each number that it has synced, until a write fails or its flag is gone. */
const writer = `use IO::Handle; $| = 1;
open my $file, '>>', $ARGV[0] or die $!;
for (my $n = 1; -e '/run/outsider'; $n += 1) {
  syswrite($file, "$n\\n") && $file->sync or last;
  print "$n\\n"; select undef, undef, undef, 0.2;
}`;

/** A writer on the primary that holdfast has not started, like a job of cron. The lease does not pause it, so only the volume protects its writes. */
export class Outsider {
  readonly #host: Host;
  readonly #file: string;
  readonly #end: Promise<CommandResult>;

  private constructor(host: Host, file: string) {
    [this.#host, this.#file] = [host, file];
    this.#end = host.exec(['perl', '-e', writer, file], { timeoutMs: 3_600_000 });
  }

  static async start(primary: Host, round: number): Promise<Outsider> {
    const file = `${recordsDirectory}/outsider-${round}`;
    await script(primary, `: >/run/outsider; : >${file}; sync ${file} ${recordsDirectory}`);
    return new Outsider(primary, file);
  }

  /** Ends it, and returns the number of its confirmed writes. Throws if the present primary lacks one. */
  async check(primary: Host): Promise<number> {
    await script(this.#host, 'rm -f /run/outsider');
    const confirmed = (await this.#end).stdout.split('\n').slice(0, -1);
    const stored = new Set((await primary.readFile(this.#file)).split('\n'));
    const lost = confirmed.filter((it) => !stored.has(it));
    ok(lost.length === 0, `${primary.name} lacks ${lost.length} confirmed writes in ${this.#file}`);
    return confirmed.length;
  }
}
