import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { ApiResponse } from '../../src/api/requests.ts';
import { checkKnown } from '../../src/cli/known-names.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import type { InstanceStatus } from '../../src/model/status.ts';
import type { PluginResult } from '../../src/screen/plugin-result.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runAtTerminal, runCommand } from './support/run-command.ts';
import {
  calm,
  configOf,
  failedResource,
  failure,
  member,
  noQuorum,
  siteText,
} from './support/status-fixture.ts';

let agent: FakeAgent;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

beforeEach(async () => {
  agent = await FakeAgent.start();
});

afterEach(() => agent.stop());

const ticket = { ticket: 'berlin', granted: true, standby: true, sinceMs: 5 };

/** Every writing verb: first it changes, the second time it says `unchanged`. */
const twice: readonly (readonly string[])[] = [
  ['node', 'standby', 'alpha'],
  ['node', 'maintenance', 'bravo'],
  ['resource', 'stop', 'web'],
  ['resource', 'create', 'db', 'systemd:db', '--start-timeout=90s', '--group', 'site'],
  ['resource', 'create', 'cache', 'process', 'command=sleep 100', '--clone', '--stopped'],
  ['resource', 'delete', 'proxy', '--yes'],
  ['resource', 'unmanage', 'web'],
  ['resource', 'maintenance', 'web'],
  ['maintenance', 'on'],
  ['set', 'detect.min=300ms', 'placement=balanced', 'health.red=-10'],
  ['rule', 'prefer', 'site', 'alpha', '--score=500'],
  ['rule', 'avoid', 'proxy', '--when', 'rack = r1', '--until', '2099-01-01T00:00:00Z'],
  ['rule', 'never', 'proxy', 'bravo'],
  ['rule', 'only', 'proxy', 'alpha', 'bravo'],
  ['rule', 'together', 'proxy', 'site', '--score=infinity'],
  ['rule', 'apart', 'proxy', 'site', '--by=rack', '--id=far'],
  ['rule', 'order', 'proxy', 'start site', '--start-only'],
  ['rule', 'add', '{ ticket: { name: berlin, resource: site } }'],
];

describe('questions of scripts', () => {
  test('query answers by its exit code, and tells trouble from a no', async () => {
    for (const [words, code, text] of [
      ['web running', 0, 'web is running'],
      ['web running on bravo', 0, 'web is running on bravo'],
      ['web running bravo', 0, 'web is running on bravo'],
      ['web running on alpha', 2, 'web is not running on alpha'],
      ['site stopped', 2, 'site is not stopped'],
      ['web managed', 0, 'web is managed'],
      ['web promoted', 2, 'web is not promoted'],
    ] as const) {
      const { exitCode, out } = await run('query', ...words.split(' '));
      expect([exitCode, out], words).toEqual([code, `${text}\n`]);
    }
    expect((await run('query', 'web', 'stopped', '--quiet')).out).toBe('');
    expect(JSON.parse((await run('query', 'web', 'running', '--json')).out)).toEqual({
      version: 1,
      answer: true,
    });
    for (const words of [
      'wbe running',
      'web runing',
      'web',
      'web running on mars',
      'web running on',
      'web failed on bravo',
    ]) {
      expect((await run('query', ...words.split(' '))).exitCode, words).toBe(1);
    }
    const trouble = await run('query', 'wbe', 'running', '--json');
    expect(JSON.parse(trouble.out)).toMatchObject({ error: { code: 'not-found' } });
  });

  test('wait ends when it is so, and says what is pending when it takes too long', async () => {
    expect((await run('wait')).out).toBe('the cluster has settled: no action is pending\n');
    expect((await run('wait', 'web', 'running')).out).toBe('web is running\n');
    const late = await run('wait', 'web', 'stopped', '--timeout=150ms');
    expect([late.exitCode, late.error]).toEqual([
      124,
      expect.stringContaining('the cluster has settled without'),
    ]);
    expect((await run('wait', 'wbe', 'running')).exitCode).toBe(105);
    expect((await run('wait', 'web')).error).toContain('hint: holdfast wait web running on alpha');
  });

  test('check is a monitoring plugin: one line with figures, then a line for each problem', async () => {
    const calmly = await run('check');
    expect(calmly.out).toMatch(
      /^HOLDFAST OK - 3 of 3 nodes, \d of \d resources run \| nodes=3;3:;1:;0;3 resources=/,
    );
    expect(calmly.exitCode).toBe(0);
    agent.status = failedResource();
    const failed = await run('check');
    expect(failed.exitCode).toBeGreaterThan(0);
    expect(failed.out.split('\n')[0]).toMatch(/^HOLDFAST (?:WARNING|CRITICAL) - .*web.* \| nodes=/);
    expect(failed.out).toContain('(holdfast ');
    agent.status = noQuorum();
    expect((await run('check')).exitCode).toBe(2);
    // Off by wish, on its way, and failed once but running again: all of that is no problem.
    const base = calm();
    const { members, instances } = base.facts;
    const backup = { instance: instanceId('backup'), node: nodeId('bravo'), incarnation: 12 };
    const reason = { rule: 'should-run', resource: resourceId('backup') } as const;
    const start = {
      id: 50,
      action: 'start',
      takeover: false,
      decision: 7,
      reason,
      atMs: 0,
    } as const;
    const facts = {
      ...base.facts,
      members: [...members, member('delta', { presence: 'left' })],
      instances: instances.filter(({ instance }) => instance !== 'backup'),
      orders: [{ ...backup, ...start }],
      failures: [failure('web', 'bravo')],
    };
    agent.status = { ...base, facts };
    const { state, figures } = JSON.parse((await run('check', '--json')).out) as PluginResult;
    expect(state).toBe('OK');
    expect(figures.map(({ label, value, warning }) => `${label}=${value};${warning}`)).toEqual([
      'nodes=3;3:',
      'resources=3;3:',
      'failures=1;1',
      'problems=0;0',
    ]);
    agent.refuse = () => apiError('unavailable', 'it is starting | soon');
    expect(await run('check')).toMatchObject({
      exitCode: 3,
      out: 'HOLDFAST UNKNOWN - it is starting / soon\n',
    });
  });
});

