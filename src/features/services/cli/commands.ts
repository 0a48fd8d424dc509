import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import { sortedTexts } from '../../../base/order.ts';
import { type Done, makeChange } from '../../../cli/changes/change.ts';
import {
  ChangeCommand,
  type ChangeReport,
  changeOptions,
} from '../../../cli/changes/change-command.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { switchFlag } from '../../../cli/flags.ts';
import { checkKnown } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { nodeId } from '../../../model/ids.ts';
import { cut } from '../../../screen/safe-text.ts';
import type { Row } from '../../../screen/table.ts';
import type { Catalog, ServiceInstance } from '../model/catalog.ts';
import { type Maintenance, type MaintenanceOf, maintenanceKey } from '../state/services-state.ts';
import { instanceRows } from './instance-rows.ts';

/** Every service that clients can ask for, also without an instance. */
function servicesIn({ configured = [], instances }: Catalog): readonly string[] {
  const names = [...configured.map(({ name }) => name), ...instances.map(({ service }) => service)];
  return sortedTexts(new Set(names));
}

interface Listed {
  readonly service: string;
  readonly instances: readonly ServiceInstance[];
}

class ServiceList extends ClusterCommand {
  static override summary =
    'List the services with their instances, and why clients do not get some.';
  static override examples = ['service list', 'service list web'];
  static override args = { service: string({ description: 'only this service' }) };

  async run(): Promise<{ readonly services: readonly Listed[] }> {
    const { args } = await this.parse(ServiceList);
    const catalog = await presentCatalog(this.client);
    const known = servicesIn(catalog);
    if (args.service !== undefined) checkKnown('service', args.service, known);
    const services = known
      .filter((service) => args.service === undefined || service === args.service)
      .map((service) => ({
        service,
        instances: catalog.instances.filter((instance) => instance.service === service),
      }));
    const status = await this.client.status();
    const rows = services.flatMap(({ service, instances }): readonly Row[] =>
      instances.length === 0
        ? [[service, { text: 'no instance', mood: 'bad' }, '-', '-', '-', '-', '-']]
        : instanceRows(instances, status),
    );
    const head = ['SERVICE', 'STATE', 'NODE', 'ADDRESS', 'TAGS', 'REASON', 'ID'];
    this.table(
      head,
      withRoomForIds(head, rows, this.width),
      'no services yet: `services:` in the configuration',
    );
    return { services };
  }
}

const REASON_MIN_CHARS = 20;

/** A long reason must not push the last column off the terminal. */
function withRoomForIds(
  head: readonly string[],
  rows: readonly Row[],
  width: number,
): readonly Row[] {
  const reason = head.indexOf('REASON');
  const textOf = (cell: Row[number] = ''): string => (typeof cell === 'string' ? cell : cell.text);
  const used = head
    .map((_, at) =>
      at === reason ? 0 : 2 + Math.max(...[head, ...rows].map((row) => textOf(row[at]).length)),
    )
    .reduce((sum, chars) => sum + chars);
  const room = Math.max(REASON_MIN_CHARS, width - used);
  return rows.map((row) => row.with(reason, cut(textOf(row[reason]), room)));
}

class ServiceMaintenance extends ChangeCommand {
  static override summary =
    'Take instances of a service off the list of clients, or put them back.';
  static override description =
    'They continue to run. Without a service, --node takes all instances of that node off the list.';
  static override examples = [
    "service maintenance web --node alpha --reason 'new disk'",
    'service maintenance web --node alpha --off',
    "service maintenance --node alpha --reason 'new disk'",
  ];
  static override args = { service: string({ description: 'service' }) };
  static override flags = {
    node: text({ description: 'only the instances on this node' }),
    id: text({
      description: 'only the instance with this ID (see `service list`)',
      helpValue: 'ID',
    }),
    reason: text({ description: 'reason, which the list shows', helpValue: 'TEXT' }),
    off: switchFlag('end the maintenance'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ServiceMaintenance);
    const { service } = args;
    const { node, id, reason, off } = flags;
    if (service === undefined && node === undefined && id === undefined) {
      const hint = 'holdfast service maintenance SERVICE, or --node NODE';
      throw new UserError('bad-request', 'name a service, a node or an instance', hint);
    }
    if (!off && reason === undefined) {
      throw new UserError('bad-request', '--reason is missing', "--reason='new disk'");
    }
    if (!off) await this.#check(service, node, id);
    const of = { service, node: node === undefined ? undefined : nodeId(node), id };
    const body = off ? { ...of, off } : { ...of, reason };
    const options = changeOptions(flags);
    const write = async (): Promise<Done> =>
      options.dryRun
        ? { changed: (await this.#reasonFor(of)) !== (off ? undefined : reason) }
        : await this.client.changeSection('services', 'maintenance', body);
    const what = id ?? service ?? 'every service';
    const where = node === undefined ? '' : ` on ${node}`;
    return this.report(
      await makeChange(this.client, write, options),
      off ? `${what}${where} is not in maintenance` : `clients no longer get ${what}${where}`,
    );
  }

  /** Why exactly this is in maintenance; undefined: it is not. */
  async #reasonFor(of: MaintenanceOf): Promise<string | undefined> {
    const { value } = await this.client.readSection('services', 'in-maintenance');
    const all = value as readonly Maintenance[];
    return all.find((item) => maintenanceKey(item) === maintenanceKey(of))?.reason;
  }

  /** A name that nothing has would have no effect. */
  async #check(service?: string, node?: string, id?: string): Promise<void> {
    const catalog = await presentCatalog(this.client);
    if (service !== undefined) checkKnown('service', service, servicesIn(catalog));
    const nodes = catalog.nodes.map((item) => item.node);
    if (node !== undefined) checkKnown('node', node, nodes);
    const ids = catalog.instances
      .filter((instance) => node === undefined || instance.node === node)
      .map((instance) => instance.id);
    if (id !== undefined) checkKnown('instance', id, ids);
  }
}

/** Where clients find the services now. */
async function presentCatalog(client: ControlClient): Promise<Catalog> {
  const { catalog } = await client.ask('catalog', {});
  // Only a client that names its version can have it already.
  if (catalog !== undefined) return catalog;
  throw new ClusterError('internal', 'the answer of the agent has no catalog');
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: ServiceList,
  maintenance: ServiceMaintenance,
};
