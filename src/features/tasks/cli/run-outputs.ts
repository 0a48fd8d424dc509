import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { type NodeId, resourceId } from '../../../model/ids.ts';
import { hasPart } from '../model/part-set.ts';
import type { EndedParts, PartEnd, TaskStatus } from '../model.ts';

export interface FailedPart extends PartEnd {
  readonly node: NodeId;
}

interface Asked {
  readonly task: string;
  readonly run: number;
  /** The nodes that can be asked. */
  readonly nodes: readonly NodeId[];
}

/** What the nodes have kept of one run of a task. */
export class RunOutputs {
  readonly #client: Pick<ControlClient, 'ask'>;
  readonly #asked: Asked;
  /** Undefined: it ran on several nodes. */
  readonly #node: NodeId | undefined;
  readonly #silent: NodeId[] = [];
  readonly hasParts: boolean;
  /** Undefined: the run goes on, or it has no parts. */
  readonly endedParts: EndedParts | undefined;

  constructor(
    client: Pick<ControlClient, 'ask'>,
    asked: Asked,
    { ends, run: present }: Pick<TaskStatus, 'ends' | 'run'> = { ends: [] },
  ) {
    const { task, run } = asked;
    const end = ends.find((item) => item.run === run);
    const isPresent = present?.number === run;
    if (end === undefined && !isPresent) {
      const message = `${task} has no run ${run} in its history`;
      throw new UserError('not-found', message, `holdfast task history ${task}`);
    }
    this.#client = client;
    this.#asked = asked;
    this.#node = isPresent ? present.node : end?.node;
    this.endedParts = end?.parts;
    this.hasParts = end?.parts !== undefined || (isPresent && present.spread !== undefined);
  }

  /** Nodes that did not answer; undefined: all did. */
  get missingText(): string | undefined {
    return this.#silent.length === 0 ? undefined : `no answer from ${this.#silent.join(', ')}`;
  }

  async failures(): Promise<readonly FailedPart[]> {
    const all = await this.#each(async (node) => {
      const { answer } = await this.#client.ask('task-failures', this.#wish(node));
      const parts = answer.kind === 'task-failures' ? answer.parts : [];
      return parts.map((part) => ({ node, ...part }));
    });
    // One that was interrupted elsewhere and then succeeded has not failed.
    const left = this.endedParts?.left;
    const failed = all.flat().filter(({ part }) => left === undefined || hasPart(left, part));
    return failed.toSorted((one, other) => one.part - other.part);
  }

  /**
   * The output of the whole run, or of one part. A part that was interrupted may have run on several nodes: the last one
   * counts.
   */
  async output(part: number | undefined): Promise<string> {
    const { run } = this.#asked;
    if (!this.hasParts && part !== undefined) {
      throw new UserError('bad-request', `run ${run} has no parts`);
    }
    const texts = await this.#each(async (node) => {
      const { answer } = await this.#client.ask('task-output', { ...this.#wish(node), part });
      return answer.kind === 'task-output' ? answer.text : undefined;
    });
    const text = texts.findLast((item) => item !== undefined);
    if (text !== undefined) return text;
    if (this.#node !== undefined) {
      throw new UserError('not-found', `${this.#node} has kept no output of run ${run}`);
    }
    const missing = this.missingText === undefined ? '' : `; ${this.missingText}`;
    const message = `no node has kept an output of part ${part} of run ${run}${missing}`;
    throw new UserError('not-found', message);
  }

  #wish(node: NodeId) {
    const { task, run } = this.#asked;
    return { node, task: resourceId(task), run };
  }

  async #each<T>(ask: (node: NodeId) => Promise<T>): Promise<readonly T[]> {
    if (this.#node !== undefined) return [await ask(this.#node)];
    const answers = this.#asked.nodes.map(async (node) => {
      try {
        return [await ask(node)];
      } catch {
        this.#silent.push(node);
        return [];
      }
    });
    return (await Promise.all(answers)).flat();
  }
}
