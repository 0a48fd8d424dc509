import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { viewOf } from '../../../api/view/cluster-view.ts';
import { agentName } from '../../../model/agents/agent-spec.ts';
import { type NodeId, primitiveOf, type ResourceId, resourceId } from '../../../model/ids.ts';
import { type LeaseClass, leaseClassText } from '../../../model/lease/lease-class.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { HAZARD_LEVEL } from '../../../model/levels.ts';
import { primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { safeText, wrap } from '../../../screen/safe-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { checkKnown, resourceNames } from '../../known-names.ts';

interface PrimitiveView {
  readonly resource: ResourceId;
  readonly agent: string;
  /** The members to which it is assigned. */
  readonly nodes: readonly NodeId[];
  /** Absent while it does not run, and during an upgrade from a release without classes. */
  readonly leaseClass?: LeaseClass | undefined;
}

interface ResourceView extends Partial<PrimitiveView> {
  /** As in `holdfast why`. */
  readonly statement: string | undefined;
  /** Only for a group or clone. */
  readonly members?: readonly PrimitiveView[];
}

export default class ResourceShow extends ClusterCommand {
  static override summary = 'Show a resource, and what a lost lease does to it.';
  static override examples: string[] = ['resource show web', 'resource show site --json'];
  static override args: ArgInput<{ resource: string }> = {
    resource: string({ description: 'resource, group or clone', required: true }),
  };

  async run(): Promise<ResourceView> {
    const { args } = await this.parse(ResourceShow);
    const status = await this.client.status();
    checkKnown('resource', args.resource, resourceNames(status.resources));
    const resource = resourceId(args.resource);
    const { explanation, leaseClasses = [] } = await this.client.ask('why', { resource });
    const found = resourceById(status, resource);
    const joined = status.facts.members.filter(({ presence }) => presence === 'joined');
    const owned = viewOf(status).instances.filter(
      (it) => runNumberOf(it) !== undefined && joined.some(({ node }) => node === it.node),
    );
    const members = (found === undefined ? [] : primitivesOf(found)).map(
      ({ id, agent }): PrimitiveView => ({
        resource: id,
        agent: agentName(agent),
        nodes: owned.filter((it) => primitiveOf(it.instance) === id).map(({ node }) => node),
        leaseClass: leaseClasses.find((it) => it.resource === id),
      }),
    );
    const statement = explanation?.statement;
    if (statement !== undefined) this.log(wrap(safeText(statement), this.width).join('\n'));
    const isUpgrading = (status.facts.level ?? 1) < HAZARD_LEVEL;
    for (const view of members)
      this.log(['', ...linesOf(view, isUpgrading, this.width)].join('\n'));
    return { resource, statement, ...(found?.kind === 'primitive' ? members[0] : { members }) };
  }
}

function linesOf(
  { resource, agent, nodes, leaseClass }: PrimitiveView,
  isUpgrading: boolean,
  width: number,
): string[] {
  const row = (label: string, text: string): readonly string[] =>
    wrap(safeText(text), width - 9).map((line, at) => `  ${(at ? '' : label).padEnd(7)}${line}`);
  const unknown =
    isUpgrading && nodes.length > 0 ? 'known once the upgrade is finished' : 'known once it runs';
  return [
    safeText(resource),
    ...row('agent', agent),
    ...row('owner', nodes.join(', ') || 'none'),
    ...row('class', leaseClass ? `${leaseClass.kind}: ${leaseClassText(leaseClass)}` : unknown),
  ];
}
