import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { savedSite, siteText } from '../forecast/sample.ts';
import { removeScratch } from '../remove-scratch.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

/** A line of the graphs that are drawn here, in the grammar of Graphviz's language. */
const statement =
  /^digraph "[^"]*" \{$|^ {2}rankdir=LR;$|^ {2}(?:node|s\d+) \[(?:\w+=(?:"[^"\n]*"|\w+)(?:, )?)+\];$|^ {2}s\d+ -> s\d+;$|^\}$/;

function isInstalled(program: string): boolean {
  return (process.env.PATH ?? '').split(':').some((folder) => existsSync(join(folder, program)));
}

describe('simulate', () => {
  let agent: FakeAgent;
  let directory: string;
  let file: string;

  beforeEach(async () => {
    agent = await FakeAgent.start();
    agent.refuse = ({ kind }) =>
      kind === 'state' ? { kind: 'state', state: savedSite() } : undefined;
    directory = mkdtempSync(join(tmpdir(), 'holdfast-simulate-'));
    file = join(directory, 'state.json');
    writeFileSync(file, JSON.stringify(savedSite()));
  });

  afterEach(async () => {
    await agent.stop();
    removeScratch(directory);
  });

  const run = (...argv: readonly string[]): Promise<CommandEnd> =>
    runCommand(agent.socket, 'simulate', ...argv);
  const runOffline = (...argv: readonly string[]): Promise<CommandEnd> =>
    runCommand(join(directory, 'no.sock'), 'simulate', ...argv);

  test('asks the agent for its state and tells what would become of each resource', async () => {
    const { out } = await run('--fail', 'alpha');
    expect(agent.asked.map(({ kind }) => kind)).toEqual(['state']);
    expect(out).toContain('cluster demo, as seen by alpha, if alpha lost its power:');
    expect(out).toMatch(/web +alpha → charlie +moves +because alpha is lost/);
    expect(out).toContain('3 others stay as they are');
    expect(out).toContain(
      '1  alpha is confirmed down: its lease has ended\n  2  start ip on charlie, after 1',
    );
  });

  test('answers from a file without an agent, plain or packed', async () => {
    const plain = await runOffline('--state', file, '--standby', 'bravo');
    expect(plain.out).toContain('backup');
    writeFileSync(file, gzipSync(readFileSync(file)));
    expect(await runOffline('--state', file, '--standby', 'bravo')).toEqual(plain);
  });

  test('without an agent and without a file says that the agent is not there', async () => {
    expect((await runOffline()).exitCode).toBe(69);
  });

  test('saves the state for its owner alone, with secrets masked, and the saved one plans alike', async () => {
    const saved = join(directory, 'saved.json');
    const live = await run('--fail', 'alpha', '--save', saved, '--json');
    expect(statSync(saved).mode & 0o777).toBe(0o600);
    expect(readFileSync(saved, 'utf8')).not.toContain('hunter2');
    const again = await runOffline('--state', saved, '--fail', 'alpha', '--json');
    expect(JSON.parse(again.out)).toEqual(JSON.parse(live.out));
  });

  test('a restart that secrets cause is still seen when they are masked', async () => {
    const changed = join(directory, 'changed.yaml');
    writeFileSync(changed, siteText.replace('hunter2', 'correct horse'));
    const saved = join(directory, 'saved.json');
    await run('--save', saved);
    const other = await runOffline('--state', saved, '-f', changed, '--json');
    expect(JSON.parse(other.out).changes).toMatchObject([{ instance: 'web', change: 'restart' }]);
  });

  test('gives one versioned object with --json', async () => {
    const { out } = await run('--fail-resource', 'web@alpha', '--json');
    expect(JSON.parse(out)).toMatchObject({
      version: 1,
      format: 1,
      changes: [{ instance: 'web', change: 'restart', reason: { rule: 'failed' } }],
      end: { kind: 'rest' },
    });
  });

  test('draws a graph that Graphviz takes', async () => {
    const graph = join(directory, 'plan.dot');
    await run('--fail', 'alpha', '--dot', graph);
    expect((await run('--fail', 'alpha', '--dot', '-')).out).toBe(readFileSync(graph, 'utf8'));
    const lines = readFileSync(graph, 'utf8').trimEnd().split('\n');
    expect(lines.filter((line) => !statement.test(line))).toEqual([]);
    expect(lines.filter((line) => line.includes('->'))).toHaveLength(2);
    if (!isInstalled('dot')) return;
    const svg = execFileSync('dot', ['-Tsvg', graph], { encoding: 'utf8' });
    expect(svg.match(/class="edge"/g)).toHaveLength(2);
  });

  test('answers a folder of Pacemaker configurations, and says of each bad one what it is', async () => {
    const cib = '<cib><configuration><resources/></configuration></cib>';
    for (const [name, text] of Object.entries({ good: cib, cut: cib.slice(0, 30), page: '<p/>' })) {
      writeFileSync(join(directory, `${name}.xml`), text);
    }
    const end = await runOffline('--pacemaker-batch', directory, '--out', directory);
    expect(end).toMatchObject({ exitCode: 0, out: expect.stringContaining('3 answers') });
    const answer = (name: string): unknown =>
      JSON.parse(readFileSync(join(directory, `${name}.json`), 'utf8'));
    expect(answer('good')).toMatchObject({ actions: [] });
    expect(answer('cut')).toEqual({ unsupported: expect.stringContaining('it is cut off') });
    expect(answer('page')).toEqual({ unsupported: expect.stringContaining('it begins with <p>') });
  });

  test('reads what Pacemaker keeps, packed as it is, and takes nodes for online that have no state', async () => {
    const web = '<primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>';
    const option = '<nvpair id="o" name="fencing-enabled" value="false"/>';
    const options = `<crm_config><cluster_property_set id="s">${option}</cluster_property_set></crm_config>`;
    const nodes = '<nodes><node id="1" uname="alpha"/></nodes>';
    const cib = `<cib><configuration>${options}${nodes}<resources>${web}</resources></configuration></cib>`;
    const packed = join(directory, 'pe-input-7.bz2');
    writeFileSync(packed, execFileSync('bzip2', ['-c'], { input: cib }));
    const { out } = await runOffline('--pacemaker', packed);
    expect(out).toContain('the file has no status section: all nodes are assumed to be online');
    expect(out).toContain('start web on alpha');
    writeFileSync(packed, readFileSync(packed).subarray(0, 60));
    const damaged = await runOffline('--pacemaker', packed);
    expect(damaged).toMatchObject({
      exitCode: 65,
      error: expect.stringContaining('is compressed, and damaged'),
    });
  });

  test.each([
    [['--fail', 'alfa'], 105, "there is no node 'alfa'"],
    [['--fail', 'al fa'], 64, "'al fa' is not a valid node name"],
    [['--fail-resource', 'web@alpha@bravo'], 64, 'more than one @'],
    [['--fail-resource', 'web@bravo'], 64, 'web does not run on bravo'],
    [['--at', 'tomorrow'], 64, "--at: 'tomorrow' is not a time"],
    [['--grant', 'T', '--revoke', 'T'], 64, 'cannot be both granted and revoked'],
    [['--grant', 'T'], 105, "there is no ticket 'T'"],
    [['--save', '-'], 64, '--save needs a file name'],
    [['--state', '/no/such/file'], 66, 'cannot be read'],
    [['-f', '/no/such/file'], 66, 'cannot be read'],
    [['--save', '/no/such/folder/x'], 64, 'cannot be written: there is no such directory'],
    [['--pacemaker', 'x.xml', '--fail', 'alpha'], 64, '--fail cannot be combined'],
    [['--pacemaker', '/etc/hostname'], 65, 'it is not XML'],
    [['--pacemaker', '/no/such/file'], 66, 'cannot be read'],
    [['--pacemaker-batch', '/no/such/folder', '--out', '/tmp'], 66, 'cannot be read'],
    [['--out', '/tmp'], 64, '--out needs --pacemaker-batch'],
    [['--state', import.meta.filename], 65, 'it is not JSON'],
  ])('%j ends with %i', async (argv, exitCode, words) => {
    const end = await run(...argv);
    expect(end.error).toContain(words);
    expect(end.exitCode).toBe(exitCode);
    expect(end.out).toBe('');
  });

  test.each([
    ['[]', 'it is not a JSON object'],
    ['{"kind":"state","format":99}', 'its format is 99'],
    ['{"kind":"state","format":1}', 'a part of it is missing'],
    [
      '{"kind":"state","format":1,"cluster":"x","wallMs":1,"voters":[],"image":{}}',
      "'members' is missing",
    ],
  ])('a file with %s is refused', async (text, words) => {
    writeFileSync(file, text);
    const end = await runOffline('--state', file);
    expect(end.error).toContain(words);
    expect(end.exitCode).toBe(65);
  });

  test('a file with nonsense in it is called damaged, not a bug', async () => {
    const saved = savedSite();
    const image = { ...saved.image, instances: [{}], config: { resources: 3 } };
    writeFileSync(file, JSON.stringify({ ...saved, image }));
    const end = await runOffline('--state', file);
    expect(end.error).toContain('it is damaged or of another version');
    expect(end.exitCode).toBe(65);
  });
});
