import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { FenceDevice, FenceRun, FenceRunResult } from '../../../src/model/fencing/fencing.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { FenceAgents } from '../../../src/runtime/fence/fence-agents.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** An agent as those of the packages: key=value lines on its standard input, the status by exit code. */
const agentText = `#!/bin/sh
here=$(dirname "$0")
input=$(cat)
printf '%s\\n--\\n' "$input" >> "$here/seen"
tr '\\0' ' ' < /proc/$$/cmdline >> "$here/seen-arguments"
value() { printf '%s\\n' "$input" | sed -n "s/^$1=//p"; }
case $(value action) in
metadata)
  cat << XML
<?xml version="1.0" ?>
<resource-agent name="fence_own" shortdesc="Test">
<parameters>
  <parameter name="action" unique="0" required="1"><content type="string" /><shortdesc lang="en">What</shortdesc></parameter>
  <parameter name="ip" unique="0" required="1" obsoletes="ipaddr"><content type="string" /><shortdesc lang="en">Where it is</shortdesc></parameter>
  <parameter name="ipaddr" unique="0" required="1" deprecated="1"><content type="string" /></parameter>
  <parameter name="password" unique="0" required="0"><content type="string" /></parameter>
  <parameter name="port" unique="0" required="1"><content type="string" /></parameter>
</parameters>
<actions><action name="on" automatic="0"/><action name="off" /><action name="status" /></actions>
</resource-agent>
XML
  ;;
off) if [ "$(value password)" != 'let me=in' ]; then echo "2026-11-20 17:00:00,123 ERROR: no: $(value password)" >&2; exit 1; fi ;;
status) if [ "$(value port)" = 4 ]; then echo 'Status: OFF'; exit 2; fi; echo 'Status: ON' ;;
monitor) sleep 60 & sleep 60 ;;
list)
  if [ "$(value password)" != hunter2 ]; then echo "ERROR: no: $(value password)" >&2; exit 1; fi
  printf '4,alpha.example.org\n5,,on\n\n' ;;
esac
`;

let directory: string;
let agents: FenceAgents;

const run: FenceRun = {
  id: 1,
  device: 'pdu',
  agent: 'fence_own',
  action: 'off',
  parameters: { ip: '10.0.0.9' },
  secrets: {},
  target: nodeId('alpha'),
  plug: '4',
  timeoutMs: 10_000,
};

const device: FenceDevice = {
  id: 'pdu',
  agent: 'fence_own',
  parameters: { ip: '10.0.0.9' },
  secrets: {},
  targets: [{ node: nodeId('alpha'), plug: '4' }],
  runners: undefined,
  timeoutMs: 10_000,
  checkEveryMs: undefined,
};

function secretFile(text: string, mode = 0o600): string {
  const path = join(directory, 'secret');
  writeFileSync(path, text);
  chmodSync(path, mode);
  return path;
}

function perform(change: Partial<FenceRun>): Promise<FenceRunResult> {
  return new Promise((resolve) => agents.run({ ...run, ...change }, resolve));
}

/** The lines that an agent read last, sorted: their order means nothing. */
function lastInput(): readonly string[] {
  const last = readFileSync(join(directory, 'seen'), 'utf8').split('\n--\n').at(-2) ?? '';
  return last.split('\n').toSorted();
}

/** An agent that describes itself, and does the same whatever it is asked. */
function writeAgent(name: string, script: string): void {
  const metadata = agentText.slice(0, agentText.indexOf('\noff) '));
  writeFileSync(join(directory, name), `${metadata}\n*) ${script} ;;\nesac\n`);
  chmodSync(join(directory, name), 0o755);
}

beforeEach(() => {
  // Below a directory in which others may write, a program is run only where the sticky bit is set.
  directory = mkdtempSync(join(tmpdir(), 'fence-'));
  writeFileSync(join(directory, 'fence_own'), agentText);
  chmodSync(join(directory, 'fence_own'), 0o755);
  agents = new FenceAgents([directory]);
});

afterEach(() => {
  agents.close();
  removeScratch(directory);
});

describe('what an agent says of itself', () => {
  test('one that cuts nodes off from their storage wants them let in', async () => {
    const text = agentText.replace('automatic="0"', 'on_target="1" automatic="1"');
    writeFileSync(join(directory, 'fence_disks'), text);
    chmodSync(join(directory, 'fence_disks'), 0o755);
    const disks = { ...device, agent: 'fence_disks' };
    const [problem] = await agents.check(disks);
    expect(problem?.hint).toContain('unfence: true');
    expect(await agents.check({ ...disks, unfences: true })).toEqual([]);
    expect(await agents.check(device)).toEqual([]);
  });
});

