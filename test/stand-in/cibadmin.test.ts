import { XMLValidator } from 'fast-xml-parser';
import { beforeEach, describe, expect, it } from 'vitest';
import { PendingProposals } from '../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../src/core/node/work/attributes.ts';
import { type ClusterConfig, defaultMeta, defaultNode } from '../../src/model/config.ts';
import { resourceId } from '../../src/model/ids.ts';
import { type CommandAnswer, runStandIn } from '../../src/stand-in/run-stand-in.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha, beta, configOf, primitive } from '../core/store/store-world.ts';

const config: ClusterConfig = {
  ...configOf(),
  nodes: { [beta]: { ...defaultNode, standby: true } },
  resources: [
    {
      kind: 'clone',
      id: resourceId('hana'),
      of: {
        ...primitive('database', { SID: 'HA1' }),
        agent: { kind: 'ocf', provider: 'suse', type: 'SAPHana' },
      },
      max: 2,
      maxPerNode: 1,
      interleave: true,
      meta: { ...defaultMeta, maintenance: true },
      promotable: { max: 1, maxPerNode: 1 },
    },
  ],
};

let fake: FakeContext;

beforeEach(() => {
  fake = new FakeContext();
  const { world } = fake;
  world.join(alpha, beta);
  const change = { source: undefined, ifVersion: world.state.configVersion, what: 'test' };
  world.apply({ kind: 'configure', config, by: 'test', ...change });
  for (const node of [alpha, beta]) {
    const score = { name: 'promotion-database', value: node === alpha ? '150' : '100' };
    const incarnation = world.incarnation(node);
    world.apply({ kind: 'attribute', node, incarnation, by: 'test', ...score });
  }
  keep('srHook', 'SOK');
});

function keep(name: string, value: string): void {
  fake.world.apply({ kind: 'keep-attribute', node: undefined, name, value, by: 'test' });
}

function cibadmin(...argv: readonly string[]): Promise<CommandAnswer> {
  const change = (): Promise<never> => Promise.reject(new Error('cibadmin must change nothing'));
  const report = new Attributes(new PendingProposals()).report(fake.context);
  return runStandIn(
    { name: 'cibadmin', argv, environment: {} },
    { local: async () => report, setAttribute: change, cleanup: change, refresh: change },
  );
}

async function valuesAt(path: string): Promise<readonly (string | undefined)[]> {
  const { stdout, stderr } = await cibadmin('-Q', '--xpath', path);
  expect(stderr).toBe('');
  return [...stdout.matchAll(/ value="(.*)"/g)].map(([, value]) => value);
}

describe('cibadmin --query', () => {
  it.each([
    ["/cib/configuration/crm_config/cluster_property_set/nvpair[@name='srHook']", ['SOK']],
    ["//nodes/*[@uname='beta']/instance_attributes/nvpair[@name='standby']", ['on']],
    ["//clone[@id='hana']/meta_attributes/*[@name='promotable']", ['true']],
    ['//clone/meta_attributes/nvpair[@name="maintenance"]', ['true']],
    ["//primitive[@class='ocf' and @provider='suse'][@type]//nvpair[@name='SID']", ['HA1']],
    ["//node_state[@crmd='online']//nvpair[@name='master-database']", ['150', '100']],
    ["//*//nvpair[@value='100' or @name='SID' and @value='150']", ['100']],
  ])('has %s where programs look for it', async (path, values) => {
    expect(await valuesAt(path)).toEqual(values);
  });

  it('shows a lost node as offline and without its attributes', async () => {
    fake.world.apply({ kind: 'lost', node: beta, incarnation: fake.world.incarnation(beta) });
    expect((await cibadmin('-Q', '-A', "//node_state[@uname='beta']")).stdout).toBe(
      '<node_state id="2" uname="beta" in_ccm="false" crmd="offline" join="down" expected="member"/>\n',
    );
  });

  it('prints one well-formed element, whatever the values and the number of matches are', async () => {
    keep('odd', '<a b="c">&\n\u0007');
    expect(await valuesAt("//nvpair[@name='odd']")).toEqual([
      '&lt;a b=&quot;c&quot;&gt;&amp;&#10;\uFFFD',
    ]);
    const roots = { '-Ql': 'cib', '-Qonodes': 'nodes', '-QA//node': 'xpath-query' };
    for (const [option, root] of Object.entries(roots)) {
      const { stdout } = await cibadmin(option);
      expect(XMLValidator.validate(stdout)).toBe(true);
      expect(stdout.endsWith(`\n</${root}>\n`)).toBe(true);
    }
  });

  it.each([
    [105, ['-Q', '-A', "//nvpair[@name='/constraints']"]],
    [105, ['-Q', '-A', '//nvpair[@constructor]']],
    [3, ['-Q', '-A', "//rsc_location[@id='ban']"]],
    [3, ['-Q', '-o', 'constraints']],
    [3, ['-Q', '-A', '//node[1]']],
    [3, ['-Q', '-A', "//node[@id='1'"]],
    [3, ['-Q', '-A', '//node/@id']],
    [3, ['-Q', '-A', '']],
    [3, ['-C', '-o', 'resources', '-X', '<primitive/>']],
    [3, ['--erase', '--force', '-Q']],
    [64, ['-Q', '-o', 'nonsense']],
    [64, []],
  ])('ends with %i and prints nothing for %j', async (exitCode, argv) => {
    expect(await cibadmin(...argv)).toMatchObject({ exitCode, stdout: '' });
  });
});
