import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { sortedTexts } from '../../../base/order.ts';
import { weaknessesIn } from '../../../model/nodes/weaknesses.ts';
import { unmetIn } from '../../../model/readiness/host-needs.ts';
import { lacksIn, listeningIn } from '../../../model/readiness/lacks.ts';
import { counted } from '../../../model/reason-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { checkKnown, nodeNames } from '../../known-names.ts';

interface AttributeView {
  /** Undefined: of the whole cluster. */
  readonly node: string | undefined;
  readonly name: string;
  readonly value: string;
  /** configuration: people wrote it; kept: agents keep it; transient: until the node leaves or is lost. */
  readonly from: 'configuration' | 'kept' | 'transient';
}

export default class AttributeList extends ClusterCommand {
  static override summary = 'List node attributes and where they come from.';
  static override examples: string[] = ['attribute list', 'attribute list alpha --json'];
  static override args: ArgInput<{ node: string | undefined }> = {
    node: string({ description: 'only this node' }),
  };

  async run(): Promise<{ readonly attributes: readonly AttributeView[] }> {
    const { args } = await this.parse(AttributeList);
    const status = await this.client.status();
    if (args.node !== undefined) checkKnown('node', args.node, nodeNames(status));
    const attributes = attributeViews(status).filter(
      ({ node }) => args.node === undefined || node === args.node,
    );
    const rows = attributes.flatMap((view) => {
      const value = shownValue(view);
      return value === undefined ? [] : [[view.node ?? '(cluster)', view.name, value, view.from]];
    });
    this.table(['NODE', 'ATTRIBUTE', 'VALUE', 'FROM'], rows, 'no attributes');
    return { attributes };
  }
}

/** Some attributes contain JSON for the cluster itself; `--json` has them whole. Undefined: the table leaves it out. */
function shownValue({ name, value }: AttributeView): string | undefined {
  const own = { [name]: value };
  if (listeningIn(own).length > 0) return undefined;
  if (weaknessesIn(own).length > 0) return 'see holdfast status';
  if (unmetIn(own).length > 0) return 'see holdfast doctor';
  const lacking = new Set(lacksIn(own).flatMap(({ resources }) => resources));
  return lacking.size === 0
    ? value
    : `for ${counted(lacking.size, 'resource', 'resources')}: see holdfast status`;
}

function attributeViews({ nodes, facts }: StatusReport): readonly AttributeView[] {
  const views = (
    node: string | undefined,
    from: AttributeView['from'],
    values: Readonly<Record<string, string>> = {},
  ) =>
    sortedTexts(Object.keys(values)).map((name) => ({
      node,
      name,
      value: values[name] ?? '',
      from,
    }));
  const { kept = {}, members } = facts;
  return [
    ...views(undefined, 'kept', kept['']),
    ...members.flatMap((member) => [
      ...views(member.node, 'configuration', nodes[member.node]?.attributes),
      ...views(member.node, 'kept', kept[member.node]),
      ...views(member.node, 'transient', member.attributes),
    ]),
  ];
}
