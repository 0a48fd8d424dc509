const slash = 0x2f;
const dot = 0x2e;

/**
 * Whether a path (a byte string) may name a node: it begins with a slash and does not end with one, no part is empty,
 * `.` or `..`, and it has no control characters. ZooKeeper compares UTF-16 units, so characters beyond U+FFFF are
 * refused, too, and so are bytes that are not UTF-8.
 */
export function isValidPath(path: string): boolean {
  if (path.charCodeAt(0) !== slash) return false;
  if (path.length === 1) return true;
  let start = 1;
  for (let at = 1; at <= path.length; at += 1) {
    const byte = at === path.length ? slash : path.charCodeAt(at);
    if (byte === slash) {
      if (isForbiddenPart(path, start, at)) return false;
      start = at + 1;
    } else if (byte < 0x20 || byte >= 0x7f) {
      const length = characterLength(path, at);
      if (length === 0) return false;
      at += length - 1;
    }
  }
  return true;
}

function isForbiddenPart(path: string, start: number, end: number): boolean {
  if (end - start > 2) return false;
  if (end === start) return true;
  return path.charCodeAt(start) === dot && path.charCodeAt(end - 1) === dot;
}

/** Number of bytes of the character that begins here, if it is not ASCII and a path may contain it; otherwise 0. */
function characterLength(path: string, at: number): number {
  const first = path.charCodeAt(at);
  const second = path.charCodeAt(at + 1);
  if ((second & 0xc0) !== 0x80) return 0;
  if (first >= 0xc2 && first < 0xe0) return first === 0xc2 && second < 0xa0 ? 0 : 2;
  const third = path.charCodeAt(at + 2);
  if (first < 0xe0 || first > 0xef || (third & 0xc0) !== 0x80) return 0;
  const unit = ((first & 0x0f) << 12) | ((second & 0x3f) << 6) | (third & 0x3f);
  const isPrivate = unit >= 0xd800 && unit <= 0xf8ff;
  return unit < 0x800 || isPrivate || unit >= 0xfff0 ? 0 : 3;
}

/** The path above this one, which must have a slash. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

/** The counter of a sequential node: ten digits, a minus sign counts as one. */
export function sequenceText(counter: number): string {
  return counter < 0 ? `-${String(-counter).padStart(9, '0')}` : String(counter).padStart(10, '0');
}
