/** Damage that stays close to a valid input, because random bytes rarely pass the first check of a parser. */
import { fc } from '../properties.ts';

const position = fc.nat(100_000);
const telling = fc.constantFrom(
  ...[0, 1, 4, 0x7f, 0x80, 0xff],
  ...Buffer.from('\r\n "\\()[]{}avsf'),
);
const edit = fc.tuple(
  fc.constantFrom('overwrite', 'insert', 'remove', 'repeat', 'cut'),
  position,
  fc.array(fc.oneof(telling, fc.nat(255)), { minLength: 1, maxLength: 6 }),
);

function edited(bytes: Buffer, [kind, where, values]): Buffer {
  const at = where % (bytes.length + 1);
  const before = bytes.subarray(0, at);
  const rest = bytes.subarray(at);
  const after = bytes.subarray(at + values.length);
  const parts = {
    overwrite: [before, Buffer.from(values), after],
    insert: [before, Buffer.from(values), rest],
    remove: [before, after],
    repeat: [before, ...Array(values[0]).fill(rest.subarray(0, values.length)), rest],
    cut: [before],
  };
  return Buffer.concat(parts[kind]);
}

export function damagedBytes(samples: readonly Buffer[]): fc.Arbitrary<Buffer> {
  return fc
    .tuple(fc.constantFrom(...samples), fc.array(edit, { minLength: 1, maxLength: 4 }))
    .map(([sample, edits]) => edits.reduce(edited, sample));
}

/** Values of JSON that JavaScript treats specially. */
const awkward = fc.constantFrom(
  ...['null', '""', '-1', '0.5', '1e999', '9223372036854775808', '[[]]', '[null]', '"__proto__"'],
  ...['{"toString":1}', '[{"toString":1}]', '{"__proto__":{"a":1}}'],
  `${'['.repeat(20_000)}${']'.repeat(20_000)}`,
);

/** A sample of JSON in which one value, at any depth, is replaced. */
export function damagedJson(samples: readonly Buffer[]): fc.Arbitrary<Buffer> {
  const values = fc.oneof(awkward, fc.json({ maxDepth: 2 }));
  return fc.tuple(fc.constantFrom(...samples), position, values).map(([sample, where, value]) => {
    let count = 0;
    const marking = (chosen) => (_, it) => (count++ === chosen ? 'CHOSEN' : it);
    const parsed = JSON.parse(sample.toString());
    JSON.stringify(parsed, marking(-1));
    const chosen = count + (where % count);
    return Buffer.from(JSON.stringify(parsed, marking(chosen)).replace('"CHOSEN"', () => value));
  });
}
