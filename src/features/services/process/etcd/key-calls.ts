import type { Call, CallAnswer } from './call.ts';
import type { Work } from './etcd-store.ts';
import { evaluate, type Outcome, transactionFields } from './evaluate.ts';
import type { Message } from './message.ts';
import {
  keyOperationsOf,
  type Operation,
  readTransaction,
  type Transaction,
} from './read-transaction.ts';

export async function answerTransaction(call: Call): Promise<CallAnswer> {
  const outcome = await perform(call, readTransaction(call.request));
  return { header: call.header(outcome.revision), ...transactionFields(outcome) };
}

/** The call for a single operation. */
export function answerOne(
  read: (request: Message) => Operation,
): (call: Call) => Promise<CallAnswer> {
  return async (call) => {
    const transaction = { compare: [], success: [read(call.request)], failure: [] };
    const { revision, answers } = await perform(call, transaction);
    return { header: call.header(revision), ...answers[0]?.fields };
  };
}

/** Also a read that would accept old data gets the newest. */
function perform({ store, checkWrite }: Call, transaction: Transaction): Promise<Outcome> {
  const { success, failure } = transaction;
  if ([...success, ...failure].flatMap(keyOperationsOf).some(({ kind }) => kind !== 'range')) {
    checkWrite();
    return store.once((replica, signal) => replica.perform(transaction, signal));
  }
  const read: Work<Outcome> = async (replica) => {
    await replica.refresh();
    return evaluate(replica.keys, transaction);
  };
  return store.repeatable(read);
}
