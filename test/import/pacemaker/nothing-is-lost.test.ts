import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { childNamed, type Element } from '../../../src/import/pacemaker/element.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';

const file = join(import.meta.dirname, 'testdata/everything.xml');
const cib = parseCib(readFileSync(file, 'utf8'));

/** Every element of the configuration by its way from the root. */
function waysIn(element: Element, way: readonly number[] = []): readonly (readonly number[])[] {
  return [way, ...element.children.flatMap((child, i) => waysIn(child, [...way, i]))];
}

function at(way: readonly number[]): Element {
  const found = way.reduce<Element | undefined>((element, i) => element?.children[i], cib);
  if (found === undefined) throw new Error(`there is no element at ${way.join('.')}`);
  return found;
}

/** The whole with one element replaced, or without it. */
function changed(
  element: Element,
  [first, ...rest]: readonly number[],
  change: (element: Element) => Element | undefined,
): Element | undefined {
  if (first === undefined) return change(element);
  const children = element.children.flatMap((child, i) =>
    i === first ? (changed(child, rest, change) ?? []) : child,
  );
  return { ...element, children };
}

/** All that comes out of an import: the configuration, and what is said about it. */
function outcome(root: Element | undefined): string {
  if (root === undefined) return '';
  const { config, notes } = importConfig(root, 1_795_000_000, 'cluster');
  return JSON.stringify([config, notes.map(({ kind, path, text }) => [kind, path, text])]);
}

const whole = outcome(cib);
/** Of what is left out as a whole, nothing inside is looked at. */
const isLeftOut = (way: readonly number[]): boolean =>
  way.some((_, depth) => ['acls', 'select_attributes'].includes(at(way.slice(0, depth)).name));
const ways = waysIn(cib).filter((way) => way[0] === 0 && !isLeftOut(way));

/** Ids are looked at by each other only; the last one says how Pacemaker itself keeps its books. */
const withoutMeaning = new Set(['id', 'id-ref', 'record-pending']);

/** Other values of the same kind, of which at least one must make a difference. */
function otherValues(value: string): readonly string[] {
  const number = /\d+/.exec(value);
  const numbers =
    number === null
      ? []
      : [1, 9, 57].map((n) => value.replace(number[0], String(Number(number[0]) + n)));
  const opposites = [value.replace('true', 'false'), value.replace('false', 'true'), 'on'];
  return [`${value}x`, ...opposites, ...numbers];
}

/** What only puts things in order, of which there is one here, and a secret, which must not be seen. */
function isIdle(way: readonly number[], name: string, value: string): boolean {
  const isOrder = name === 'index' || (name === 'score' && hasPairs(way));
  return isOrder || value === 'hunter2';
}

/** A set of names and values, or its rule. */
function hasPairs(way: readonly number[]): boolean {
  const holder = at(way).name === 'rule' ? at(way.slice(0, -1)) : at(way);
  return holder.children.some(({ name }) => name === 'nvpair');
}

describe('of a configuration with everything that Pacemaker knows', () => {
  test('each attribute decides something, or is named', () => {
    const lost = ways.flatMap((way) =>
      Object.entries(at(way).attributes).flatMap(([name, value]) => {
        if (withoutMeaning.has(name) || isIdle(way, name, value)) return [];
        const isSeen = otherValues(value).some((other) => {
          const root = changed(cib, way, (element) => ({
            ...element,
            attributes: { ...element.attributes, [name]: other },
          }));
          return outcome(root) !== whole;
        });
        return isSeen ? [] : [`line ${at(way).line}: ${name}=${value}`];
      }),
    );
    expect(lost).toEqual([]);
  });

  test('no element could be missing without a difference', () => {
    const lost = ways.flatMap((way) =>
      outcome(changed(cib, way, () => undefined)) === whole ? [describeAt(way)] : [],
    );
    // These say what is the default, and a date that is over.
    expect(lost.map((text) => text.replace(/^.* /, ''))).toEqual(['o2', 'o11', 'r0d', 'n1b']);
  });

  test('attributes and elements that nobody knows are named wherever they stand', () => {
    const more = (element: Element, way: readonly number[]): Element => {
      const mark = `mark-${way.join('-')}-end`;
      const child = { name: `child-${mark}`, attributes: {}, children: [], line: element.line };
      const children = element.children.map((item, i) => more(item, [...way, i]));
      const attributes = { ...element.attributes, [mark]: 'x' };
      return { ...element, attributes, children: [...children, child] };
    };
    const said = outcome(more(cib, []));
    const isNamed = (way: readonly number[]): boolean => {
      const mark = `mark-${way.join('-')}-end`;
      return said.includes(`${mark}=x of <`) && said.includes(`<child-${mark}>`);
    };
    expect(ways.filter((way) => !isNamed(way)).map(describeAt)).toEqual([]);
  });
});

function describeAt(way: readonly number[]): string {
  const { name, line, attributes } = at(way);
  return `line ${line}: <${name}> ${attributes.id ?? ''}`;
}

test('the sample has every section', () => {
  expect(childNamed(cib, 'configuration')?.children).toHaveLength(10);
});

test.each([
  ['primitive a Dummy meta', 'ordered=true'],
  ['primitive a Dummy meta', 'remote-port=3121'],
  ['primitive a Dummy\ngroup g a meta', 'remote-node=guest'],
  ['primitive a Dummy\nclone c a meta', 'container=a'],
  ['bundle b podman image=x meta', 'clone-max=2'],
  ['primitive a Dummy\nrsc_defaults', 'remote-addr=guest'],
])('%j with %s, which belongs elsewhere, is named', (holder, setting) => {
  const { notes } = importConfig(parseCib(`${holder} ${setting}`), 0, 'cluster');
  expect(notes.filter(({ text }) => text.startsWith(setting))).toMatchObject([
    { kind: 'left-out', line: holder.split('\n').length },
  ]);
});

describe.each(['0.10', '0.11', '0.12'])('of the output of pcs config %s', (version) => {
  const text = readFileSync(
    join(import.meta.dirname, `testdata/everything.pcs-${version}`),
    'utf8',
  );

  test('each word is read', () => {
    expect(parseCib(text).remarks).toEqual([]);
  });

  test('a line that nobody knows is named wherever it stands', () => {
    const lines = text.split('\n');
    const lost = lines.filter((line, i) => {
      const isOfCorosync = lines.slice(Math.max(0, i - 1), i + 1).includes('Corosync Nodes:');
      if (line === '' || isOfCorosync) return false;
      const more = `${' '.repeat(line.search(/\S/) + 6)}Novelty: yes`;
      const root = parseCib(lines.toSpliced(i + 1, 0, more).join('\n'));
      const isNamed = root.remarks?.some((remark) => remark.line === i + 2);
      return !isNamed && !/novelty/i.test(JSON.stringify(root));
    });
    expect(lost).toEqual([]);
  });
});

test.each([
  ['primitive a Dummy\nxml <rsc_order id="o" first="a" then="a"/> more', 'line 2: there is text'],
  ['primitive a Dummy\ngroup g a c\nclone c g', 'line 1: a is in a circle'],
])('%j of crmsh is refused', (text, words) => {
  expect(() => parseCib(text)).toThrow(words);
});