describe('writing verbs', () => {
  for (const argv of twice) {
    test(`${argv.join(' ')}: run twice says unchanged, with exit code 0`, async () => {
      const first = await run(...argv, '--json');
      expect(JSON.parse(first.out)).toMatchObject({ version: 1, changed: true });
      const version = agent.version;
      const second = await run(...argv, '--json');
      expect(JSON.parse(second.out)).toMatchObject({ version: 1, changed: false });
      expect(second.exitCode).toBe(0);
      expect(agent.version).toBe(version);
      expect((await run(...argv)).out).toMatch(/^unchanged: /);
    });
  }

  test('apply twice changes nothing the second time', async () => {
    const file = join(agent.directory, 'c.yaml');
    writeFileSync(file, `${siteText}# more\n`);
    expect((await run('apply', '-f', file)).out).toMatch(
      /^applied .*: only comments or formatting differ/,
    );
    expect(agent.text).toBe(`${siteText}# more\n`);
    const again = await run('apply', file, '--json');
    expect(JSON.parse(again.out)).toMatchObject({ changed: false });
    expect(await run('apply')).toMatchObject({ exitCode: 64 });
    expect(await run('apply', file, '-f', file)).toMatchObject({ exitCode: 64 });
  });

  test('apply can be bound to the revision that the dry run told', async () => {
    const file = join(agent.directory, 'c.yaml');
    writeFileSync(file, `${siteText}# more\n`);
    const dry = await run('apply', '-f', file, '--dry-run');
    expect(dry.out).toContain(`holdfast apply -f ${file} --index=12`);
    agent.version = 13;
    const late = await run('apply', '-f', file, '--index=12');
    expect([late.exitCode, late.error]).toEqual([
      75,
      expect.stringContaining('revision 13 now, not 12'),
    ]);
    expect(agent.text).toBe(siteText);
    expect((await run('apply', '-f', file, '--index=13')).exitCode).toBe(0);
    expect((await run('apply', '-f', file, '--index=13')).out).toMatch(/^unchanged: /);
  });

  test('there and back leaves the very text that was there', async () => {
    for (const [there, back] of [
      ['node standby alpha', 'node online alpha'],
      ['node maintenance alpha', 'node maintenance alpha --off'],
      ['node attribute alpha rack r1', 'node attribute alpha rack --delete'],
      ['node role alpha learner', 'node role alpha auto'],
      ['resource stop site', 'resource start site'],
      ['resource unmanage site', 'resource manage site'],
      ['resource maintenance web', 'resource maintenance web --off'],
      ['maintenance on', 'maintenance off'],
      ['set detect.min=300ms stickiness=5', 'set detect.min= stickiness='],
    ] as const) {
      await run(...there.split(' '));
      expect(agent.text, there).not.toBe(siteText);
      await run(...back.split(' '));
      expect(agent.text, back).toBe(siteText);
    }
  });

  test('manage names a maintenance that still holds the resource', async () => {
    await run('resource', 'maintenance', 'site');
    expect((await run('resource', 'manage', 'web')).out).toContain('maintenance site --off');
  });

  test('an attribute may be set as NAME=VALUE', async () => {
    expect((await run('node', 'attribute', 'alpha', 'rack=r1')).out).toBe('rack of alpha is r1\n');
    expect((await run('node', 'attribute', 'alpha', 'rack', 'r1')).out).toMatch(/^unchanged/);
  });

  test('an attribute without a value, or with a name that none may have, is refused', async () => {
    const missing = await run('node', 'attribute', 'alpha', 'rack');
    expect([missing.exitCode, missing.error]).toEqual([
      64,
      expect.stringContaining('the value of rack is missing'),
    ]);
    expect((await run('node', 'attribute', 'alpha', 'a b', 'c')).exitCode).toBe(64);
    expect((await run('node', 'attribute', 'nobody', 'rack', 'r1')).exitCode).toBe(105);
    expect(agent.text).toBe(siteText);
  });

  test('a rule is listed in words and deleted by its id, written or made from its words', async () => {
    const rules =
      'rules:\n  - never: { resource: web, node: alpha }\n' +
      '  - order: { id: first-proxy, first: proxy, then: site } # why\n';
    agent.text = `${siteText}${rules}`;
    agent.config = configOf(agent.text);
    expect((await run('rule', 'list')).out.split('\n').slice(1, 3)).toEqual([
      'never-web-alpha  web never runs on alpha',
      'first-proxy      proxy starts before site; site stops before proxy',
    ]);
    expect((await run('rule', 'list', 'web', '--json')).out).not.toContain('first-proxy');
    await run('rule', 'delete', 'never-web-alpha');
    expect(agent.text).toBe(`${siteText}${rules.replace(/ {2}- never.*\n/, '')}`);
    const last = await run('rule', 'delete', 'first-proxy');
    expect(last.out).toBe('rule first-proxy is deleted\n');
    expect(agent.text).toBe(siteText);
    expect((await run('rule', 'delete', 'first-proxy')).out).toMatch(
      /^unchanged: there is no rule/,
    );
  });

  test('a rule is echoed as a sentence, and stands at the end of the list as people write it', async () => {
    const { out } = await run('rule', 'never', 'proxy', 'alpha');
    expect(out).toBe('proxy never runs on alpha (rule never-proxy-alpha)\n');
    await run('rule', 'order', 'proxy', 'site', '--optional');
    expect(agent.text).toBe(
      `${siteText}rules:\n  - never: { resource: proxy, node: alpha }\n` +
        '  - order: { first: proxy, then: site, optional: true }\n',
    );
  });

  test('a rule that ends is told again from now; another one of the same id is refused', async () => {
    await run('rule', 'never', 'proxy', 'alpha', '--for=1h');
    const [hour] = agent.config.rules;
    await run('rule', 'never', 'proxy', 'alpha', '--for=2h');
    const [twoHours] = agent.config.rules;
    const ends = [hour, twoHours].map((rule) => (rule?.kind === 'location' ? rule.untilMs : 0));
    expect(agent.config.rules).toHaveLength(1);
    expect(Number(ends[1]) - Number(ends[0])).toBeGreaterThanOrEqual(3_600_000);
    const { exitCode, error } = await run('rule', 'never', 'proxy', 'alpha');
    expect([exitCode, error]).toEqual([
      108,
      expect.stringContaining('rule never-proxy-alpha already exists'),
    ]);
    await run('rule', 'never', 'proxy', 'bravo');
    const forGood = agent.text;
    expect((await run('rule', 'never', 'proxy', 'bravo', '--for=1h')).exitCode).toBe(108);
    expect(agent.text).toBe(forGood);
  });

  test('a rule that cannot be is refused with what is wrong and how to mend it', async () => {
    const cases: readonly (readonly [argv: readonly string[], code: number, words: string])[] = [
      [['prefer', 'sit', 'alpha'], 65, "did you mean 'site'?"],
      [['prefer', 'site', 'alpa'], 105, "did you mean 'alpha'?"],
      [['prefer', 'site'], 64, 'a node is missing'],
      [['prefer', 'site', 'alpha', '--when=a = b'], 64, 'not both'],
      [['prefer', 'site', 'alpha', '--score=-5'], 64, 'rule avoid'],
      [['never', 'site', 'alpha', '--until=tomorrow'], 64, '2026-12-24T18:00:00Z'],
      [['never', 'site', 'alpha', '--until=2099-01-01T00:00:00Z', '--for=1h'], 64, '--for'],
      [['only', 'site'], 64, 'a node is missing'],
      [['together', 'site', 'site'], 65, 'both sides'],
      [['order', 'stat proxy', 'site'], 65, "did you mean 'start'?"],
      [['add', '[never'], 64, 'not YAML'],
      [['add', '{ nevr: { resource: site, node: alpha } }'], 65, "did you mean 'never'?"],
      [['add', 'never'], 64, 'one verb'],
    ];
    for (const [argv, code, words] of cases) {
      const { exitCode, error } = await run('rule', ...argv);
      expect([exitCode, error], argv.join(' ')).toEqual([code, expect.stringContaining(words)]);
    }
    expect(agent.text).toBe(siteText);
  });

  test('what config show prints as commands makes the same rules again', async () => {
    const rules = [
      'prefer: { resource: site, node: alpha, score: infinity }',
      'only: { resource: proxy, nodes: [alpha], when: rack = r1 }',
      "avoid: { resource: proxy, when: a = 'b c', until: 2099-01-01T00:00:00Z }",
      'apart: { dependent: proxy, with: site, score: 5, by: rack }',
      'order: { sets: [[site], { resources: [proxy], require: any }] }',
    ];
    agent.text = `${siteText}rules:\n${rules.map((rule) => `  - ${rule}\n`).join('')}`;
    agent.config = configOf(agent.text);
    const before = agent.config.rules;
    const { out } = await run('config', 'show', '--output', 'cmd');
    const written = [...out.matchAll(/^holdfast rule add '(.*)'$/gm)].map(([, text = '']) => text);
    agent.text = siteText;
    agent.config = configOf(siteText);
    for (const text of written) await run('rule', 'add', text.replaceAll(`'\\''`, "'"));
    expect(agent.config.rules).toEqual(before);
  });

  test('what the configuration was is listed, shown and gone back to', async () => {
    const older = siteText.replace('web', 'web2');
    const revision = (version: number, text: string) => {
      const what = 'applied a.yaml';
      return { version, atMs: Date.UTC(2026, 10, 20), by: 'root@alpha', what, text };
    };
    agent.revisions = [
      revision(3, ''),
      revision(7, siteText),
      revision(9, 'cluster: demo\nx: 1\n'),
    ];
    const { out } = await run('config', 'history', '--lines', '2');
    expect(out).not.toMatch(/^3 /m);
    expect(out).toMatch(/^7 +2026-11-20T00:00:00Z +root@alpha +applied a\.yaml$/m);
    agent.text = older;
    expect((await run('config', 'show', '--revision=7')).out).toBe(siteText);
    const back = await run('config', 'rollback', '7');
    expect([back.out, agent.text]).toEqual([
      'restored revision 7 of the configuration\n',
      siteText,
    ]);
    expect((await run('config', 'rollback', '7')).out).toMatch(/^unchanged: /);
    expect((await run('config', 'rollback', '3')).exitCode).toBe(105);
    const invalid = await run('config', 'rollback', '9');
    expect([invalid.exitCode, invalid.error]).toEqual([
      65,
      expect.stringContaining("revision 9 is not valid in this version: unknown key 'x'"),
    ]);
    expect(agent.text).toBe(siteText);
  });

  test('an edited configuration is taken over; one that is not valid stays in a file', async () => {
    const before = process.env.VISUAL;
    try {
      process.env.VISUAL = 'sed -i s/placement/placement/';
      expect((await run('config', 'edit')).out).toBe('unchanged: nothing was edited\n');
      process.env.VISUAL = "sed -i '$ a # by hand'";
      expect((await run('config', 'edit')).exitCode).toBe(0);
      expect(agent.text).toBe(`${siteText}# by hand\n`);
      process.env.VISUAL = "sed -i '$ a odd: 1'";
      const { exitCode, error } = await run('config', 'edit');
      expect([exitCode, error]).toEqual([65, expect.stringContaining("unknown key 'odd'")]);
      const path = /your text is in (\S+):/.exec(error)?.[1] ?? '';
      expect(readFileSync(path, 'utf8')).toContain('odd: 1');
      rmSync(dirname(path), { recursive: true });
      process.env.VISUAL = 'false';
      const failed = (await run('config', 'edit')).error;
      expect(failed).toContain("the editor 'false' failed");
      expect(failed).not.toContain('your text is in');
      process.env.VISUAL = "sh -c 'echo odd >> $0; exit 1'";
      const kept = /your text is in (\S+)/.exec((await run('config', 'edit')).error)?.[1] ?? '';
      expect(readFileSync(kept, 'utf8')).toMatch(/odd\n$/);
      rmSync(dirname(kept), { recursive: true });
      expect(agent.text).toBe(`${siteText}# by hand\n`);
    } finally {
      if (before === undefined) delete process.env.VISUAL;
      else process.env.VISUAL = before;
    }
  });

  test('options are listed with what is set, and refused by name, value and contradiction', async () => {
    await run('set', 'detect.min=300ms');
    const { out } = await run('set');
    expect(out).toMatch(/^detect\.min +300ms +set$/m);
    expect(out).toMatch(/^takeover +lease$/m);
    const before = agent.text;
    for (const [words, code, mend] of [
      [['detect.mim=1s'], 105, "did you mean 'detect.min'?"],
      [['detect=1s'], 105, 'no option'],
      [['stickiness'], 64, 'KEY=VALUE'],
      [['stickiness=1', 'stickiness=2'], 64, 'twice'],
      [['placement=balanced', 'detect.min=20s'], 65, 'detect.max'],
      [['takeover=luck'], 65, 'fencing'],
    ] as const) {
      const { exitCode, error } = await run('set', ...words);
      expect([exitCode, error], words.join(' ')).toEqual([code, expect.stringContaining(mend)]);
    }
    expect(agent.text).toBe(before);
  });

  test('tickets are granted, revoked and listed with what needs them', async () => {
    agent.text = `${siteText}rules:\n  - ticket: { name: berlin, resource: site }\n`;
    agent.config = configOf(agent.text);
    expect((await run('ticket', 'list')).out).toContain('berlin  never granted  -      site');
    expect((await run('ticket', 'grant', 'berlin')).out).toBe(
      'ticket berlin is granted to this cluster\n',
    );
    await run('ticket', 'revoke', 'berlin');
    await run('ticket', 'standby', 'berlin', '--dry-run');
    const asked = agent.asked.filter((request) => request.kind === 'ticket');
    expect(asked.map((request) => request.state)).toEqual(['granted', 'revoked']);
    agent.status = { ...agent.status, facts: { ...agent.status.facts, tickets: [ticket] } };
    expect(JSON.parse((await run('ticket', 'list', '--json')).out).tickets).toEqual([
      { ticket: 'berlin', state: 'standby', sinceMs: 5, resources: ['site'] },
    ]);
  });

  test('a write that meets another one is tried again on the new text', async () => {
    agent.otherWrites = 2;
    const { exitCode } = await run('node', 'standby', 'alpha');
    expect(exitCode).toBe(0);
    expect(agent.text).toContain('standby: true');
  });

  test('a write that always meets another one gives up with exit code 75', async () => {
    agent.otherWrites = 100;
    expect((await run('node', 'standby', 'alpha')).exitCode).toBe(75);
    expect(agent.text).toBe(siteText);
  });

  test('--dry-run changes nothing and says what would be', async () => {
    const { out } = await run('resource', 'stop', 'web', '--dry-run');
    expect(out).toMatch(/^would change: /);
    expect(agent.text).toBe(siteText);
    expect((await run('resource', 'start', 'web', '--dry-run')).out).toBe('unchanged\n');
  });

  test('creating a different resource of the same name is refused with 108', async () => {
    const end = await run('resource', 'create', 'web', 'systemd:apache2');
    expect(end.exitCode).toBe(108);
    expect(agent.text).toBe(siteText);
  });

  test('an agent may be named without its class where that says which one it is', async () => {
    expect((await run('resource', 'create', 'ip2', 'ipaddr2', 'ip=10.0.0.9')).exitCode).toBe(0);
    expect(agent.text).toContain('agent: ocf:heartbeat:IPaddr2');
    const before = agent.text;
    const two = await run('resource', 'create', 'web2', 'nginx');
    expect([two.exitCode, two.error]).toEqual([
      64,
      expect.stringContaining("'nginx' is ambiguous: ocf:heartbeat:nginx or systemd:nginx"),
    ]);
    const none = await run('resource', 'create', 'ip3', 'IPadr2');
    expect([none.exitCode, none.error]).toEqual([
      105,
      expect.stringContaining('did you mean ocf:heartbeat:IPaddr2?'),
    ]);
    expect(agent.text).toBe(before);
  });

  test('an agent that was probably mistyped is asked about at a terminal; scripts are warned', async () => {
    const doubts = ['there is no unit ngnix.service; did you mean nginx?'];
    agent.refuse = ({ kind }) =>
      kind === 'check-agent' ? { kind: 'agent-check', doubts } : undefined;
    const argv = ['resource', 'create', 'x', 'systemd:ngnix'] as const;
    const typed = await runAtTerminal(agent.socket, 'y', ...argv);
    expect(typed.asked).toMatch(/did you mean nginx\?\n.*create x anyway\?\nType 'x' to go on: /);
    expect([typed.exitCode, agent.text]).toEqual([107, siteText]);
    expect((await run(...argv)).exitCode).toBe(0);
    expect(agent.text).toContain('systemd:ngnix');
    expect((await runAtTerminal(agent.socket, '', ...argv, '--yes')).exitCode).toBe(0);
  });

  test.each([
    ['process', "needs the parameter 'command'"],
    ['check command=true comand=true', "has no parameter 'comand'"],
  ])('a wrong parameter of %s is reported once', async (words, message) => {
    agent.refuse = ({ kind }) =>
      kind === 'check-agent'
        ? { kind: 'agent-check', doubts: ['the agent says so too'] }
        : undefined;
    const end = await runAtTerminal(
      agent.socket,
      '',
      'resource',
      'create',
      'x',
      ...words.split(' '),
    );
    expect([end.asked, end.error]).toEqual(['', expect.stringContaining(message)]);
  });

  test('a resource that cannot be is refused with the place and 65', async () => {
    const end = await run('resource', 'create', 'ip2', 'address', 'ip=10.0.0.999');
    expect(end.exitCode).toBe(65);
    expect(end.error).toContain("'10.0.0.999' is not an IP address");
    expect(agent.text).toBe(siteText);
  });

  test('deleting a group takes its members and says so before', async () => {
    const refused = await run('resource', 'delete', 'site');
    expect(refused.exitCode).toBe(107);
    expect(refused.error).toContain('and with it ip, web');
    expect(agent.text).toBe(siteText);
    await run('resource', 'delete', 'site', '--yes');
    expect(agent.text).not.toContain('10.77.0.100');
  });

  test('the cluster without a text of its own gets one from its configuration', async () => {
    agent.text = undefined;
    await run('node', 'standby', 'charlie');
    expect(agent.text).toContain('charlie: { standby: true }');
    expect(agent.config.nodes).toMatchObject({ charlie: { standby: true } });
  });

  test('who asked and what is told to the agent', async () => {
    await run('node', 'standby', 'alpha');
    const write = agent.asked.find((request) => request.kind === 'configure');
    expect(write).toMatchObject({ what: 'node standby alpha' });
    expect(write).toHaveProperty('by', expect.stringMatching(/^\S+$/));
  });

  test('move, restart, cleanup and leave reach the agent', async () => {
    await run('resource', 'move', 'web', 'alpha');
    await run('resource', 'restart', 'site');
    await run('resource', 'cleanup', 'web', '--node', 'bravo');
    await run('leave');
    expect(agent.asked).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'move', resource: 'web', to: 'alpha' }),
        expect.objectContaining({ kind: 'restart', resource: 'site' }),
        expect.objectContaining({ kind: 'cleanup', resource: 'web', node: 'bravo' }),
        expect.objectContaining({ kind: 'leave' }),
      ]),
    );
  });

  test('what was deleted and could not be stopped is cleaned up, and has a past', async () => {
    const [web] = agent.status.facts.instances;
    if (web === undefined) throw new Error('nothing runs');
    const old = { ...web, instance: instanceId('old') };
    const { facts } = agent.status;
    agent.status = { ...agent.status, facts: { ...facts, instances: [...facts.instances, old] } };
    await run('resource', 'cleanup', 'old');
    expect(agent.asked.at(-1)).toMatchObject({ kind: 'cleanup', resource: 'old' });
    const what = { kind: 'done', instance: old.instance, node: old.node, action: 'start' } as const;
    const done = { ...what, order: 1, outcome: 'started', durationMs: 5 } as const;
    agent.events = [{ number: 1, index: 1, atMs: 0, what: done }];
    expect((await run('timeline', 'old')).out).toContain(old.node);
    expect((await run('timeline', 'older')).exitCode).toBe(105);
  });

  test('a move to where it runs already is unchanged and asks for nothing', async () => {
    const { out } = await run('resource', 'move', 'web', 'bravo');
    expect(out).toBe('unchanged: web runs on bravo\n');
    expect(agent.asked.some(({ kind }) => kind === 'move')).toBe(false);
  });
});

