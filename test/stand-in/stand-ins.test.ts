import { beforeEach, describe, expect, it } from 'vitest';
import { instant } from '../../src/base/instant.ts';
import { PendingProposals } from '../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../src/core/node/work/attributes.ts';
import { standInNames } from '../../src/daemon/stand-ins.ts';
import { type ClusterConfig, defaultMeta, defaultNode } from '../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import { UsageError } from '../../src/stand-in/options.ts';
import { standIns } from '../../src/stand-in/run-stand-in.ts';
import { StandInError } from '../../src/stand-in/stand-in.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha, beta, configOf, gamma, primitive } from '../core/store/store-world.ts';

let fake: FakeContext;
let proposals: PendingProposals;
let attributes: Attributes;
let environment: Record<string, string>;
const cleaned: unknown[] = [];
beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha, beta, gamma);
  proposals = new PendingProposals();
  attributes = new Attributes(proposals);
  environment = { OCF_RESOURCE_INSTANCE: 'web' };
});

/** Runs a command on alpha against the real state; gives what it prints, and its exit code where that is not 0. */
async function run(line: string): Promise<string> {
  const [name = '', ...argv] = line.split(' ');
  const printed: string[] = [];
  const standIn = standIns[name];
  if (standIn === undefined) throw new Error(`no ${name}`);
  const set = (what: Omit<Parameters<typeof attributes.set>[0], 'kind' | 'by'>): void => {
    const answer = attributes.set({ kind: 'set-attribute', by: 'web', ...what }, fake.context);
    if (answer.kind === 'error') throw new Error(answer.message);
  };
  try {
    const code = await standIn(argv, {
      local: () => Promise.resolve(attributes.report(fake.context)),
      setAttribute: ({ node, ...what }) =>
        Promise.resolve(set({ ...what, node: node === undefined ? undefined : nodeId(node) })),
      cleanup: (...what) => Promise.resolve(cleaned.push(['cleanup', ...what])),
      refresh: (...what) => Promise.resolve(cleaned.push(['refresh', ...what])),
      environment,
      print: (text) => printed.push(text),
    });
    return [...printed, ...(code === 0 ? [] : [`exit ${code}`])].join('\n');
  } catch (error) {
    if (error instanceof StandInError) return `exit ${error.code}`;
    if (error instanceof UsageError) return 'usage';
    throw error;
  }
}

/** The log takes all that is wanted. */
function commit(): void {
  for (const command of proposals.due(fake.now)) fake.world.apply(command);
  proposals.settle(fake.world.state);
}

describe('an attribute of a node', () => {
  it('is read by whoever wrote it immediately, and stands in the log after that', async () => {
    expect(await run('crm_attribute -l reboot -N alpha -n state -v STREAMING')).toBe('');
    expect(await run('crm_attribute -l reboot -N alpha -n state -G -q')).toBe('STREAMING');
    expect(fake.world.state.member(alpha)?.attributes).toEqual({});
    commit();
    expect(fake.world.state.member(alpha)?.attributes).toEqual({ state: 'STREAMING' });
    expect(proposals.deadline(fake.context)).toBeUndefined();
    await run('attrd_updater -n state -D');
    expect(await run('crm_attribute -l reboot -n state -G -q')).toBe('exit 105');
    commit();
    expect(fake.world.state.member(alpha)?.attributes).toEqual({});
  });

  it('has a default where it is not set, and can be counted up', async () => {
    expect(await run('crm_attribute --name=n --query --quiet --default=7 -l reboot')).toBe('7');
    await run('attrd_updater -n n -U ++');
    await run('attrd_updater -n n -U n+=4');
    expect(await run('attrd_updater -Q -n n')).toBe('name="n" host="alpha" value="5"');
    // Pacemaker's own form, whatever the name of the attribute is.
    await run('attrd_updater -n n -U value++');
    await run('crm_attribute -n n -l reboot -v value+=10');
    expect(await run('attrd_updater -n n')).toBe('name="n" host="alpha" value="16"');
    expect(await run('attrd_updater --query -n none')).toBe('exit 105');
  });

  it('ends with the incarnation, unless it is kept', async () => {
    await run('crm_attribute -l reboot -N beta -n a -v 1');
    await run('crm_attribute -l forever -N BETA -n b -v LATEST');
    commit();
    fake.world.apply({ kind: 'leave', node: beta, incarnation: fake.world.incarnation(beta) });
    fake.world.join(beta);
    expect(await run('crm_attribute -l reboot -N beta -n a -G -q')).toBe('exit 105');
    expect(await run('crm_attribute -l forever -N beta -n b')).toBe(
      'scope=nodes  name=b value=LATEST',
    );
  });

  it('that is wanted of an incarnation that is over is wanted no more', async () => {
    await run('crm_attribute -l reboot -N beta -n a -v 1');
    fake.world.apply({ kind: 'leave', node: beta, incarnation: fake.world.incarnation(beta) });
    proposals.settle(fake.world.state);
    expect(proposals.due(instant(10_000))).toEqual([]);
    expect(await run('crm_attribute -l reboot -N beta -n a -G -q')).toBe('exit 105');
  });

  it('belongs to the cluster where no node, type or lifetime is named', async () => {
    expect(await run('crm_attribute -n force_new_cluster -v true')).toBe('');
    commit();
    expect(fake.world.state.kept(undefined)).toEqual({ force_new_cluster: 'true' });
    expect(await run('crm_attribute --query -n cluster-name -q')).toBe('test');
    expect(await run('crm_attribute -N alpha -n force_new_cluster -G')).toBe('exit 105');
  });

  it('is one of those that a pattern names, or that there are', async () => {
    await run('crm_attribute -l reboot -n lag-a -v 1');
    await run('crm_attribute -l reboot -n lag-b -v 2');
    await run('crm_attribute -l reboot -n other -v 3');
    const both = 'scope=status  name=lag-a value=1\nscope=status  name=lag-b value=2';
    expect(await run('crm_attribute -l reboot -P ^lag- -G')).toBe(both);
    await run('crm_attribute -l reboot -P ^lag- -D');
    expect(await run('crm_attribute -l reboot -G')).toBe('scope=status  name=other value=3');
    expect(await run('crm_attribute -l forever -P ^lag- -D')).toBe('usage');
    expect(await run('crm_attribute -l reboot -P ( -G')).toBe('usage');
  });

  it('survives a snapshot', async () => {
    await run('crm_attribute -t crm_config -n web_REPL_INFO -s redis_replication -v alpha|5');
    commit();
    const text = fake.world.state.snapshot();
    expect(JSON.parse(text)).toMatchObject({ kept: [['', { web_REPL_INFO: 'alpha|5' }]] });
    expect(await run('crm_attribute -t crm_config -n web_REPL_INFO -s x --query -q')).toBe(
      'alpha|5',
    );
  });
});

