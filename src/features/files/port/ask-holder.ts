import type { PortAround } from '../../../daemon/port.ts';
import type { NodeId } from '../../../model/ids.ts';
import { ASK_ATTEMPTS, ASK_PAUSE_MS } from '../model/push.ts';
import type { FileAnswer, FileQuestion } from '../requests.ts';

/** Asks a node that has the files. A stream that changes its link loses the open questions, so these are asked again. */
export async function askHolder<Question extends FileQuestion>(
  { ask }: Pick<PortAround, 'ask'>,
  node: NodeId,
  question: Question,
): Promise<Extract<FileAnswer, { readonly kind: Question['kind'] }>> {
  for (let attempt = 1; ; attempt += 1) {
    const got = await ask({ kind: 'ask-host', node, question });
    if (got.kind === 'host' && got.answer.kind === question.kind) return got.answer as never;
    if (got.kind !== 'error') throw new Error('its answer is unexpected');
    if (got.code !== 'unavailable' || attempt === ASK_ATTEMPTS) throw new Error(got.message);
    await new Promise((resolve) => setTimeout(resolve, ASK_PAUSE_MS));
  }
}