describe('--wait', () => {
  test('ends with 124 and says what is pending', async () => {
    agent.status = calm({
      settled: false,
      actions: [
        {
          id: 'start web on alpha',
          action: 'start',
          instance: instanceId('web'),
          node: nodeId('alpha'),
          inFlight: true,
          after: [],
          blockedBy: undefined,
          takeover: false,
          reason: { rule: 'cluster-maintenance' },
        },
      ],
    });
    const end = await run('node', 'standby', 'bravo', '--wait=200ms');
    expect(end.exitCode).toBe(124);
    expect(end.error).toContain('start web on alpha (in progress)');
  });

  test('waits for the entry of the write, not for the calm before it', async () => {
    agent.status = calm({ raft: { ...calm().raft, appliedIndex: 39 } });
    expect((await run('node', 'standby', 'bravo', '--wait=150ms')).exitCode).toBe(124);
  });

  test('ends immediately in a settled cluster', async () => {
    const end = await run('node', 'standby', 'bravo', '--wait');
    expect(end.exitCode).toBe(0);
  });

  test('a resource that does not run after all gives 113 and points to why', async () => {
    agent.status = failedResource();
    agent.text = siteText.replace('start: {', 'stopped: true\n    start: {');
    const end = await run('resource', 'start', 'web', '--wait');
    expect(end.exitCode).toBe(113);
    expect(end.error).toContain('holdfast why web');
  });

  test('leave waits until this node is no member any more', async () => {
    const still = await run('leave', '--wait=150ms');
    expect(still.exitCode).toBe(124);
    const base = calm();
    const [, ...others] = base.facts.members;
    const left = member('alpha', { presence: 'left' });
    agent.status = { ...base, facts: { ...base.facts, members: [left, ...others] } };
    expect((await run('leave', '--wait=5s')).out).toBe('unchanged: alpha has left the cluster\n');
  });

  test('leave does not wait for a quorum that is lost', async () => {
    const base = noQuorum();
    agent.status = { ...base, lease: { standing: false, incarnation: 13, leftMs: undefined } };
    const { exitCode, error } = await run('leave', '--wait=20s');
    expect([exitCode, error]).toEqual([106, expect.stringContaining('systemctl stop holdfast')]);
  });

  test('refuses a time that is none', async () => {
    expect((await run('node', 'standby', 'bravo', '--wait=soon')).exitCode).toBe(64);
  });
});

