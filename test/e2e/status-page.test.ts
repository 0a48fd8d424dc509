import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { pageHeaders, pageText } from '../../src/features/services/process/page/render-page.ts';
import { Browser } from '../features/services/process/page/browser.ts';
import { type SamplePage, samplePages } from '../features/services/process/page/sample-pages.ts';
import { projectRoot } from '../lab/project.ts';

/** To look at after a change of the page. */
const pictures = join(projectRoot, '.cache/status-page');

let browser: Browser;
let server: Server;
let url: string;
/** The page that the server gives at `/`, whatever its name. */
let shown: SamplePage | undefined;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  server = createServer((request, response) => {
    const sample = shown ?? samplePages[request.url?.slice(1) ?? ''];
    if (sample === undefined) return response.writeHead(503).end();
    response.writeHead(200, pageHeaders).end(pageText(sample.view, sample.catalog));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  browser = await Browser.start();
});

afterAll(async () => {
  await browser?.end();
  server?.closeAllConnections();
  server?.close();
});

beforeEach(() => {
  shown = undefined;
});

it.each(Object.keys(samplePages))(
  'fits a phone and a desktop without scrolling sideways: %s',
  async (name) => {
    for (const look of [{ width: 1280 }, { width: 1280, isDark: true }, { width: 360 }]) {
      await browser.open(`${url}/${name}`, look);
      expect(await browser.evaluate('document.documentElement.scrollWidth')).toBe(look.width);
      const file = `${name}-${look.width}${look.isDark ? '-dark' : ''}.png`;
      writeFileSync(join(pictures, file), await browser.screenshot());
    }
    expect(browser.complaints).toEqual([]);
  },
);

it('shows a change by itself, and keeps what the reader has opened', async () => {
  shown = samplePages.calm;
  await browser.open(`${url}/`, { width: 1280 });
  await browser.evaluate(`
    document.querySelector('details').open = true;
    window.kept = document.querySelector('#nodes table');
  `);
  shown = samplePages['node-lost'];
  const text = 'document.querySelector("#problems").textContent';
  await expect.poll(() => browser.evaluate(text)).toContain('bravo was lost');
  expect(await browser.evaluate('document.querySelector("details").open')).toBe(true);
  expect(await browser.evaluate('kept === document.querySelector("#nodes table")')).toBe(true);
  expect(await browser.evaluate('document.title')).toContain('problem');
});

it('says that it is old when the node does not answer any more, until it does again', async () => {
  shown = samplePages.calm;
  await browser.open(`${url}/`, { width: 1280 });
  const notice = 'document.querySelector("#offline").checkVisibility()';
  expect(await browser.evaluate(notice)).toBe(false);
  shown = undefined;
  await expect.poll(() => browser.evaluate(notice)).toBe(true);
  shown = samplePages.calm;
  await expect.poll(() => browser.evaluate(notice)).toBe(false);
  browser.complaints.length = 0;
});

it('can be read without JavaScript', async () => {
  await browser.open(`${url}/node-lost`, { width: 1280, withScripts: false });
  expect(await browser.evaluate('document.querySelector("main").innerText')).toContain('bravo');
});
