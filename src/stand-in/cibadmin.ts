import { cibOf } from './cib.ts';
import { lastOf, optionSpecs, parseOptions, UsageError } from './options.ts';
import { exit, type StandIn, StandInError } from './stand-in.ts';
import { element, elementLines } from './xml.ts';
import { selectElements } from './xpath.ts';

const specs = optionSpecs([
  'Q query',
  'o: scope,obj_type',
  'A: xpath',
  'l local',
  's sync-call',
  't: timeout',
  'V verbose',
  // The changes, and their options: known so that the error can say what to do instead.
  'C create',
  'M modify',
  'R replace',
  'D delete',
  'd delete-all',
  'E erase',
  'P patch',
  'B bump',
  'u upgrade',
  'X: xml-text',
  'x: xml-file',
  'p xml-pipe',
  'c allow-create',
  'f force',
]);

const scopes: readonly string[] = ['configuration', 'crm_config', 'nodes', 'resources', 'status'];

/** Parts of a CIB that the cluster has in another form. An empty answer would claim that there are none. */
const missing =
  /(?:^|\/)(constraints|rsc_(?:location|colocation|order|ticket|defaults)|op_defaults|operations|op|lrm\w*|tickets|ticket_state|fencing-\w+|alerts?|tags?|utilization)(?![\w-])/;

/** cibadmin(8), for reading. */
export const cibadmin: StandIn = async (argv, context) => {
  const { options } = parseOptions(argv, specs);
  if (lastOf(options, 'CMRDdEPBu') !== undefined) {
    const message = 'only --query is supported; to change the configuration: holdfast config edit';
    throw new StandInError(exit.unimplemented, message);
  }
  if (!options.has('Q')) throw new UsageError('--query is needed');
  const path = options.get('A') ?? pathOfScope(options.get('o'));
  const part = missing.exec(path.replace(/'[^']*'|"[^"]*"/g, ''))?.[1];
  if (part !== undefined) throw notShown(part);
  const found = selectElements(cibOf(await context.local()), path);
  const [first] = found;
  if (first === undefined) {
    throw new StandInError(exit.noSuch, 'Call cib_query failed (-6): No such device or address');
  }
  const answer = found.length === 1 ? first : element('xpath-query', {}, found);
  for (const line of elementLines(answer)) context.print(line);
  return exit.ok;
};

function pathOfScope(scope: string | undefined): string {
  if (scope === undefined || scope === 'all') return '/cib';
  if (scopes.includes(scope)) return `//${scope}`;
  if (missing.test(scope)) throw notShown(scope);
  throw new UsageError(`there is no scope ${scope}; use one of: ${scopes.join(', ')}`);
}

function notShown(part: string): StandInError {
  const message = `the element ${part} is not available; see "holdfast config show" and "holdfast status"`;
  return new StandInError(exit.unimplemented, message);
}
