import type { Statement } from '../parse.ts';
import type { Remarks } from '../remarks.ts';

/** Settings of virtual servers that farms do not have, and why. */
const reasons: readonly (readonly [reason: string, names: string])[] = [
  [
    'a farm serves clients while one back end works, and runs no scripts; `holdfast status` names back ends that fail',
    'quorum hysteresis quorum_up quorum_down notify_up notify_down omega smtp_alert',
  ],
  [
    'each balancer checks from its start on, and repeats a failed check after 200 ms',
    'alpha warmup ha_suspend delay_before_retry fast_recovery',
  ],
  [
    'a farm judges an answer by its status, not by its content',
    `digest regex regex_no_match regex_options regex_stack regex_min_offset regex_max_offset type payload require_reply
     min_reply_length max_reply_length`,
  ],
  ['no checker uses it', 'delay_loop connect_timeout retry nb_get_retry virtualhost'],
  [
    'a check goes from the balancer to the address of the back end',
    'connect_ip host bindto bind_if bind_port fwmark',
  ],
  [
    'an option of LVS in the kernel, which farms do not use',
    `ops flag-1 flag-2 flag-3 sh-port sh-fallback mh-port mh-fallback persistence_engine persistence_granularity
     uthreshold lthreshold ip_family sorry_server_lvs_method`,
  ],
];

/** The settings of one block of a virtual server. Those that are not asked for become remarks. */
export class Settings {
  readonly block: Statement;
  readonly #outer: Settings | undefined;
  readonly #asked = new Set<string>();
  readonly #used: Statement[] = [];
  readonly #inner: Settings[] = [];

  constructor(block: Statement, outer?: Settings) {
    this.block = block;
    this.#outer = outer;
  }

  /** The values of a setting that has one of these names. Without one, that of a block around this one counts. */
  values(...names: readonly string[]): readonly string[] | undefined {
    for (const name of names) this.#asked.add(name);
    const outer = this.#outer?.values(...names);
    const found = this.block.block.findLast(({ name }) => names.includes(name));
    if (found !== undefined) this.#used.push(found);
    return found?.values ?? outer;
  }

  /** A number within limits; `usual` if it is missing or no number. */
  number(names: readonly string[], usual: number, least: number, most: number): number {
    const number = Number(this.values(...names)?.[0]);
    return Math.min(Math.max(Number.isFinite(number) ? number : usual, least), most);
  }

  /** The blocks inside whose names match. */
  blocks(pattern: RegExp): readonly Statement[] {
    const found = this.block.block.filter(({ name }) => pattern.test(name));
    for (const statement of found) {
      this.#asked.add(statement.name);
      this.#used.push(statement);
    }
    return found;
  }

  /** The settings of one of these blocks. */
  enter(block: Statement): Settings {
    const inner = new Settings(block, this);
    this.#inner.push(inner);
    return inner;
  }

  noteRest(path: readonly string[], remarks: Remarks): void {
    remarks.use(this.#used);
    for (const statement of this.block.block) {
      if (this.#asked.has(statement.name)) continue;
      const found = reasons.find(([, names]) => names.split(/\s+/).includes(statement.name));
      remarks.without(path, statement, found?.[0] ?? 'farms have no such setting');
    }
    for (const inner of this.#inner) inner.noteRest(path, remarks);
  }
}
