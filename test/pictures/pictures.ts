/** `npm run pictures`: renews docs/pictures from a real failover on three lab machines. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { browserPackages, prepare } from '../../build/prepare.ts';
import { colourPaint as paint } from '../../src/screen/paint.ts';
import { Browser } from '../features/services/process/page/browser.ts';
import type { Host } from '../lab/host.ts';
import {
  floatingIp,
  holdfast,
  MachineCluster,
  TestPackages,
  until,
} from '../machines/machine-cluster.ts';
import { terminalSvg } from './terminal-svg.ts';

const directory = join(import.meta.dirname, '../../docs/pictures');
const COLUMNS = 100;
/** More would push the first commands of README off the screen. */
const LINES_MAX = 13;
/** After its start a heart declares no node lost for `detect.max` (R8). */
const START_SILENCE_MS = 6000;

const config = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
groups: { site: { members: [ip, web] } }
discovery: {}
`;

/** A command with its prompt, and what it prints on a terminal. */
async function typed(host: Host, line: string): Promise<readonly string[]> {
  const inTerminal = `stty cols ${COLUMNS}; TERM=xterm ${line}`;
  const output = await host.execOrThrow(['script', '-qec', inTerminal, '/dev/null']);
  const prompt = `${paint('dim', `root@${host.name}#`)} ${paint('strong', line)}`;
  return [prompt, ...output.trimEnd().split(/\r?\n/)];
}

/** Switches off the host of the site, and returns one that is left. */
async function drawFailover(cluster: MachineCluster): Promise<Host> {
  const active = await cluster.activeHost();
  const after = await cluster.lastEvent();
  const { gapMs } = await cluster.observed(() => active.powerOff(), { notFrom: active.name });
  const next = await cluster.activeHost();
  await holdfast(next, 'wait');
  const result = `${next.name} answers after ${(gapMs / 1000).toFixed(1)} s`;
  const lines = [
    `${paint('bad', `# ${active.name} loses its power`)} ${paint('dim', 'while a client sends 200 requests a second:')} ${paint('good', result)}`,
    ...(await typed(next, `holdfast events --after ${after}`)),
    ...(await typed(next, 'holdfast why web')),
  ];
  console.log(lines.join('\n'));
  if (lines.length > LINES_MAX) throw new Error(`the failover has more than ${LINES_MAX} lines`);
  const title = `${active.name} loses its power, and ${result}`;
  writeFileSync(join(directory, 'failover.svg'), terminalSvg(title, lines));
  return next;
}

/** The browser is outside the lab, so its requests are passed on to the host. */
async function drawStatusPage(host: Host): Promise<void> {
  const get = (path: string): Promise<string> =>
    host.execOrThrow(['curl', '-si', `http://127.0.0.1:8500${path}`]);
  await until('the page shows the failover', async () => (await get('/')).includes('is down'));
  const server = createServer(async (request, response) => {
    const [head = '', ...body] = (await get(request.url ?? '/').catch(() => '')).split('\r\n\r\n');
    response.setHeader('content-type', /^content-type: (.*)$/im.exec(head)?.[1] ?? 'text/plain');
    response.end(body.join('\r\n\r\n'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const browser = await Browser.start();
  try {
    const { port } = server.address() as AddressInfo;
    await browser.open(`http://127.0.0.1:${port}/`, { width: 1100, height: 1026 });
    writeFileSync(join(directory, 'status-page.png'), await browser.screenshot('window'));
  } finally {
    await browser.end();
    server.close();
  }
}

if ((await prepare({ packages: browserPackages, say: console.error })).length > 0) process.exit(69);
const { deb } = await new TestPackages().current();
const cluster = await MachineCluster.up('pictures', deb, {}, config);
try {
  await pause(START_SILENCE_MS);
  await drawStatusPage(await drawFailover(cluster));
} finally {
  await cluster.down();
}