describe('a promotion score', () => {
  it.each([
    'crm_master -Q -l reboot -v 100',
    'crm_attribute -p -v 100',
    'crm_master -v 100',
    // SAPHanaController: its first argument is empty.
    'crm_attribute  -v 100 --promotion',
  ])('is set by %s', async (line) => {
    await run(line);
    commit();
    expect(fake.world.state.member(alpha)?.attributes).toEqual({ 'promotion-web': '100' });
    expect(await run('crm_master -G -q')).toBe('100');
    expect(await run('crm_attribute -l reboot -N alpha -n master-web -G -q')).toBe('100');
    await run('crm_master -D');
    commit();
    expect(fake.world.state.member(alpha)?.attributes).toEqual({});
  });
});

it.each([
  'crm_attribute -p other -v 7',
  'crm_attribute --promotion=other -v 7',
  'crm_attribute -pother -v 7',
  'crm_master -r other -v 7',
  'crm_master -l reboot --resource other -v 7',
])('the promotion score of another resource is set by %s', async (line) => {
  await run(line);
  commit();
  expect(fake.world.state.member(alpha)?.attributes).toEqual({ 'promotion-other': '7' });
});

describe('the cluster', () => {
  it('answers the last of several questions', async () => {
    expect(await run('crm_node -l -p')).toBe('alpha beta gamma ');
    expect(await run('crm_node -p -n')).toBe('alpha');
    expect(await run('crm_attribute -n n -l reboot -G -v 4')).toBe('');
    expect(await run('crm_attribute -n n -l reboot -v 5 -G -q')).toBe('4');
  });

  it('says in its exit code that there is no quorum', async () => {
    fake.leader = undefined;
    expect(await run('crm_node -q')).toBe('0\nexit 106');
  });

  it('is told by crm_node', async () => {
    fake.world.apply({ kind: 'leave', node: gamma, incarnation: fake.world.incarnation(gamma) });
    expect(await run('crm_node -n')).toBe('alpha');
    expect(await run('crm_node -p')).toBe('alpha beta ');
    expect(await run('crm_node -q')).toBe('1');
    expect(await run('crm_node -l')).toBe('1 alpha member\n2 beta member\n3 gamma lost');
    expect(await run('crm_node -N 2')).toBe('beta');
    expect(await run('crm_node -N 9')).toBe('exit 68');
    expect(await run('crm_node -R beta')).toBe('usage');
    expect(await run('crm_node')).toBe('usage');
  });

  it('answers for the options that agents ask for', async () => {
    expect(
      await run('crm_attribute --type=crm_config --name=stonith-enabled --query --quiet'),
    ).toBe('false');
    expect(await run('crm_attribute -t crm_config -n nothing -G -q')).toBe('exit 105');
  });

  it('names its infrastructure so that the agents of SAP HANA look for the other nodes', async () => {
    const name = await run('crm_attribute --type crm_config --name cluster-infrastructure -q');
    expect(name).toMatch(/^holdfast.*corosync$/);
  });

  it('shows a lost node alone, as offline and without its attributes, as the agent of SAP HANA expects', async () => {
    const score = 'crm_attribute -l reboot -N beta -n score';
    await run(`${score} -v 100`);
    commit();
    const ask = 'crm_mon -1 --include none,nodes --node beta';
    expect(await run(ask)).toBe('Online: [ beta ]');
    expect(await run('crm_mon -1 --exclude all --include attributes')).toBe(
      '  * Node: beta:\n    * score\t: 100',
    );
    fake.world.apply({ kind: 'lost', node: beta, incarnation: fake.world.incarnation(beta) });
    expect(await run(ask)).toBe('Node beta: UNCLEAN (offline)');
    expect(await run(`${score} -G -q`)).toBe('exit 105');
    expect(await run('attrd_updater -Q -A -n score')).toBe('exit 105');
    expect(await run('crm_mon -X --node beta')).not.toMatch(/score|<node name="alpha"|Started/);
    expect(await run('crm_mon -1 --include nonsense')).toBe('usage');
  });

  it('has a node on standby or in maintenance in no list of crm_mon', async () => {
    fake.world.start(instanceId('web'), beta);
    const setNodes = (nodes: ClusterConfig['nodes']): unknown =>
      fake.world.apply({
        kind: 'configure',
        config: { ...configOf(), nodes },
        source: undefined,
        ifVersion: fake.world.state.configVersion,
        by: 'x',
        what: 'test',
      });
    const ask = 'crm_mon -1 --include none,nodes';
    const standby = { ...defaultNode, standby: true };
    setNodes({ beta: standby, gamma: { ...defaultNode, maintenance: true } });
    expect((await run(ask)).split('\n')).toEqual([
      'Node beta: standby (with active resources)',
      'Node gamma: maintenance',
      'Online: [ alpha ]',
    ]);
    setNodes({ gamma: standby });
    expect(await run(`${ask} --node gamma`)).toBe('Node gamma: standby');
    const incarnation = fake.world.incarnation(gamma);
    fake.world.apply({ kind: 'lost', node: gamma, incarnation });
    fake.world.apply({ kind: 'down', node: gamma, incarnation, proof: 'lease' });
    expect(await run(`${ask} --node gamma`)).toBe('Node gamma: OFFLINE (standby)');
    setNodes({});
    expect(await run(ask)).toBe('Online: [ alpha beta ]\nOFFLINE: [ gamma ]');
  });

  it('is shown by crm_mon in the shape that agents look for', async () => {
    fake.world.start(instanceId('web'), beta);
    const xml = await run('crm_mon -1 --output-as=xml');
    expect(xml).toMatch(/<node name="alpha" .* online="true"/);
    expect(xml).toMatch(/<resource id="web" .* role="Started"/);
    expect(await run('crm_mon -1')).toContain('web\tStarted beta');
    expect(await run('crm_resource -W -r web -Q')).toBe('beta');
    expect(await run('crm_resource -r nothing -W')).toBe('exit 105');
    fake.world.apply({ kind: 'lost', node: beta, incarnation: fake.world.incarnation(beta) });
    expect(await run('crm_mon -1 --output-as=xml')).toMatch(/<resource id="web" .* role="Stopped"/);
    expect(await run('crm_resource -W -r web')).toBe('resource web is NOT running');
    expect(await run('crm_resource -r web -C -N alpha')).toBe('');
    expect(cleaned).toEqual([['cleanup', 'web', 'alpha']]);
  });
});

