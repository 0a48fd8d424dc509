import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export interface Look {
  readonly width: number;
  readonly height?: number;
  readonly isDark?: boolean;
  readonly withScripts?: boolean;
}

interface Answer {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
  readonly method?: string;
  readonly params?: { readonly entry?: { readonly text: string } };
}

/** Debian's Chromium without a window, driven by its DevTools protocol. Only for pages of the tests themselves. */
export class Browser {
  readonly #process: ChildProcess;
  readonly #directory: string;
  readonly #socket: WebSocket;
  readonly #pending = new Map<number, (answer: Answer) => void>();
  #nextId = 1;
  /** What the browser complains of: refused scripts and styles, errors in scripts. */
  readonly complaints: string[] = [];

  private constructor(child: ChildProcess, directory: string, socket: WebSocket) {
    this.#process = child;
    this.#directory = directory;
    this.#socket = socket;
    socket.addEventListener('message', ({ data }) => {
      const answer = JSON.parse(String(data)) as Answer;
      if (answer.id !== undefined) this.#pending.get(answer.id)?.(answer);
      if (answer.method === 'Log.entryAdded')
        this.complaints.push(answer.params?.entry?.text ?? '');
      if (answer.method === 'Runtime.exceptionThrown') this.complaints.push(String(data));
    });
  }

  static async start(): Promise<Browser> {
    const directory = mkdtempSync(join(tmpdir(), 'browser-'));
    const flags = ['--headless=new', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'];
    const own = ['--remote-debugging-port=0', `--user-data-dir=${directory}`, '--hide-scrollbars'];
    const quiet = [
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
    ];
    const child = spawn('chromium', [...flags, ...own, ...quiet, 'about:blank'], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    for await (const line of createInterface({ input: child.stderr })) {
      const [, url] = /^DevTools listening on (ws:\S+)/.exec(line) ?? [];
      if (url === undefined) continue;
      child.stderr.resume();
      const { port } = new URL(url);
      const pages = (await (await fetch(`http://127.0.0.1:${port}/json/list`)).json()) as readonly {
        readonly type: string;
        readonly webSocketDebuggerUrl: string;
      }[];
      const page = pages.find(({ type }) => type === 'page');
      const socket = new WebSocket(page?.webSocketDebuggerUrl ?? '');
      await once(socket, 'open');
      const browser = new Browser(child, directory, socket);
      for (const domain of ['Page', 'Runtime', 'Log']) await browser.#ask(`${domain}.enable`);
      return browser;
    }
    throw new Error('chromium does not start');
  }

  async open(url: string, { width, height, isDark, withScripts }: Look): Promise<void> {
    const isMobile = width < 600;
    await this.#ask('Emulation.setDeviceMetricsOverride', {
      width,
      height: height ?? (isMobile ? 800 : 900),
      mobile: isMobile,
      deviceScaleFactor: isMobile ? 2 : 1,
    });
    await this.#ask('Emulation.setScriptExecutionDisabled', { value: withScripts === false });
    const scheme = { name: 'prefers-color-scheme', value: isDark ? 'dark' : 'light' };
    await this.#ask('Emulation.setEmulatedMedia', { features: [scheme] });
    await this.#ask('Page.navigate', { url });
    while ((await this.evaluate('document.readyState + location.href')) !== `complete${url}`);
  }

  /** The value of an expression in the page. */
  async evaluate(expression: string): Promise<unknown> {
    const options = { expression, awaitPromise: true, returnByValue: true };
    const { result } = (await this.#ask('Runtime.evaluate', options)) as {
      readonly result: { readonly value?: unknown };
    };
    return result.value;
  }

  /** The whole page as PNG, or only what the window shows. */
  async screenshot(part: 'page' | 'window' = 'page'): Promise<Buffer> {
    const options = { format: 'png', captureBeyondViewport: part === 'page' };
    const { data } = (await this.#ask('Page.captureScreenshot', options)) as {
      readonly data: string;
    };
    return Buffer.from(data, 'base64');
  }

  async clearCookies(): Promise<void> {
    await this.#ask('Network.clearBrowserCookies');
  }

  async end(): Promise<void> {
    this.#socket.close();
    const ended = once(this.#process, 'exit');
    this.#process.kill('SIGKILL');
    await ended;
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 10 });
  }

  async #ask(method: string, params: object = {}): Promise<unknown> {
    const id = this.#nextId;
    this.#nextId += 1;
    const { result, error } = await new Promise<Answer>((resolve) => {
      this.#pending.set(id, resolve);
      this.#socket.send(JSON.stringify({ id, method, params }));
    });
    this.#pending.delete(id);
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  }
}
