import type { LocalReport } from '../api/requests.ts';
import { agentName } from '../model/agents/agent-spec.ts';
import type { PrimitiveConfig, ResourceConfig } from '../model/config.ts';
import { type NodeId, primitiveOf } from '../model/ids.ts';
import type { InstanceStatus, MemberStatus } from '../model/status.ts';
import { transientOf } from './attribute-places.ts';
import { type Section, sectionsOf } from './mon-sections.ts';
import { optionSpecs, parseOptions, UsageError } from './options.ts';
import { exit, type StandIn } from './stand-in.ts';
import { xmlText } from './xml.ts';

const specs = optionSpecs([
  '1 one-shot',
  'X as-xml',
  'O: output-as',
  'A show-node-attributes',
  'n group-by-node',
  'r inactive',
  'f failcounts',
  'N: node',
  'D hide-headers',
  's simple-status',
  'V verbose',
  'o operations',
  'x: exclude',
  'I: include',
]);

/** crm_mon(8), once: as XML in the shape that agents look for, or a short text. */
export const crmMon: StandIn = async (argv, context) => {
  const { options } = parseOptions(argv, specs);
  const format = options.get('O') ?? (options.has('X') ? 'xml' : 'text');
  if (format !== 'xml' && format !== 'text') throw new UsageError(`no output as ${format} here`);
  const sections = sectionsOf(options, format === 'xml');
  const report = onlyNode(await context.local(), options.get('N'));
  const lines = format === 'xml' ? xmlLines(report, sections) : textLines(report, sections);
  for (const line of lines) context.print(line);
  return exit.ok;
};

/** With `--node`, other nodes and their resources are left out. */
function onlyNode(report: LocalReport, name: string | undefined): LocalReport {
  if (name === undefined || name === '*') return report;
  const members = report.facts.members.filter(
    ({ node }) => node.toLowerCase() === name.toLowerCase(),
  );
  return { ...report, facts: { ...report.facts, members } };
}

function xmlLines(report: LocalReport, sections: ReadonlySet<Section>): readonly string[] {
  const { leader = '', facts, resources, nodes } = report;
  const element = (section: Section, name: string, lines: readonly string[]): readonly string[] =>
    sections.has(section) ? [`  <${name}>`, ...lines, `  </${name}>`] : [];
  return [
    '<?xml version="1.0"?>',
    '<pacemaker-result api-version="2.25" request="crm_mon -1 --output-as=xml">',
    ...element('dc', 'summary', [
      `    <current_dc present="${leader !== ''}" name="${xmlText(leader)}" with_quorum="${report.quorate}"/>`,
      `    <nodes_configured number="${nodes.length}"/>`,
    ]),
    ...element(
      'nodes',
      'nodes',
      facts.members.map((member) => `    ${nodeElement(report, member.node)}`),
    ),
    ...element(
      'resources',
      'resources',
      resources.flatMap((resource) => resourceLines(report, resource, '    ')),
    ),
    ...element(
      'attributes',
      'node_attributes',
      facts.members.flatMap(({ node }) => [
        `    <node name="${xmlText(node)}">`,
        ...Object.entries(transientOf(report, node)).map(
          ([name, value]) => `      <attribute name="${xmlText(name)}" value="${xmlText(value)}"/>`,
        ),
        '    </node>',
      ]),
    ),
    '  <status code="0" message="OK"/>',
    '</pacemaker-result>',
  ];
}

function nodeElement(report: LocalReport, node: NodeId): string {
  const member = report.facts.members.find((item) => item.node === node);
  const isOnline = member?.presence === 'joined';
  const config = report.nodes.find((item) => item.node === node);
  const running = activeOf(report).filter((item) => item.node === node).length;
  return `<node name="${xmlText(node)}" id="${member?.number ?? 0}" online="${isOnline}" standby="${config?.standby === true}" maintenance="${config?.maintenance === true}" pending="false" unclean="${member?.presence === 'lost'}" is_dc="${report.leader === node}" resources_running="${running}" type="member"/>`;
}

function resourceLines(
  report: LocalReport,
  resource: ResourceConfig,
  indent: string,
): readonly string[] {
  switch (resource.kind) {
    case 'primitive':
      return instanceLines(report, resource, indent);
    case 'group':
      return [
        `${indent}<group id="${xmlText(resource.id)}" number_resources="${resource.members.length}">`,
        ...resource.members.flatMap((member) => instanceLines(report, member, `${indent}  `)),
        `${indent}</group>`,
      ];
    default: {
      const isPromotable = 'promotable' in resource && resource.promotable !== undefined;
      const inner = resource.of === undefined ? [] : [resource.of];
      return [
        `${indent}<clone id="${xmlText(resource.id)}" multi_state="${isPromotable}">`,
        ...inner.flatMap((of) => resourceLines(report, of, `${indent}  `)),
        `${indent}</clone>`,
      ];
    }
  }
}