describe('names', () => {
  test('a name that nobody has is refused with 105 and the nearest one', async () => {
    for (const argv of ['node standby alhpa', 'status alhpa', 'resource move web alhpa']) {
      const end = await run(...argv.split(' '));
      expect(end.exitCode, argv).toBe(105);
      expect(end.error).toContain("did you mean 'alpha'?");
    }
    for (const argv of ['resource stop wbe', 'why wbe', 'resource restart wbe']) {
      const end = await run(...argv.split(' '));
      expect(end.exitCode, argv).toBe(105);
      expect(end.error).toContain("did you mean 'web'?");
    }
    // A resource of the configuration has a history, too.
    expect(() => checkKnown('resource', 'shop', ['web', 'ip', 'web'])).toThrow(
      expect.objectContaining({ hint: 'available: web, ip' }),
    );
  });

  test('a command that does not exist is refused with 64 and the nearest one', async () => {
    const hints: Readonly<Record<string, string>> = {
      'node stanby alpha': 'holdfast node standby',
      'resorce list': 'holdfast resource list',
      statsu: 'holdfast status',
      stat: 'holdfast status',
      node: 'holdfast node list|standby|online|',
      'rollback 3': 'holdfast config rollback',
      standby: 'holdfast node standby',
    };
    for (const [argv, hint] of Object.entries(hints)) {
      const end = await run(...argv.split(' '));
      expect(end.exitCode, argv).toBe(64);
      expect(end.error).toContain(hint);
    }
  });

  test('words of other tools work', async () => {
    expect((await run('resource', 'disable', 'web')).exitCode).toBe(0);
    expect(agent.text).toContain('stopped: true');
    expect((await run('node', 'drain', 'alpha')).exitCode).toBe(0);
    expect(agent.text).toContain('standby: true');
  });

  test('what is missing, unknown or too much is refused with 64 and how it is meant', async () => {
    const refusals: Readonly<Record<string, string>> = {
      'node standby':
        'NODE is missing: name of the node\n  hint: holdfast node standby NODE [flags]',
      'node standby alpha bravo':
        "unexpected argument 'bravo'\n  hint: holdfast node standby NODE [flags]",
      'node standby alpha --wait 2s':
        "--wait takes its time after '='\n  hint: holdfast node standby alpha --wait=2s",
      'resource move web --wait 2min': 'hint: holdfast resource move web --wait=2min',
      'resource create x systemd:x --wait 30':
        'hint: holdfast resource create x systemd:x --wait=30s',
      'status --frob': 'holdfast status has no flag --frob\n  hint: holdfast status --help',
      'status --wait': 'holdfast status has no flag --wait\n',
      '--json status': 'hint: holdfast status --json',
      '--jsno': 'hint: holdfast help',
      'logs --since': '--since needs a value: ',
      'apply -f':
        '--file needs a value: configuration file; - for standard input\n  hint: holdfast apply --file ',
      'config rollback x': "'x' is not a whole number\n  hint: holdfast config rollback",
      'events --lines=x': "--lines: 'x' is not a whole number\n  hint: holdfast events",
      'events -n 0': "--lines: '0' is not a whole number of at least 1\n",
      'config history -n 5000': "--lines: '5000' is not a whole number of at most 1000\n",
      'node role alpha votr':
        "'votr' is not one of auto, voter, learner, witness\n  hint: did you mean voter?",
      'cluster init x --link 192.0.2.1 --profile fats':
        "--profile: 'fats' is not one of default, fast\n  hint: did you mean fast?",
      'set placement': "'placement' is not KEY=VALUE\n  hint: for example ",
      'resource move web --wiat': 'has no flag --wiat\n  hint: did you mean --wait?',
      'fence create ipmi fence_ipmilan': '--nodes is missing: nodes that it can switch off',
      'alert create duty': 'alert duty has no recipient',
    };
    for (const [argv, words] of Object.entries(refusals)) {
      const end = await run(...argv.split(' '));
      expect(end.exitCode, argv).toBe(64);
      expect(end.error).toContain(words);
    }
    expect(agent.text).toBe(siteText);
  });
});

