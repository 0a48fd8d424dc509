import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Declarations } from '../../src/api/declared/declaration.ts';
import { declared } from '../../src/api/declared/declared.ts';
import { routeOf } from '../../src/api/router.ts';
import { canonicalJson } from '../../src/base/canonical-json.ts';
import { httpCall } from '../../src/client/control-client.ts';
import type { Values } from '../../src/model/arguments/argument.ts';
import { expectGolden } from '../cli/support/golden.ts';

/** A request as the client sends it, as the server reads it, and as the audit has it. */
function story(name: string, given: Values): string {
  const declaration = (declared as Declarations)[name];
  if (declaration === undefined) throw new Error(`there is no request ${name}`);
  const { method, path, headers = {}, body = '' } = httpCall(declaration, given);
  const ifMatch = headers['if-match']?.replaceAll('"', '');
  const route = routeOf({ method, url: path, ifMatch, by: 'ann', body });
  const { change, ...asked } = { change: undefined, ...route };
  const version = ifMatch === undefined ? '' : ` If-Match ${ifMatch}`;
  return [
    `${name} ${JSON.stringify(given)}`,
    `  ${method} ${path}${version} ${body}`.trimEnd(),
    `  ${canonicalJson(asked)}`,
    ...(change === undefined ? [] : [`  audit: ${change}`]),
  ].join('\n');
}

// The file was made by the programs before requests were declared. Its first lines are the input.
test('every request looks as it did before: in HTTP, among agents and in the audit', () => {
  const text = readFileSync(join(import.meta.dirname, 'testdata/requests.txt'), 'utf8');
  const heads = [...text.matchAll(/^(\S+) (\{.*\})$/gm)];
  const names = heads.map(([, name = '']) => name);
  expect([...new Set([...names, 'screen'])].toSorted()).toEqual(Object.keys(declared).toSorted());
  const stories = heads.map(([, name = '', given = '']) => story(name, JSON.parse(given)));
  expectGolden(import.meta.dirname, 'requests', stories.join('\n\n'));
});