function instanceLines(
  report: LocalReport,
  primitive: PrimitiveConfig,
  indent: string,
): readonly string[] {
  const active = activeOf(report).filter((item) => primitiveOf(item.instance) === primitive.id);
  const common = `id="${xmlText(primitive.id)}" resource_agent="${xmlText(agentName(primitive.agent))}"`;
  if (active.length === 0) {
    return [
      `${indent}<resource ${common} role="Stopped" active="false" blocked="false" managed="true" failed="false" nodes_running_on="0"/>`,
    ];
  }
  return active.flatMap((item) => [
    `${indent}<resource ${common} role="${roleWord(report, item)}" active="true" orphaned="false" blocked="${item.blocked !== undefined}" managed="true" failed="${item.failed !== undefined}" failure_ignored="false" nodes_running_on="1">`,
    `${indent}  <node name="${xmlText(item.node)}" id="${numberOf(report, item.node)}" cached="true"/>`,
    `${indent}</resource>`,
  ]);
}

/** The instances that run on members. On other nodes nothing counts as running. */
export function activeOf({ facts }: LocalReport): readonly InstanceStatus[] {
  const isMember = new Set(
    facts.members.filter(({ presence }) => presence === 'joined').map(({ node }) => node),
  );
  return facts.instances.filter((item) => item.role !== 'stopped' && isMember.has(item.node));
}

function roleWord({ resources }: LocalReport, { role, instance }: InstanceStatus): string {
  if (role === 'promoted') return 'Promoted';
  const isPromotable = resources.some(
    (item) =>
      item.kind === 'clone' &&
      item.promotable !== undefined &&
      (item.of.kind === 'group' ? item.of.members : [item.of]).some(
        (member) => member.id === primitiveOf(instance),
      ),
  );
  return isPromotable ? 'Unpromoted' : 'Started';
}

function numberOf({ facts }: LocalReport, node: NodeId): number {
  return facts.members.find((member) => member.node === node)?.number ?? 0;
}

function textLines(report: LocalReport, sections: ReadonlySet<Section>): readonly string[] {
  const { facts, leader, quorate } = report;
  const lines: readonly (readonly [Section, readonly string[]])[] = [
    ['dc', [`Current DC: ${leader ?? 'NONE'} - partition ${quorate ? 'with' : 'WITHOUT'} quorum`]],
    ['nodes', nodeLines(report)],
    [
      'resources',
      activeOf(report).map(
        (item) => `  * ${item.instance}\t${roleWord(report, item)} ${item.node}`,
      ),
    ],
    ['attributes', facts.members.flatMap(({ node }) => attributeLines(report, node))],
  ];
  return lines.flatMap(([section, own]) => (sections.has(section) ? own : []));
}

/** As in Pacemaker, a node in an unusual state has a line of its own, and is in neither list. */
function nodeLines(report: LocalReport): readonly string[] {
  const nodes = report.facts.members.map((member) => ({
    node: member.node,
    state: stateOf(report, member),
  }));
  const list = (title: string, wanted: string): readonly string[] => {
    const names = nodes.filter(({ state }) => state === wanted).map(({ node }) => node);
    return names.length === 0 ? [] : [`${title}: [ ${names.join(' ')} ]`];
  };
  return [
    ...nodes
      .filter(({ state }) => state !== 'online' && state !== 'OFFLINE')
      .map(({ node, state }) => `Node ${node}: ${state}`),
    ...list('Online', 'online'),
    ...list('OFFLINE', 'OFFLINE'),
  ];
}

/** The words of `node_text_status` in Pacemaker's `pe_output.c`. */
function stateOf(report: LocalReport, { node, presence }: MemberStatus): string {
  if (presence === 'lost') return 'UNCLEAN (offline)';
  const config = report.nodes.find((item) => item.node === node);
  const mode = (['standby', 'maintenance'] as const).find((name) => config?.[name] === true);
  if (presence !== 'joined') return mode === undefined ? 'OFFLINE' : `OFFLINE (${mode})`;
  const isBusy = mode === 'standby' && activeOf(report).some((item) => item.node === node);
  return isBusy ? 'standby (with active resources)' : (mode ?? 'online');
}

function attributeLines(report: LocalReport, node: NodeId): readonly string[] {
  const lines = Object.entries(transientOf(report, node)).map(
    ([name, value]) => `    * ${name}\t: ${value}`,
  );
  return lines.length === 0 ? [] : [`  * Node: ${node}:`, ...lines];
}
