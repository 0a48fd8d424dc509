import { exit, StandInError } from './stand-in.ts';
import { element, type XmlElement } from './xml.ts';

const name = String.raw`[A-Za-z_][\w.-]*`;
const stepPattern = new RegExp(String.raw`^(//?)(\*|${name})`);
const testPattern = new RegExp(
  String.raw`^\s*@(${name})\s*(?:=\s*(?:'([^']*)'|"([^"]*)")\s*)?(and\b|or\b|\])`,
);

type Condition = (candidate: XmlElement) => boolean;

/**
 * The elements that a path selects, in the order of the document. Only the part of XPath that scripts usually use:
 * `/` and `//`, names and `*`, and conditions on attributes with `and` and `or`. Anything else is an error, never an
 * empty result.
 */
export function selectElements(root: XmlElement, path: string): readonly XmlElement[] {
  const all = descendants(element('', {}, [root]));
  let selected: readonly XmlElement[] = [element('', {}, [root])];
  let rest = path.trim();
  do {
    const [step, axis, wanted] = stepPattern.exec(rest) ?? unsupported(rest);
    rest = rest.slice(step.length);
    const below = new Set(
      selected.flatMap((parent) => (axis === '/' ? parent.children : descendants(parent))),
    );
    selected = all.filter((item) => below.has(item) && (wanted === '*' || item.name === wanted));
    while (rest.startsWith('[')) {
      const read = readCondition(rest.slice(1));
      selected = selected.filter(read.condition);
      rest = read.rest;
    }
  } while (rest !== '');
  return selected;
}

/** Reads up to the closing bracket. `and` binds more strongly than `or`. */
function readCondition(text: string): { readonly condition: Condition; readonly rest: string } {
  const alternatives: Condition[][] = [];
  let tests: Condition[] = [];
  let rest = text;
  for (;;) {
    const [test, key = '', single, double, next] = testPattern.exec(rest) ?? unsupported(rest);
    rest = rest.slice(test.length);
    const value = single ?? double;
    tests.push(
      ({ attributes }) =>
        Object.hasOwn(attributes, key) && (value === undefined || attributes[key] === value),
    );
    if (next === 'and') continue;
    alternatives.push(tests);
    tests = [];
    if (next === ']') break;
  }
  const condition: Condition = (item) =>
    alternatives.some((each) => each.every((holds) => holds(item)));
  return { condition, rest };
}

function descendants({ children }: XmlElement): readonly XmlElement[] {
  return children.flatMap((child) => [child, ...descendants(child)]);
}

function unsupported(rest: string): never {
  const message = `this XPath is not supported at '${rest}'; use the form //NAME[@KEY='VALUE']/NAME`;
  throw new StandInError(exit.unimplemented, message);
}
