import { readStat } from '../../../src/features/coordination/client/tree-client.ts';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import { textOf, WireReader } from '../../../src/features/coordination/tree/wire.ts';
import type { Request } from '../../features/coordination/tree/requests.ts';
import type { Answer } from '../../features/coordination/tree/test-server.ts';

/** Names a session by its id, which is different on each server. */
export type SessionName = (id: bigint) => string;

/** An answer with every byte that two servers must have in common: all but times, ids, and the order of sets. */
export function answerText({ operation }: Request, answer: Answer, nameOf: SessionName): string {
  const header = `zxid ${answer.zxid}, error ${answer.error}`;
  if (answer.error !== 0) return `${header}${answer.record.length > 0 ? ', and a record' : ''}`;
  const input = new WireReader().reset(answer.record);
  const text = recordText(operation, input, nameOf);
  const rest = answer.record.subarray(input.at).toString('hex');
  return `${header}: ${text}${rest === '' ? '' : `, then ${rest}`}${input.isBroken ? ', cut off' : ''}`;
}

const shown = (value: string | undefined): string =>
  value === undefined ? 'null' : JSON.stringify(textOf(value));

function recordText(operation: number, input: WireReader, nameOf: SessionName): string {
  switch (operation) {
    case op.create:
      return shown(input.data());
    case op.create2:
    case op.createContainer:
    case op.createTtl:
    case op.getData:
      return `${shown(input.data())} ${statText(input, nameOf)}`;
    case op.exists:
    case op.setData:
    case op.setAcl:
      return statText(input, nameOf);
    case op.getChildren:
    case op.getEphemerals:
      return listText(input, () => shown(input.data()));
    case op.getChildren2:
      return `${listText(input, () => shown(input.data()))} ${statText(input, nameOf)}`;
    case op.getAcl:
      return `${listText(input, () => aclText(input), false)} ${statText(input, nameOf)}`;
    case op.whoAmI:
      return listText(input, () => `${shown(input.data())}:${shown(input.data())}`);
    case op.getAllChildrenNumber:
      return String(input.int());
    case op.multi:
    case op.multiRead:
      return multiText(input, nameOf);
    default:
      return '';
  }
}

function aclText(input: WireReader): string {
  return `${input.int()} ${shown(input.data())}:${shown(input.data())}`;
}

function listText(input: WireReader, next: () => string, isSet: boolean = true): string {
  const items = Array.from({ length: input.int() }, next);
  return `[${(isSet ? items.toSorted() : items).join(' ')}]`;
}

function statText(input: WireReader, nameOf: SessionName): string {
  const owner = input.bytes.subarray(input.at + 44, input.at + 52);
  const { ctime, mtime, ephemeralOwner, ...stat } = readStat(input);
  const times = mtime >= ctime ? `${ctime > 0} ${mtime > 0}` : `${ctime} after ${mtime}`;
  const id = owner.length === 8 ? owner.readBigInt64BE() : 0n;
  return `${JSON.stringify(stat)}${id === 0n ? '' : ` of ${nameOf(id)}`} times ${times}`;
}

function multiText(input: WireReader, nameOf: SessionName): string {
  const texts: string[] = [];
  while (!input.isBroken) {
    const operation = input.int();
    const isEnd = input.bool();
    const header = `${operation} ${input.int()}`;
    if (isEnd) return `${texts.join(' | ')} | end ${header}`;
    const text = operation === -1 ? String(input.int()) : recordText(operation, input, nameOf);
    texts.push(`${header}: ${text}`);
  }
  return texts.join(' | ');
}