describe('a list of what a device can switch', () => {
  test('has names and aliases, and needs the secrets', async () => {
    const secrets = { password: secretFile('hunter2\n') };
    expect(await agents.list({ ...device, secrets })).toEqual([
      { plug: '4', aliases: ['alpha.example.org'] },
      { plug: '5', aliases: ['', 'on'] },
    ]);
  });

  test('of virtual machines has their names, and no state for a name', async () => {
    // As fence_xvm and fence_virt print it.
    const line = (name: string, uuid: string, state: string) =>
      `${name.padEnd(32)} ${uuid} ${state}`;
    const lines = [line('alpha', 'f81d4fae-7dec', 'on'), line('my guest', 'a0ee', 'off')];
    writeAgent('fence_guests', `printf '%s\\n' '${lines.join("' '")}'`);
    const listed = await agents.list({ ...device, agent: 'fence_guests' });
    expect(listed).toEqual([
      { plug: 'alpha', aliases: ['f81d4fae-7dec'] },
      { plug: 'my guest', aliases: ['a0ee'] },
    ]);
  });

  test('may have several names in a line', async () => {
    writeAgent('fence_names', "echo 'alpha bravo'; echo charlie");
    const listed = await agents.list({ ...device, agent: 'fence_names' });
    expect(listed.map(({ plug }) => plug)).toEqual(['alpha', 'bravo', 'charlie']);
  });

  test('is read with the separator that was asked for', async () => {
    writeAgent('fence_semicolons', "echo '4;alpha'");
    const parameters = { separator: ';' };
    const listed = await agents.list({ ...device, agent: 'fence_semicolons', parameters });
    expect(listed).toEqual([{ plug: '4', aliases: ['alpha'] }]);
  });

  test('that is refused is told without secrets', async () => {
    const secrets = { password: secretFile('wrong\n') };
    await expect(agents.list({ ...device, secrets })).rejects.toThrow(/^no: \*\*\*$/);
  });
});

describe('running a fence agent', () => {
  test('says everything on its standard input, and calls the target as the agent wants it', async () => {
    const password = secretFile('let me=in\n');
    const result = await perform({ secrets: { password } });
    expect(result).toEqual({ status: 'done', exitCode: 0, reason: "'off' done" });
    expect(lastInput()).toEqual([
      'action=off',
      'ip=10.0.0.9',
      'nodename=alpha',
      'password=let me=in',
      'port=4',
    ]);
    expect(readFileSync(join(directory, 'seen-arguments'), 'utf8')).not.toContain('let me');
  });

  test('a status of off is exit code 2, and the line that says so', async () => {
    expect(await perform({ action: 'status' })).toMatchObject({ exitCode: 2, power: 'off' });
    const other = await perform({ action: 'status', plug: '5' });
    expect(other).toMatchObject({ exitCode: 0, power: 'on' });
    // As Python does with a program that it cannot open, and the agents' library with wrong options.
    writeAgent('fence_broken', "echo 'python3: cannot open file' >&2; exit 2");
    const broken = await perform({ agent: 'fence_broken', action: 'status' });
    expect(broken).toMatchObject({ exitCode: 2, reason: 'python3: cannot open file' });
    expect(broken.power).toBeUndefined();
  });

  describe('names the target as Pacemaker does', () => {
    const without = (name: string) =>
      agentText.replace(new RegExp(`.*parameter name="${name}".*\n`), '');
    const withOptional = agentText.replace(
      'name="port" unique="0" required="1"',
      'name="port" unique="0" required="0"',
    );

    test.each([
      ['with the name that it wants', agentText, '4', ['port=4']],
      ['by its own name where nothing else is written', agentText, undefined, ['port=alpha']],
      ['also where the agent does not insist on it', withOptional, undefined, ['port=alpha']],
      [
        'as plug where the agent knows no port',
        agentText.replace('name="port"', 'name="plug"'),
        '4',
        ['plug=4'],
      ],
      ['by both names where the agent says nothing', without('port'), '4', ['plug=4', 'port=4']],
    ])('%s', async (_, text, plug, expected) => {
      writeFileSync(join(directory, 'fence_own'), text);
      await perform({ plug, action: 'status' });
      expect(lastInput()).toEqual(
        ['action=status', 'ip=10.0.0.9', 'nodename=alpha', ...expected].toSorted(),
      );
    });

    test('but for what the configuration says itself', async () => {
      const parameters = { ip: '10.0.0.9', nodename: 'pve1', port: '7' };
      await perform({ parameters, plug: undefined, action: 'status' });
      expect(lastInput()).toEqual(['action=status', 'ip=10.0.0.9', 'nodename=pve1', 'port=7']);
      // What the map of nodes says is said about this node alone.
      await perform({ parameters, plug: '4', action: 'status' });
      expect(lastInput()).toEqual(['action=status', 'ip=10.0.0.9', 'nodename=pve1', 'port=4']);
    });
  });

  test('what it complains about is told without its secrets', async () => {
    const result = await perform({ secrets: { password: secretFile('hunter2\n') } });
    expect(result).toEqual({ status: 'done', exitCode: 1, reason: 'no: ***' });
  });

  test('that it has no use for a name of its target is no complaint', async () => {
    const warning = "WARNING:root:Parse error: Ignoring unknown option 'plug=alpha'";
    writeAgent('fence_single', `echo "ERROR:root:no route" >&2; echo "${warning}" >&2; exit 1`);
    expect((await perform({ agent: 'fence_single' })).reason).toBe('no route');
  });

  test('one that hangs is killed with all that it started', async () => {
    const begun = performance.now();
    const result = await perform({ action: 'monitor', timeoutMs: 300 });
    expect(result).toEqual({
      status: 'timed-out',
      exitCode: 1,
      reason: "no answer to 'monitor' within 0.3 s",
    });
    expect(performance.now() - begun).toBeLessThan(5000);
  });

  test('one that is cancelled is never answered', async () => {
    let answered = false;
    agents.run({ ...run, id: 7, action: 'monitor' }, () => {
      answered = true;
    });
    agents.cancel(7);
    await perform({ action: 'status' });
    expect(answered).toBe(false);
  });

  test('secrets that others can read, that are missing, or that have two lines are refused', async () => {
    const open = secretFile('x\n', 0o644);
    expect((await perform({ secrets: { password: open } })).reason).toMatch(/chmod 600/);
    const two = secretFile('x\ny\n');
    expect((await perform({ secrets: { password: two } })).reason).toMatch(/one line/);
    const none = join(directory, 'none');
    const result = await perform({ secrets: { password: none } });
    expect(result).toMatchObject({ status: 'refused', reason: expect.stringMatching(/ENOENT/) });
  });

  test('a program that is not there, or that others can change, is not run', async () => {
    const missing = await perform({ agent: 'fence_none' });
    expect(missing.reason).toContain('there is no fence agent fence_none on this node');
    chmodSync(join(directory, 'fence_own'), 0o777);
    const open = await perform({});
    expect(open).toMatchObject({ status: 'refused', reason: expect.stringMatching(/by others/) });
  });
});

