import type { LocalReport } from '../api/requests.ts';
import { type AgentSpec, agentName } from '../model/agents/agent-spec.ts';
import type { MetaConfig, ResourceConfig } from '../model/config.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import type { MemberStatus } from '../model/status.ts';
import { pacemakerName } from './attribute-names.ts';
import { attributesAt } from './attribute-places.ts';
import { element, type XmlElement } from './xml.ts';

type Values = Readonly<Record<string, string | number | boolean | undefined>>;

/** The cluster in the form of Pacemaker's CIB: options, nodes, resources and attributes. It has no rules and no operations. */
export function cibOf(report: LocalReport): XmlElement {
  const { facts, quorate, leader, resources } = report;
  const options = attributesAt(report, { node: undefined, scope: 'kept' });
  const header = {
    admin_epoch: 0,
    epoch: facts.index,
    num_updates: 0,
    'have-quorum': quorate ? 1 : 0,
    'dc-uuid': facts.members.find(({ node }) => node === leader)?.number,
  };
  return element('cib', header, [
    element('configuration', {}, [
      element('crm_config', {}, pairs('cluster_property_set', 'cib-bootstrap-options', options)),
      element(
        'nodes',
        {},
        facts.members.map((member) => nodeElement(report, member)),
      ),
      element('resources', {}, resources.map(resourceElement)),
    ]),
    element(
      'status',
      {},
      facts.members.map((member) => stateElement(report, member)),
    ),
  ]);
}

function nodeElement(report: LocalReport, { node, number }: MemberStatus): XmlElement {
  const values = attributesAt(report, { node, scope: 'kept' });
  const attributes = pairs('instance_attributes', `nodes-${number}`, values);
  return element('node', { id: number, uname: node }, attributes);
}

function stateElement(report: LocalReport, { node, number, presence }: MemberStatus): XmlElement {
  const isOnline = presence === 'joined';
  const state = {
    id: number,
    uname: node,
    in_ccm: isOnline,
    crmd: isOnline ? 'online' : 'offline',
    join: isOnline ? 'member' : 'down',
    // A lost node has not been shown to be off.
    expected: isOnline || presence === 'lost' ? 'member' : 'down',
  };
  const values = attributesAt(report, { node, scope: 'incarnation' });
  const sets = pairs('instance_attributes', `status-${number}`, values);
  const transient = sets.map((set) => element('transient_attributes', { id: number }, [set]));
  return element('node_state', state, transient);
}

function resourceElement(resource: ResourceConfig): XmlElement {
  const { id } = resource;
  const meta = (more: Values = {}): readonly XmlElement[] =>
    pairs('meta_attributes', `${id}-meta_attributes`, { ...more, ...metaValues(resource.meta) });
  switch (resource.kind) {
    case 'primitive':
      return element('primitive', { id, ...agentValues(resource.agent) }, [
        ...pairs('instance_attributes', `${id}-instance_attributes`, resource.parameters),
        ...meta(),
      ]);
    case 'group':
      return element('group', { id }, [...meta(), ...resource.members.map(resourceElement)]);
    case 'clone': {
      const settings = meta({
        'clone-max': resource.max,
        'clone-node-max': resource.maxPerNode,
        interleave: resource.interleave,
        notify: resource.notify,
        promotable: resource.promotable === undefined ? undefined : true,
        'promoted-max': resource.promotable?.max,
      });
      return element('clone', { id }, [...settings, resourceElement(resource.of)]);
    }
    default: {
      const inner = resource.of === undefined ? [] : [resourceElement(resource.of)];
      return element('bundle', { id }, [...meta(), ...inner]);
    }
  }
}

function metaValues({ targetRole, managed, maintenance, priority }: MetaConfig): Values {
  const role = targetRole?.replace(/^./, (first) => first.toUpperCase());
  return { 'target-role': role, 'is-managed': managed, maintenance, priority };
}

/** Agents that Pacemaker does not have get the class `holdfast`. */
function agentValues(agent: AgentSpec): Values {
  return kindOf(agent).inPacemaker?.(agent) ?? { class: 'holdfast', type: agentName(agent) };
}

/** A set of names and values; none if it would be empty. */
function pairs(kind: string, id: string, values: Values): readonly XmlElement[] {
  const children = Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(([stored, value]) => {
      const name = pacemakerName(stored);
      return element('nvpair', { id: `${id}-${name}`, name, value });
    });
  return children.length === 0 ? [] : [element(kind, { id }, children)];
}
