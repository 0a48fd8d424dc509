import { resourceKinds } from '../../src/model/kinds/kinds.ts';

const names: readonly string[] = resourceKinds.map(({ name }) => name);
/** Needs, settings and faults have kinds with these names too, so they count only where the subject is an agent. */
const common: readonly string[] = ['address', 'check', 'fence'];
const anyName = `'(?:${names.join('|')})'`;
const rareName = `'(?:${names.filter((name) => !common.includes(name)).join('|')})'`;

const ways: readonly RegExp[] = [
  // Any reading of the field: a comparison, a switch, a key of a table, a copy into a variable.
  /agent\??\.kind\b/,
  /\{[^{}]*\bkind\b[^{}]*\} = [\w.?]*agent\b(?!\()/,
  /\bagent: \{[^{}]*\bkind\b(?!:)/,
  // The name by way of the registry.
  /kindOf\([\w.]+\)\.name [!=]==/,
  new RegExp(`agentName\\([\\w.]+\\)(?: [!=]== ${anyName}|\\.startsWith\\('\\w+:?'\\))`),
  // A variable of another name.
  new RegExp(`\\b(?:kind|standard|word) [!=]== ${rareName}`),
];
const branch = new RegExp(ways.map(({ source }) => source).join('|'), 'gi');
const switchBody = /^( *)switch \([\w.?]*agent\??\.kind\) \{$(.*?)^\1\}/gims;
const listed = new RegExp(
  `\\[((?:${anyName},? ?)+)\\]\\.includes\\([\\w.?]*agent\\??\\.kind`,
  'gi',
);

/** The number of branches on the kind of an agent in source without comments. Each case of a switch or list counts. */
export function kindBranches(statements: string): number {
  const further = [
    ...[...statements.matchAll(switchBody)].map(([, , body = '']) =>
      body.match(new RegExp(`case ${anyName}`, 'g')),
    ),
    ...[...statements.matchAll(listed)].map(([, list = '']) => list.split(',')),
  ].reduce((sum, cases) => sum + Math.max(0, (cases?.length ?? 0) - 1), 0);
  // A comparison is one branch, although two of the ways find it.
  const once = statements.replaceAll(/(agent\??\.kind) [!=]==/gi, '$1');
  return (once.match(branch)?.length ?? 0) + further;
}
