import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { healthChecks, questionOf } from '../../../src/model/health/health-checks.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { ask } from '../../../src/runtime/checks/ask.ts';
import { fc, runs } from '../../properties.ts';
import { PORT, PROGRAM, scripts } from './generated-scripts.ts';
import { configOf, textFile } from './samples.ts';

/** One state of the server. Each has a port of its own, so that all are asked simultaneously. */
interface State {
  readonly name: string;
  readonly port: number;
  readonly isRunning: boolean;
}

const answers: readonly (readonly [status: number, body: string])[] = [
  [200, 'primary'],
  [200, 'it is DOWN'],
  [302, ''],
  [404, 'primary'],
  [503, 'it is DOWN since 200 s'],
];

const directory = mkdtempSync(join(tmpdir(), 'holdfast-verdict-'));
const programOf = (isRunning: boolean): string => join(directory, `${isRunning}`, 'hitch');
const servers: Server[] = [];
const states: State[] = [];
let program: ChildProcess;
let client: Socket;

beforeAll(async () => {
  for (const [status, body] of answers) {
    const server = createServer(({ url, method }, response) => {
      const own = method === 'HEAD' ? 405 : status;
      response.writeHead(url === '/moved' ? 500 : own, { location: '/moved' }).end(body);
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    servers.push(server);
    const { port } = server.address() as AddressInfo;
    states.push({ name: `${status} ${body}`, port, isRunning: true });
  }
  const { port = 0 } = states[0] ?? {};
  // Nothing listens at the port of a client, and no other test can take it.
  servers.push(createServer({ headersTimeout: 0, requestTimeout: 0 }).listen(0, '127.0.0.1'));
  await once(servers.at(-1) as Server, 'listening');
  client = connect(((servers.at(-1) as Server).address() as AddressInfo).port, '127.0.0.1');
  await once(client, 'connect');
  states.push({ name: 'closed', port: client.localPort ?? 0, isRunning: true });
  states.push({ name: 'no process', port, isRunning: false });
  for (const isRunning of [true, false]) {
    mkdirSync(join(directory, `${isRunning}`));
    copyFileSync('/bin/cat', programOf(isRunning));
  }
  program = spawn(programOf(true));
  await once(program, 'spawn');
});

afterAll(() => {
  program.kill();
  client.destroy();
  for (const server of servers) server.close();
  rmSync(directory, { recursive: true });
});

function inState(text: string, { port, isRunning }: State): string {
  return text.replaceAll(`${PORT}`, `${port}`).replaceAll(PROGRAM, programOf(isRunning));
}

function imported(script: string): ClusterConfig {
  const text = `vrrp_script chk {\nscript /opt/check.sh\ninterval 10\n}
vrrp_instance VI {\nvirtual_ipaddress {\n192.0.2.1\n}\ntrack_script {\nchk\n}\n}`;
  const file = { ...textFile(text), scripts: new Map([['/opt/check.sh', script]]) };
  return configOf(importKeepalived([file]));
}

async function scriptPasses(script: string, state: State): Promise<boolean> {
  const shell = /^#!(.*)/.exec(script)?.[1] ?? '';
  const env = { PATH: '/usr/bin:/bin' };
  const child = spawn(shell, ['-c', inState(script, state)], { stdio: 'ignore', env });
  return (await once(child, 'exit'))[0] === 0;
}

async function importPasses(config: ClusterConfig, state: State): Promise<boolean> {
  const [check] = healthChecks(config);
  if (check === undefined) throw new Error('it has no health');
  const { form } = check;
  // The cluster watches the unit itself. A test of its process must still be right.
  const hasUnit = allPrimitives(config).some(({ agent }) => agent.kind === 'systemd');
  if (hasUnit && !state.isRunning && form.kind !== 'command') return false;
  const question = questionOf(
    { ...check, form: JSON.parse(inState(JSON.stringify(form), state)) },
    '127.0.0.1',
  );
  return (await ask(question)).kind === 'passed';
}

test('an imported `health` passes and fails as its script does, in each state of the server', async () => {
  const converted: boolean[] = [];
  const property = fc.asyncProperty(scripts, async (script) => {
    const config = imported(script);
    const isConverted = healthChecks(config).length > 0;
    converted.push(isConverted);
    if (!isConverted) {
      expect(allPrimitives(config).at(-1)?.parameters.command).toBe('/opt/check.sh');
      return;
    }
    const verdicts = (passes: (state: State) => Promise<boolean>): Promise<string[]> =>
      Promise.all(states.map(async (state) => `${state.name}: ${await passes(state)}`));
    const ofScript = await verdicts((state) => scriptPasses(script, state));
    expect(await verdicts((state) => importPasses(config, state))).toEqual(ofScript);
    expect(ofScript.join()).toMatch(/true.*false|false.*true/);
  });
  await fc.assert(property, runs(60));
  expect(converted.filter(Boolean).length / converted.length).toBeGreaterThan(0.25);
}, 400_000);