test('a resource that cannot be is refused in one line, without places in a text that no one has seen', async () => {
  for (const [line, words] of [
    ['ip2 address', "address needs the parameter 'ip' in 'with'"],
    ['ip2 address ip=300.1.1.1', "'300.1.1.1' is not an IP address"],
    ['1bad! systemd:x', "'1bad!' cannot name a resource"],
    ['web2 @nope', "there is no template 'nope'"],
  ] as const) {
    const { exitCode, error } = await run('resource', 'create', ...line.split(' '));
    expect(exitCode, line).toBe(65);
    expect(error).toMatch(/^holdfast: resource '\S+' cannot be created: .*(?:\n {2}hint: .*)?$/);
    expect(error).toContain(words);
  }
});

test('nothing that a command says by itself has signs that cannot be printed', async () => {
  const { out } = await run('maintenance', 'on');
  expect(out).not.toContain('\u{fffd}');
  expect(out.split('\n')).toHaveLength(3);
  expect(await run('graph', '/nonexistent/site.svg')).toMatchObject({
    exitCode: 74,
    error: 'holdfast: /nonexistent/site.svg cannot be written: there is no such directory',
  });
});

describe('errors of the agent', () => {
  test('each code has its exit code', async () => {
    for (const [code, exitCode] of [
      ['no-quorum', 106],
      ['no-leader', 114],
      ['unsafe', 107],
      ['denied', 77],
      ['disk', 74],
      ['timeout', 124],
      ['internal', 70],
    ] as const) {
      agent.refuse = ({ kind }) => (kind === 'restart' ? apiError(code, 'because') : undefined);
      expect((await run('resource', 'restart', 'web')).exitCode, code).toBe(exitCode);
    }
  });

  test('an agent that is not there gives 69 and the command that starts it', async () => {
    const end = await runCommand(`${agent.directory}/none.sock`, 'node', 'list');
    expect(end.exitCode).toBe(69);
    expect(end.error).toContain('systemctl start holdfast');
  });
});

