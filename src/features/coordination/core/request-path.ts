import { op } from '../tree/operations.ts';
import { WireReader } from '../tree/wire.ts';

const requestHeaderBytes = 8;
/** Type, end mark and error before each part of a `multi`. */
const partHeaderBytes = 9;

/** The path of a request, or of the first part of a `multi`; empty if there is none. Its beginning is enough. */
export function requestPath(frame: Buffer): string {
  const reader = new WireReader().reset(frame, 4);
  const operation = reader.int();
  const isMulti = operation === op.multi || operation === op.multiRead;
  const path = reader.reset(frame, requestHeaderBytes + (isMulti ? partHeaderBytes : 0)).data();
  return path?.startsWith('/') === true ? path : '';
}
