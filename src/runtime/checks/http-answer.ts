/** Bytes of a body that are read. */
export const BODY_MAX = 65_536;
/** Bytes of headers and chunk sizes that are read beside them. */
const FRAMING_MAX = 32_768;

export interface HttpAnswer {
  readonly status: number;
  /** The words after the status, harmless to a terminal. */
  readonly phrase: string;
  /** One character for each byte. */
  readonly body: string;
  /** Nothing more comes, or is read. */
  readonly isComplete: boolean;
}

/** Reads the bytes that have arrived. Undefined: the headers are not complete. `foreign`: it is another protocol. */
export function readHttpAnswer(
  received: string,
  isClosed: boolean,
): HttpAnswer | 'foreign' | undefined {
  const isFull = received.length >= BODY_MAX + FRAMING_MAX;
  let rest = received;
  for (;;) {
    if (!'HTTP/'.startsWith(rest.slice(0, 5))) return 'foreign';
    const gap = /\r?\n\r?\n/.exec(rest);
    if (gap === null) return isFull ? 'foreign' : undefined;
    const head = rest.slice(0, gap.index);
    rest = rest.slice(gap.index + gap[0].length);
    const [, digits, phrase = ''] = /^HTTP\/\d\.\d +(\d{3})\b ?([ -~]{0,60})/.exec(head) ?? [];
    if (digits === undefined) return 'foreign';
    const status = Number(digits);
    // Such as 103 Early Hints: the real answer follows.
    if (status < 200 && status !== 101) continue;
    const { body, isWhole } = bodyOf(head, rest);
    const isComplete = isWhole || isClosed || isFull || body.length >= BODY_MAX;
    return { status, phrase, body: body.slice(0, BODY_MAX), isComplete };
  }
}

function bodyOf(head: string, rest: string): { readonly body: string; readonly isWhole: boolean } {
  if (!/^transfer-encoding:.*chunked/im.test(head)) {
    const length = Number(
      /^content-length:[ \t]*(\d+)/im.exec(head)?.[1] ?? Number.POSITIVE_INFINITY,
    );
    return { body: rest.slice(0, length), isWhole: rest.length >= length };
  }
  const sizeLine = /(?:\r?\n)?([\da-f]{1,8})[^\n]*\n/iy;
  let body = '';
  for (let line = sizeLine.exec(rest); line !== null; line = sizeLine.exec(rest)) {
    const size = Number.parseInt(line[1] ?? '', 16);
    if (size === 0) return { body, isWhole: true };
    body += rest.slice(sizeLine.lastIndex, sizeLine.lastIndex + size);
    sizeLine.lastIndex += size;
  }
  return { body, isWhole: false };
}
