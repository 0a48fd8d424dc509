import { string as stringArgument } from '@oclif/core/args';
import { string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import {
  instanceId,
  type NodeId,
  nodeId,
  primitiveOf,
  type ResourceId,
  resourceId,
} from '../../../model/ids.ts';
import { dataChange, usersWith } from '../../../model/local-data/data-change.ts';
import { MARK } from '../../../model/local-data/data-status.ts';
import { dataTies } from '../../../model/local-data/data-ties.ts';
import { type DataUser, hasData } from '../../../model/local-data/data-users.ts';
import type { Remedy } from '../../../model/quorum/survival.ts';
import { dataNamesText, listText } from '../../../model/reason-text.ts';
import { activeNodes } from '../../../model/runs/active-nodes.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { remedyLines } from '../../../screen/survival-lines.ts';
import { makeChange } from '../../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { previewCommand } from '../../changes/preview.ts';
import { confirm } from '../../confirm.ts';
import { switchFlag, yesFlag } from '../../flags.ts';
import { checkKnown, nodeNames, resourceNames } from '../../known-names.ts';
import { UserError } from '../../user-error.ts';

/** The data of one resource. */
interface DataView {
  readonly resource: ResourceId;
  /** Volumes and paths to which it writes. */
  readonly names: readonly string[];
  /** The nodes on which it has written last. */
  readonly nodes: readonly NodeId[];
  /** It starts on no other node. */
  readonly isTied: boolean;
}

export default class ResourceData extends ChangeCommand {
  static override summary = 'Show or change the node that has the data of a resource.';
  static override description =
    'It copies and deletes nothing. A change holds for the whole group, and for containers that share a volume with it.';
  static override examples: string[] = [
    'resource data shop',
    'resource data shop --on bravo --yes',
    'resource data shop --forget --yes',
  ];
  static override args: ArgInput<{ resource: string }> = {
    resource: stringArgument({ description: 'resource, group or clone', required: true }),
  };
  static override flags: FlagInput<{ on: string | undefined; forget: boolean; yes: boolean }> = {
    on: string({ description: 'you have copied the data to this node', helpValue: 'NODE' }),
    forget: switchFlag('the data is gone: let it start on any node without it'),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport | { readonly data: readonly DataView[] }> {
    const { args, flags } = await this.parse(ResourceData);
    if (flags.on !== undefined && flags.forget) {
      throw new UserError('bad-request', '--on and --forget cannot be combined');
    }
    const status = await this.client.status();
    checkKnown('resource', args.resource, resourceNames(status.resources));
    const resource = resourceId(args.resource);
    const users = usersWith(status, status.facts, resource).filter(hasData);
    if (flags.on === undefined && !flags.forget) return this.#show(status, resource, users);
    if (users.length === 0) throw new UserError('bad-request', withoutData(resource));
    if (flags.on !== undefined) checkKnown('node', flags.on, nodeNames(status));
    const node = flags.on === undefined ? undefined : nodeId(flags.on);
    const { ended, running } = dataChange(status, status.facts, resource, node);
    if (running !== undefined) {
      const message = `${running.unit} still runs on ${running.node}, and writes there`;
      const then = node === undefined ? '' : ', copy the data';
      throw new UserError(
        'unsafe',
        message,
        `holdfast resource stop ${running.unit} --wait${then}, then repeat this`,
      );
    }
    const options = changeOptions(flags);
    const names = listText(users.map(({ id }) => id));
    if (ended.length > 0 && !options.dryRun) {
      const nodes = listText([...new Set(ended.map((place) => place.node))]);
      const instead = node === undefined ? 'may start without it' : `will use the data on ${node}`;
      const lost = ended.flatMap((place) => place.names).filter((it) => !it.startsWith(MARK));
      const question = `give up ${lost.length === 0 ? 'the data' : dataNamesText(lost)} on ${nodes}: ${names} ${instead}`;
      await confirm(safeText(question), resource, flags.yes);
    }
    const write = () =>
      options.dryRun
        ? previewCommand(this.client, { kind: 'place-data', resource, node, by: '' })
        : this.client.ask('place-data', { resource, node });
    const sentence =
      node === undefined ? `${names} may start on any node` : `the data of ${names} is on ${node}`;
    return this.report(await makeChange(this.client, write, options), sentence);
  }

  #show(
    status: StatusReport,
    resource: ResourceId,
    users: readonly DataUser[],
  ): { readonly data: readonly DataView[] } {
    const ties = dataTies(status, status.facts);
    const data = users.map(({ id, written }): DataView => {
      const tied = ties.filter(({ user }) => user.id === id).flatMap(({ places }) => places);
      const all = status.facts.data?.places ?? [];
      const places = tied.length > 0 ? tied : all.filter(({ owner }) => primitiveOf(owner) === id);
      const noted = [...new Set(places.map(({ node }) => node))];
      const nodes = noted.length > 0 ? noted : activeNodes(status.facts, instanceId(id));
      return { resource: id, names: written, nodes, isTied: tied.length > 0 };
    });
    if (data.length === 0) this.log(withoutData(resource));
    for (const view of data) this.log(safeText(viewText(view)));
    if (data.some(({ isTied }) => isTied)) {
      for (const line of remedyLines(waysFor(resource), this.width)) this.log(line);
    }
    return { data };
  }
}

function withoutData(resource: string): string {
  return `the cluster knows of no data that ${resource} keeps on a node`;
}

function viewText({ resource, names, nodes, isTied }: DataView): string {
  const where = nodes.length === 0 ? '' : ` on ${listText(nodes)}`;
  const rule = isTied ? 'starts only there' : 'may start on any node';
  const fact = names.length === 0 ? 'keeps its data' : `writes to ${dataNamesText(names)}`;
  return `${resource} ${fact}${where}, and ${rule}`;
}

function waysFor(resource: string): readonly Remedy[] {
  return [
    {
      text: 'to move it: stop it, copy the data to another node, then',
      command: `holdfast resource data ${resource} --on NODE`,
    },
    {
      text: 'if the data is gone for good',
      command: `holdfast resource data ${resource} --forget`,
    },
  ];
}
