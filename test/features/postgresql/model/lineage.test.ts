import { expect, it } from 'vitest';
import {
  compareTips,
  extended,
  kinship,
  tipOf,
} from '../../../../src/features/postgresql/model/replicas/lineage.ts';
import { fc, runs } from '../../../properties.ts';

const promotion = fc.record({
  from: fc.nat(),
  at: fc.nat(),
  writes: fc.nat(3),
  isForced: fc.boolean(),
});

/** Each primary begins with a part of the data of an earlier one. A record is the number of its term. */
const histories = fc.array(promotion, { maxLength: 8 }).map((promotions) => {
  const all = [{ lineage: [{ term: 1, start: 0 }], records: [1, 1] }];
  for (const { from, at, writes, isForced } of promotions) {
    const { lineage, records } = part(all[from % all.length], at);
    const term = all.length + 1;
    all.push({
      lineage: extended(lineage, { term, start: records.length, ...(isForced && { isForced }) }),
      records: [...records, ...Array(writes).fill(term)],
    });
  }
  return all;
});

function part({ lineage, records }, at) {
  return { lineage, records: records.slice(0, 1 + (at % records.length)) };
}

/** Checks any copy against the newest primary. */
function forCopies(check) {
  const property = fc.property(histories, fc.nat(), fc.nat(), (all, from, at) => {
    check(part(all[from % all.length], at), all.at(-1));
  });
  fc.assert(property, runs(500));
}

const tip = ({ lineage, records }) => tipOf(lineage, records.length);

it('a tip has the term of the last record', () => {
  forCopies((copy) => expect(tip(copy).term).toBe(copy.records.at(-1)));
});

it('a copy is a prefix, or has diverged at its first other record', () => {
  forCopies(({ lineage, records }, primary) => {
    const fork = records.findIndex((it, at) => it !== primary.records[at]);
    expect(kinship(lineage, records.length, primary.lineage)).toMatchObject(
      fork < 0 ? { kind: 'prefix' } : { kind: 'diverged', fork },
    );
  });
});

it('diverged records are precious exactly if a term was forced at or after the fork', () => {
  forCopies(({ lineage, records }, primary) => {
    const { fork = Infinity, isPrecious = false } = kinship(
      lineage,
      records.length,
      primary.lineage,
    );
    expect(isPrecious).toBe(primary.lineage.some((it) => it.isForced && it.start >= fork));
  });
});

it('one record of the newest term outranks any number of older ones', () => {
  forCopies((copy, { lineage }) => {
    const { term, start } = lineage.at(-1);
    expect(compareTips(tipOf(lineage, start + 1), tip(copy)) > 0).toBe(
      !copy.records.includes(term),
    );
  });
});

it('a copy whose terms are no longer kept is unrelated', () => {
  const terms = Array.from({ length: 101 }, (_, start) => ({ term: start + 1, start }));
  const lineage = terms.reduce((all, it) => extended(all, it), []);
  expect([1, 2].map((at) => kinship(terms, at, lineage).kind)).toEqual(['unrelated', 'prefix']);
});
