import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { Browser } from '../features/services/process/page/browser.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { sshCommand } from '../lab/ssh.ts';
import { until } from './machine-cluster.ts';

const page = `document.querySelector('iframe[name$="/holdfast"]').contentDocument`;
const WAIT_MS = 60_000;

/** A browser on the page of holdfast in the Cockpit of a machine, through an SSH tunnel. */
export class CockpitSession {
  readonly browser: Browser;
  readonly #tunnel: ChildProcess;
  readonly #server: Server;

  private constructor(browser: Browser, tunnel: ChildProcess, server: Server) {
    this.browser = browser;
    this.#tunnel = tunnel;
    this.#server = server;
  }

  static async start(lab: Lab, host: Host): Promise<CockpitSession> {
    // SSH runs in the network of the lab, the browser does not: a Unix socket connects them.
    const socket = join(lab.directory, 'cockpit.sock');
    const ssh = sshCommand(lab.directory, host.address(), []);
    const forwarding = ssh.toSpliced(1, 0, '-N', '-L', `${socket}:127.0.0.1:9090`);
    const { argv, env } = lab.outsideCommand('client', forwarding, 'exec:client');
    const tunnel = spawn(argv[0] ?? '', argv.slice(1), { env, stdio: 'ignore' });
    await until('the tunnel is open', async () => existsSync(socket), WAIT_MS);
    const server = createServer((client) => pipeline(client, connect(socket), client, () => {}));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return new CockpitSession(await Browser.start(), tunnel, server);
  }

  async logIn(user: string, password: string): Promise<void> {
    const origin = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    await this.browser.open(`${origin}/ping`, { width: 1200 });
    await this.browser.clearCookies();
    const options = {
      headers: { authorization: `Basic ${btoa(`${user}:${password}`)}`, 'x-superuser': 'none' },
    };
    const status = await this.browser.evaluate(
      `fetch('/cockpit/login', ${JSON.stringify(options)}).then((it) => it.status)`,
    );
    if (status !== 200) throw new Error(`Cockpit answers the login of ${user} with ${status}`);
    await this.browser.evaluate("location.assign('/holdfast')");
  }

  /** Waits until an element of the page shows such a text. */
  async sees(selector: string, text: RegExp): Promise<void> {
    let seen: unknown;
    const shows = async (): Promise<boolean> => {
      seen = await this.browser.evaluate(`${page}.querySelector('${selector}').innerText`);
      return typeof seen === 'string' && text.test(seen);
    };
    await until(`${selector} shows ${text}`, shows, WAIT_MS).catch((error: Error) => {
      throw new Error(`${error.message}, but: ${seen}\n${this.browser.complaints.join('\n')}`);
    });
  }

  /** The value of an expression, in which `it` is an element of the page. */
  on(selector: string, expression: string): Promise<unknown> {
    return this.browser.evaluate(`((it) => ${expression})(${page}.querySelector('${selector}'))`);
  }

  /** Waits until a button is there and enabled, and clicks it. */
  async click(selector: string): Promise<void> {
    const clicks = async () => (await this.on(selector, '!it.disabled && !it.click()')) === true;
    await until(`${selector} can be clicked`, clicks, WAIT_MS);
  }

  async end(): Promise<void> {
    await this.browser.end();
    this.#tunnel.kill();
    this.#server.close();
  }
}
