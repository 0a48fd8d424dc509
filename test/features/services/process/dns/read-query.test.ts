import { encode } from 'dns-packet';
import { describe, expect, test } from 'vitest';
import { Prng } from '../../../../../src/base/prng.ts';
import { MessageWriter } from '../../../../../src/features/services/process/dns/message-writer.ts';
import { readQuery } from '../../../../../src/features/services/process/dns/read-query.ts';
import { fc } from '../../../../properties.ts';

const good = encode({
  id: 7,
  type: 'query',
  questions: [{ name: 'web.service.consul', type: 'A', class: 'IN' }],
  additionals: [
    {
      type: 'OPT',
      name: '.',
      udpPayloadSize: 4096,
      extendedRcode: 0,
      ednsVersion: 0,
      flags: 0,
      flag_do: false,
      options: [],
    },
  ],
});

function changed(change: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.from(good);
  change(bytes);
  return bytes;
}

describe('a packet that is no question', () => {
  test.each([
    ['a packet without a header', good.subarray(0, 11)],
    ['an answer', changed((bytes) => bytes.writeUInt16BE(0x8180, 2))],
  ])('%s gets nothing back', (_, bytes) => {
    expect(readQuery(bytes)).toEqual({ kind: 'noise' });
  });

  test.each([
    ['a cut one', good.subarray(0, 25), 1],
    ['one without a question', changed((bytes) => bytes.writeUInt16BE(0, 4)), 1],
    ['one with a name that points elsewhere', changed((bytes) => bytes.writeUInt8(0xc0, 12)), 1],
    ['one with records that are not there', changed((bytes) => bytes.writeUInt16BE(9, 10)), 1],
    ['a change of the domain', changed((bytes) => bytes.writeUInt16BE(0x2800, 2)), 4],
    ['another class', changed((bytes) => bytes.writeUInt16BE(3, 34)), 5],
    ['a later version of EDNS', changed((bytes) => bytes.writeUInt8(1, 42)), 16],
  ])('%s gets the code for it', (_, bytes, code) => {
    expect(readQuery(bytes)).toEqual({ kind: 'refusal', id: 7, code });
    const answer = new MessageWriter().refusal(7, 1);
    expect([answer.readUInt16BE(0), answer.readUInt16BE(2)]).toEqual([7, 0x8001]);
  });
});

test('no sequence of bytes ends the reader', () => {
  const prng = new Prng(3);
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 300 }),
      fc.integer({ min: 0, max: 40 }),
      (noise, from) => {
        readQuery(Buffer.from(noise));
        readQuery(Buffer.concat([good.subarray(0, from), noise]));
        readQuery(changed((bytes) => bytes.writeUInt8(prng.integer(0, 255), from)));
      },
    ),
  );
});
