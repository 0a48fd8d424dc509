import { describe, expect, test } from 'vitest';
import { simulateCib } from '../../../src/import/pacemaker/simulate.ts';
import { type CibParts, cibText, dummy, pairs } from './support.ts';

type Texts = Readonly<Record<string, string>>;

function set(name: string, texts: Texts): string {
  return `<${name}>${pairs(texts)}</${name}>`;
}

function node(name: string, inside: string): string {
  return `<node id="${name}" uname="${name}">${inside}</node>`;
}

/** `records`: the operations of the resource `vm` on each node. */
function plan(parts: CibParts, records?: Texts): readonly string[] {
  const states = Object.entries(records ?? {}).map(
    ([name, operations]) =>
      `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm><lrm_resources><lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">${operations}
      </lrm_resource></lrm_resources></lrm></node_state>`,
  );
  const status = records === undefined ? '' : `<status>${states.join('')}</status>`;
  const text = cibText(parts).replace('<cib>', '<cib have-quorum="1">');
  const result = simulateCib(text.replace('</cib>', `${status}</cib>`), 1000);
  if ('unsupported' in result) return [result.unsupported];
  return result.actions.map(({ action, resource, from, node }) =>
    [action, resource, from, node].filter((word) => word !== undefined).join(' '),
  );
}

function record(id: string, task: string, call: number, exitCode: number): string {
  return `<lrm_rsc_op id="vm_${id}_0" operation="${task}" call-id="${call}" rc-code="${exitCode}" op-status="0" interval="0"
    last-rc-change="${call}" transition-key="1:${call}:0:x" migrate_source="alpha" migrate_target="bravo"/>`;
}

describe('a promotion that a colocation restricts', () => {
  const promotable = (id: string): string =>
    `<clone id="${id}s">${set('meta_attributes', { promotable: 'true' })}${dummy(id)}</clone>`;
  const nodes = [
    node('alpha', set('instance_attributes', { site: 'north', 'master-db': '10' })),
    node('bravo', set('instance_attributes', { site: 'north', 'master-app': '10' })),
    node('charlie', set('instance_attributes', { site: 'south', 'master-app': '20' })),
  ].join('');
  const promotions = (primary: string, more = ''): readonly string[] =>
    plan({
      nodes,
      resources: `${promotable('db')}${promotable('app')}${dummy('off', set('meta_attributes', { 'target-role': 'Stopped' }))}`,
      constraints: `<rsc_colocation id="c" rsc="apps" rsc-role="Promoted" ${primary} score="INFINITY"/>${more}`,
    }).filter((line) => line.startsWith('promote app'));

  test('is on a node with the same attribute as the promoted primary', () => {
    const primary = 'with-rsc="dbs" with-rsc-role="Promoted"';
    expect(promotions(`${primary} node-attribute="site"`)).toEqual(['promote app bravo']);
    expect(promotions(primary)).toEqual(['promote app alpha']);
  });

  test('needs a copy of the primary with the same attribute, if no role is named', () => {
    const primary = 'with-rsc="dbs" node-attribute="site"';
    const ban = '<rsc_location id="l" rsc="dbs" node="charlie" score="-INFINITY"/>';
    expect(promotions(primary)).toEqual(['promote app charlie']);
    expect(promotions(primary, ban)).toEqual(['promote app bravo']);
  });

  test('does not happen while the primary runs nowhere', () => {
    expect(promotions('with-rsc="off" node-attribute="site"')).toEqual([]);
  });
});

describe('capacity', () => {
  const options = pairs({ 'stonith-enabled': 'false', 'placement-strategy': 'utilization' });
  const using = (id: string, cpu: number): string =>
    dummy(id, set('utilization', { cpu: String(cpu) }));

  test('of a guest node is that of its entry among the nodes', () => {
    const guest = `<node id="guest" uname="guest" type="remote">${set('utilization', { cpu: '2' })}</node>`;
    const resources = dummy('vm', set('meta_attributes', { 'remote-node': 'guest' }));
    const actions = plan({
      options,
      nodes: node('alpha', '') + guest,
      resources: resources + using('web', 1),
    });
    expect(actions).toContain('start web guest');
  });

  test('that is too small everywhere is used where most of a group fits', () => {
    const nodes = [
      node('alpha', set('utilization', { cpu: '3', memory: '6' })),
      node('bravo', set('utilization', { cpu: '6', memory: '4' })),
    ].join('');
    const resources = `<group id="all">${using('a', 3)}${using('b', 2)}${using('c', 3)}</group>`;
    expect(plan({ options, nodes, resources })).toEqual(['start a bravo', 'start b bravo']);
  });

  test('that is equally small everywhere moves nothing', () => {
    const nodes = ['alpha', 'bravo'].map((name) => node(name, set('utilization', { cpu: '2' })));
    const resources = `<group id="all">${using('vm', 2)}${using('more', 1)}</group>`;
    const records = { alpha: record('last', 'stop', 1, 0), bravo: record('last', 'start', 2, 0) };
    expect(plan({ options, nodes: nodes.join(''), resources }, records)).toEqual([]);
  });
});

describe('a migration that has failed on its target', () => {
  const failure = (id: string): string => record(id, 'migrate_from', 2, 1);
  const recovery = (preferred: string): readonly string[] =>
    plan(
      {
        nodes: node('alpha', '') + node('bravo', ''),
        resources: dummy('vm', set('meta_attributes', { 'allow-migrate': 'true' })),
        constraints: `<rsc_location id="l" rsc="vm" node="${preferred}" score="100"/>`,
      },
      {
        alpha: record('last', 'migrate_to', 1, 0),
        bravo: failure('last') + failure('last_failure'),
      },
    );

  test('is recovered from its source, as Pacemaker does', () => {
    expect(recovery('alpha')).toEqual(['recover vm alpha']);
    expect(recovery('bravo')).toEqual(['recover vm alpha bravo']);
  });
});
