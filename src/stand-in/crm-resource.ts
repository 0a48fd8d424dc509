import type { LocalReport } from '../api/requests.ts';
import type { CloneConfig, PrimitiveConfig } from '../model/config.ts';
import { primitiveOf, resourceId } from '../model/ids.ts';
import { primitivesOf, resourceById } from '../model/resources/resources.ts';
import { resourceOf } from './attribute-names.ts';
import { activeOf } from './crm-mon.ts';
import { optionSpecs, parseOptions, UsageError } from './options.ts';
import { exit, type StandIn, StandInError } from './stand-in.ts';

const specs = optionSpecs([
  'r: resource',
  'W locate',
  'g: get-parameter',
  'p: set-parameter',
  'd: delete-parameter',
  'v: parameter-value',
  'm meta',
  'z utilization',
  'C cleanup',
  'P refresh',
  'N: node,host',
  'H: host-too',
  'B ban',
  'M move',
  'U clear,un-move',
  'L list',
  'Q quiet',
  'q query-xml',
  'l: lifetime',
  'f force',
  'u: uname',
]);

/** crm_resource(8), as far as agents use it: where a resource runs, its parameters, a clean-up. */
export const crmResource: StandIn = async (argv, context) => {
  const { options } = parseOptions(argv, specs);
  const given = options.get('r');
  if (options.has('L')) {
    const { resources } = await context.local();
    for (const resource of resources) context.print(resource.id);
    return exit.ok;
  }
  if (options.has('C') || options.has('P')) {
    const resource = given === undefined ? undefined : resourceOf(given);
    const ask = options.has('P') ? context.refresh : context.cleanup;
    await ask(resource, options.get('N'));
    return exit.ok;
  }
  if (given === undefined) throw new UsageError('no resource is named');
  const report = await context.local();
  const id = resourceId(resourceOf(given));
  if (resourceById(report, id) === undefined) {
    throw new StandInError(exit.noSuch, `Resource '${given}' not found`);
  }
  if (options.has('W')) return locate(report, given, options.has('Q'), context.print);
  const name = options.get('g');
  if (name === undefined) {
    const message = 'the configuration is changed by people: see "holdfast help resource"';
    throw new StandInError(exit.unimplemented, message);
  }
  const value = parameterOf(report, id, name, options);
  if (value === undefined) throw new StandInError(exit.noSuch, `Attribute '${name}' not found`);
  context.print(value);
  return exit.ok;
};

function locate(
  report: LocalReport,
  given: string,
  isQuiet: boolean,
  print: (line: string) => void,
): number {
  const found = resourceById(report, resourceId(resourceOf(given)));
  const primitives = found === undefined ? [] : primitivesOf(found).map((item) => item.id);
  const places = activeOf(report).filter(
    (item) =>
      primitives.includes(primitiveOf(item.instance)) &&
      (!given.includes(':') || item.instance === given),
  );
  if (places.length === 0) {
    if (!isQuiet) print(`resource ${given} is NOT running`);
    return exit.ok;
  }
  for (const { node, role } of places) {
    const state = role === 'promoted' ? ' Promoted' : '';
    print(isQuiet ? node : `resource ${given} is running on: ${node}${state}`);
  }
  return exit.ok;
}

function parameterOf(
  report: LocalReport,
  id: PrimitiveConfig['id'],
  name: string,
  options: ReadonlyMap<string, string>,
): string | undefined {
  const found = resourceById(report, id);
  if (options.has('z')) return undefined;
  if (!options.has('m')) {
    const own = report.resources.flatMap(primitivesOf).find((item) => item.id === id);
    return own?.parameters[name];
  }
  switch (name) {
    case 'target-role':
      return found?.meta.targetRole === 'stopped' ? 'Stopped' : 'Started';
    case 'is-managed':
      return String(found?.meta.managed ?? true);
    case 'maintenance':
      return String(found?.meta.maintenance ?? false);
    case 'priority':
      return String(found?.meta.priority ?? 0);
    default:
      return cloneSetting(report, id, name);
  }
}

/** A setting of a clone holds for the resource in it. */
function cloneSetting(
  { resources }: LocalReport,
  id: PrimitiveConfig['id'],
  name: string,
): string | undefined {
  const clone = resources.find(
    (item): item is CloneConfig =>
      item.kind === 'clone' &&
      (item.id === id || primitivesOf(item).some((part) => part.id === id)),
  );
  if (clone === undefined) return undefined;
  const settings: Readonly<Record<string, boolean | number | undefined>> = {
    notify: clone.notify === true,
    interleave: clone.interleave,
    'globally-unique': clone.unique === true,
    promotable: clone.promotable !== undefined,
    'promoted-max': clone.promotable?.max,
    'master-max': clone.promotable?.max,
  };
  const value = settings[name];
  return value === undefined ? undefined : String(value);
}