describe('what a writing verb with --wait says when it came otherwise', () => {
  const placedOn = (node: string, over: Partial<InstanceStatus> = {}): void => {
    const { facts } = agent.status;
    const instances = facts.instances.map((item) =>
      ['ip', 'web'].includes(item.instance) ? { ...item, node: nodeId(node), ...over } : item,
    );
    agent.status = { ...agent.status, facts: { ...facts, instances } };
  };

  const moved: ApiResponse = { kind: 'done', changed: true, index: 40, plan: undefined };

  test('a move that failed names the start that failed', async () => {
    const last = failure('web', 'alpha', { action: 'start', reason: 'unknown directive "bogus"' });
    agent.refuse = ({ kind }) => {
      if (kind !== 'move') return undefined;
      const { facts, wallMs } = agent.status;
      const failures = [{ ...last, atMs: (facts.failures[0]?.atMs ?? wallMs) + 10 }];
      agent.status = { ...agent.status, facts: { ...facts, failures } };
      return moved;
    };
    for (const node of [['alpha'], []]) {
      const { exitCode, error } = await run('resource', 'move', 'site', ...node, '--wait');
      expect([exitCode, error]).toEqual([
        113,
        'holdfast: web failed to start on alpha: unknown directive "bogus"; site runs on bravo\n' +
          '  hint: holdfast logs --resource=web',
      ]);
    }
  });

  test('a move that worked says so, whichever node was chosen', async () => {
    agent.refuse = ({ kind }) => {
      if (kind !== 'move') return undefined;
      placedOn('charlie');
      return moved;
    };
    expect((await run('resource', 'move', 'site', '--wait')).exitCode).toBe(0);
  });

  test('what does not run is told with its cause', async () => {
    const reason = { rule: 'no-node', resource: resourceId('site'), refusals: [] } as const;
    const assignments = agent.status.assignments.map((item) => ({
      ...item,
      node: undefined,
      reason,
    }));
    placedOn('bravo', { role: 'stopped' });
    agent.status = { ...agent.status, assignments };
    const { exitCode, error } = await run('resource', 'start', 'site', '--wait');
    expect([exitCode, error]).toEqual([
      113,
      expect.stringMatching(
        /^holdfast: the cluster has no node that can run site, so ip does not run\n/,
      ),
    ]);
  });

  test.each([
    ['a database is waited for while its agent allows no promotion yet', 'site', 0],
    ['a resource that needs no database does not wait for one', 'backup', 113],
  ])('%s', async (_, dependent, exitCode) => {
    const rule = `{ dependent: ${dependent}, with: promoted proxy }`;
    agent.text = `${siteText.replace('of: haproxy', 'of: haproxy, promotable: true')}rules: [{ together: ${rule} }]\n`;
    agent.config = configOf(agent.text);
    const copy = { resource: resourceId('haproxy'), node: nodeId('alpha') };
    const assignment = {
      ...copy,
      instance: instanceId('haproxy:0'),
      reason: { rule: 'should-run', resource: copy.resource },
      notPromoted: {
        rule: 'not-promotable',
        instance: instanceId('haproxy:0'),
        node: copy.node,
        score: undefined,
      },
    } as const;
    const { resources } = agent.config;
    const calmly = agent.status;
    placedOn('bravo', { role: 'stopped' });
    const waiting = { ...agent.status, resources, assignments: [assignment] };
    let questions = 0;
    agent.refuse = ({ kind }) => {
      if (kind === 'status') questions += 1;
      agent.status = questions < 4 ? waiting : calmly;
      return undefined;
    };
    expect((await run('resource', 'start', 'site', '--wait')).exitCode).toBe(exitCode);
    questions = -1000;
    const late = await run('resource', 'start', 'site', '--wait=300ms');
    expect(late.exitCode).toBe(113);
  });
});