describe('checking a device before it is used', () => {
  test('finds unknown parameters with the nearest known one, and those that are missing', async () => {
    const parameters = { ipp: 'x' };
    expect(await agents.check({ ...device, parameters })).toEqual([
      {
        device: 'pdu',
        parameter: 'ipp',
        message: "fence_own has no parameter 'ipp'",
        hint: "did you mean 'ip'?",
      },
      {
        device: 'pdu',
        parameter: 'ip',
        message: "fence_own needs the parameter 'ip'",
        hint: 'Where it is',
      },
    ]);
    expect(await agents.check(device)).toEqual([]);
    // Its older name does as well.
    expect(await agents.check({ ...device, parameters: { ipaddr: 'x' } })).toEqual([]);
  });

  test('an agent that does not describe itself is no agent', async () => {
    writeFileSync(join(directory, 'fence_mute'), '#!/bin/sh\necho hello\n');
    chmodSync(join(directory, 'fence_mute'), 0o755);
    const [problem] = await agents.check({ ...device, agent: 'fence_mute' });
    expect(problem?.message).toMatch(/^fence_mute has no metadata: for action=metadata/);
  });
});

test.each([
  ['fence_own', 'fence_own', undefined],
  ['fence_kdump', 'fence_own', true],
  ['wait-for-dump', 'fence_kdump', true],
])(
  'without the action status, the program %s that calls itself %s counts by its exit code: %s',
  async (agent, name, hasNoStatus) => {
    const text = agentText.replace('<action name="status" />', '').replace('fence_own', name);
    writeFileSync(join(directory, agent), text, { mode: 0o755 });
    expect((await perform({ agent })).hasNoStatus).toBe(hasNoStatus);
    const { power } = await perform({ agent, action: 'status', plug: '5' });
    expect(power).toBe(hasNoStatus ? undefined : 'on');
  },
);

test.each([
  ['fence_aws', 'http://proxy.example:3128 .example.org,localhost,127.0.0.1,::1,169.254.169.254'],
  ['fence_redfish', 'direct'],
])('only an agent of a cloud gets the proxy of the unit: %s', async (agent, expected) => {
  for (const name of ['https_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  vi.stubEnv('HTTPS_PROXY', 'http://proxy.example:3128');
  vi.stubEnv('no_proxy', '.example.org');
  onTestFinished(() => void vi.unstubAllEnvs());
  writeAgent(agent, `echo "\${https_proxy:-direct} $NO_PROXY" > "$here/proxy"`);
  await perform({ agent });
  expect(readFileSync(join(directory, 'proxy'), 'utf8')).toContain(expected);
});