it('a resource has the settings of its clone, as agents ask for them', async () => {
  const config: ClusterConfig = {
    ...configOf(),
    resources: [
      {
        kind: 'clone',
        id: resourceId('database'),
        of: primitive('web'),
        max: undefined,
        maxPerNode: 1,
        interleave: true,
        meta: defaultMeta,
        promotable: { max: 1, maxPerNode: 1 },
        notify: true,
      },
    ],
  };
  const by = { by: 'x', what: 'test' };
  const ifVersion = fake.world.state.configVersion;
  fake.world.apply({ kind: 'configure', config, source: undefined, ifVersion, ...by });
  const ask = 'crm_resource --resource web:0 --meta --get-parameter';
  expect(await run(`${ask} notify`)).toBe('true');
  expect(await run(`${ask} master-max`)).toBe('1');
  expect(await run(`${ask} globally-unique`)).toBe('false');
  expect(await run(`${ask} nonsense`)).toBe('exit 105');
});

it('every command that is written for agents is there', () => {
  expect(Object.keys(standIns).toSorted()).toEqual(standInNames);
});

it('an option that no command knows, or a value that is missing, is said', async () => {
  expect(await run('crm_attribute --nonsense')).toBe('usage');
  expect(await run('crm_attribute -n')).toBe('usage');
  expect(await run('crm_attribute -D')).toBe('usage');
  expect(await run('crm_attribute -v 1')).toBe('usage');
});