describe('reading verbs', () => {
  test('quorum status: 0 with a quorum, 106 without', async () => {
    expect((await run('quorum', 'status')).exitCode).toBe(0);
    agent.status = noQuorum();
    const end = await run('quorum', 'status');
    expect(end.exitCode).toBe(106);
    expect(end.out).toContain('NOT quorate: 1 of 3 voters reachable, 2 needed');
  });

  test('every reading verb has a versioned JSON form', async () => {
    for (const argv of [
      'status',
      'status web',
      'node list',
      'resource list',
      'config show',
      'events',
      'why web',
      'quorum status',
      'link status',
      'cluster status',
    ]) {
      const { out } = await run(...argv.split(' '), '--json');
      expect(JSON.parse(out), argv).toHaveProperty('version', 1);
    }
  });

  test('link status lists both paths to both peers', async () => {
    const { out } = await run('link', 'status');
    expect(out.match(/net[01] +up/g)).toHaveLength(4);
    expect(out).toContain('10.0.1.3:7400');
  });

  test('config diff: 0 for the same text, 1 and the lines for another', async () => {
    const file = join(agent.directory, 'c.yaml');
    writeFileSync(file, siteText);
    expect((await run('config', 'diff', file)).exitCode).toBe(0);
    writeFileSync(file, siteText.replace('40s', '50s'));
    const end = await run('config', 'diff', file);
    expect(end.exitCode).toBe(1);
    expect(end.out).toContain('+     start: { timeout: 50s }');
  });

  test('config show prints the text as it was written', async () => {
    expect((await run('config', 'show')).out).toBe(siteText);
  });

  test('config show as commands builds the same resources again', async () => {
    const { out } = await run('config', 'show', '--output', 'cmd');
    const lines = out.trim().split('\n');
    agent.text = 'cluster: demo\n';
    agent.config = { ...agent.config, resources: [] };
    for (const line of lines) {
      const words = line.replaceAll("'", '').split(' ').slice(1);
      expect((await run(...words)).error, line).toBe('');
    }
    const names = JSON.stringify(agent.config.resources);
    for (const name of ['ip', 'web', 'site', 'backup', 'haproxy']) {
      expect(names).toContain(`"id":"${name}"`);
    }
  });

  test('config show as commands says what needs other things after them, and texts as they are', async () => {
    agent.text = `cluster: demo
nodes: { alpha: { attributes: { note: "" } } }
options: { maintenance-reason: "swap disk #3" }
templates: { t: { agent: "ocf:heartbeat:Dummy", with: { fake: "" } } }
resources:
  db: { agent: "ocf:heartbeat:Stateful", on-lease-lost: demote }
  site: { agent: process, with: { command: sleep 9 }, on-lease-lost: keep }
clones: { copies: { of: db, promotable: true } }
fencing: { devices: { ipmi: { agent: fence_test, nodes: [alpha, bravo, charlie] } } }
`;
    agent.config = configOf(agent.text);
    const { config } = agent;
    const { out } = await run('config', 'show', '--output', 'cmd');
    agent.text = 'cluster: demo\n';
    agent.config = configOf(agent.text);
    for (const line of out.trim().split('\n')) {
      const words = [...line.matchAll(/(?:'[^']*'|[^\s'])+/g)].map(([word]) =>
        word.replaceAll("'", ''),
      );
      expect((await run(...words.slice(1))).error, line).toBe('');
    }
    expect(agent.config).toEqual(config);
  });

  test('events prints the sentence of each', async () => {
    agent.events = [
      {
        number: 1,
        index: 3,
        atMs: Date.UTC(2026, 10, 20, 14),
        what: { kind: 'node-lost', node: nodeId('bravo'), incarnation: 12 },
      },
    ];
    const { out } = await run('events');
    expect(out).toMatch(/^2026-11-20T14:00:00.000Z {2}bravo is lost/);
  });

  test('config check and schema need no agent', async () => {
    const file = join(agent.directory, 'c.yaml');
    writeFileSync(file, `${siteText}frob: 1\n`);
    const none = `${agent.directory}/none.sock`;
    const end = await runCommand(none, 'config', 'check', file);
    expect(end.exitCode).toBe(65);
    expect(end.error).toContain(`${file}:14:1: frob: unknown key 'frob'`);
    const schema = await runCommand(none, 'config', 'schema');
    expect(JSON.parse(schema.out)).toHaveProperty('properties.resources');
    expect((await runCommand(none, 'config', 'check', '/nowhere.yaml')).exitCode).toBe(66);
  });
});

describe('help', () => {
  test('the exit codes are those of the documentation', async () => {
    const { out } = await run('help', 'exit-codes');
    const documented = readFileSync(
      join(import.meta.dirname, '../../docs/reference/commands.md'),
      'utf8',
    );
    for (const line of out.trimEnd().split('\n')) {
      const [, code, meaning] = /^ *(\d+) {2}(.*)$/.exec(line) ?? [];
      expect(documented).toContain(`| ${code} | ${meaning} |`);
    }
  });

  test('every command has a summary, an example and a place in the documentation', async () => {
    const { commandTable } = await import('../../src/cli/command-table.ts');
    const documented = readFileSync(
      join(import.meta.dirname, '../../docs/reference/commands.md'),
      'utf8',
    );
    for (const name of commandTable.keys()) {
      const { out, exitCode } = await run('help', ...name.split(' '));
      expect(exitCode, name).toBe(0);
      expect(out, name).toContain(`usage: holdfast ${name}`);
      expect(out, name).toContain('examples:');
      expect(documented, name).toContain(`holdfast ${name}`);
    }
  });

  test('-h on every level', async () => {
    expect((await run('node', '-h')).out).toContain('node standby');
    expect((await run('node', 'standby', '--help')).out).toContain('usage: holdfast node standby');
    expect((await run('--help')).out).toContain('usage: holdfast COMMAND');
  });
});
