import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import {
  healthAnswer,
  type NameSource,
  parseListen,
  startExporter,
} from '../../../src/cli/exporter/exporter.ts';
import { instanceId, nodeId } from '../../../src/model/ids.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { statusCodeOf } from '../../http-status.ts';
import { calm, noQuorum } from '../support/status-fixture.ts';

let server: Server | undefined;
let reported: string[] = [];
const names: NameSource = {
  ask: async () => ({ configured: 'metrics.example.org', domain: 'consul' }),
  report: async ({ name }) => reported.push(name),
};

afterEach(() => {
  server?.close();
  server?.closeAllConnections();
  server = undefined;
  reported = [];
});

async function serve(ask: () => Promise<StatusReport>): Promise<string> {
  server = await startExporter({ host: '127.0.0.1', port: 0 }, ask, names);
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const atLevel = (level: number): StatusReport => ({ ...calm(), facts: { ...calm().facts, level } });
const onBravo = (): StatusReport => ({ ...calm(), self: nodeId('bravo') });

describe('metrics', () => {
  test('are served under the names of the cluster, also while the agent is away', async () => {
    let isAway = false;
    const url = await serve(() =>
      isAway ? Promise.reject(new Error('away')) : Promise.resolve(atLevel(13)),
    );
    for (isAway of [false, true]) {
      expect(await statusCodeOf(`${url}/metrics`, { host: 'bravo:9617' })).toBe(200);
      expect(await statusCodeOf(`${url}/metrics`, { host: 'metrics.example.org' })).toBe(200);
      expect(await statusCodeOf(`${url}/metrics`, { host: 'alpha.node.consul' })).toBe(200);
      expect(await statusCodeOf(`${url}/metrics`, { host: 'foreign.example' })).toBe(403);
    }
    isAway = false;
    expect(await statusCodeOf(`${url}/health`, { host: 'www.shop.example' })).toBe(200);
  });

  test('are served under every name while the cluster comes from 0.1.0, which learns the unknown ones', async () => {
    let status = atLevel(10);
    const url = await serve(async () => status);
    const ask = (host: string): Promise<unknown> => statusCodeOf(`${url}/metrics`, { host });
    expect(await ask('alpha.example.org')).toBe(200);
    status = { ...atLevel(13), legacyHttp: { kinds: ['host'], hasPorts: false, uses: [] } };
    for (const host of ['alpha.example.org', 'metrics.example.org', 'bravo.example.org:9617']) {
      expect(await ask(host)).toBe(200);
    }
    expect(reported).toEqual(['alpha.example.org', 'bravo.example.org']);
    status = atLevel(13);
    expect(await ask('alpha.example.org')).toBe(403);
  });

  test('every sample has its help and type before it, and a number behind it', () => {
    const lines = metricsText(calm()).trimEnd().split('\n');
    let named = '';
    for (const line of lines) {
      const head = /^# (?:HELP|TYPE) (\S+) \S/.exec(line);
      if (head !== null) named = head[1] ?? '';
      else
        expect(line).toMatch(/^[a-z_]+(?:\{[a-z]+="[^"\n]*"(?:,[a-z]+="[^"\n]*")*\})? [\d.e+-]+$/);
      expect(line).toContain(named);
    }
    expect(lines).toContain('holdfast_up 1');
    expect(lines).toContain('holdfast_quorate 1');
    expect(lines).toContain(
      'holdfast_resource_place{resource="web",node="bravo",role="started"} 1',
    );
    expect(lines).toContain('holdfast_problems{severity="critical"} 0');
  });

  test('a dead agent is up 0, and no old figure is told', () => {
    expect(metricsText(undefined).match(/^[^#].*$/gm)).toEqual(['holdfast_up 0']);
  });

  test('samples differ without the labels that Prometheus sets itself', () => {
    const status = calm();
    const failure = { node: nodeId('bravo'), action: 'monitor', text: 'x', atMs: 0 } as const;
    const failures = ['web', 'db:0', 'db:1', 'db:1'].map((name) => ({
      ...failure,
      instance: instanceId(name),
    }));
    const facts = { ...status.facts, failures } as unknown as StatusReport['facts'];
    const samples = metricsText({ ...status, facts }).match(/^[^#].*(?= )/gm) ?? [];
    const left = samples.map((sample) => sample.replace(/\b(?:instance|job)="[^"]*",?/g, ''));
    expect(new Set(left).size).toBe(samples.length);
    expect(left).toContain('holdfast_resource_failures{resource="web",node="bravo"}');
    expect(left).toContain('holdfast_resource_failures{resource="db",copy="1",node="bravo"}');
    // Those who read the older label go on finding it.
    expect(samples).toContain(
      'holdfast_resource_failures{instance="web",resource="web",node="bravo"}',
    );
  });

  test('signs in names cannot end a label', () => {
    const odd = { ...calm(), cluster: 'a"b\\c\nd' };
    expect(metricsText(odd)).toContain('cluster="a\\"b\\\\c\\nd"');
  });
});

describe('health of a resource', () => {
  test('is that of the node that is asked', () => {
    expect(healthAnswer('/health/web', onBravo())?.code).toBe(200);
    expect(healthAnswer('/health/web', calm())).toEqual({
      code: 503,
      text: 'false on alpha: web is running',
    });
    expect(healthAnswer('/health/web/promoted', onBravo())?.code).toBe(503);
    expect(healthAnswer('/health/nothing', onBravo())?.code).toBe(404);
    expect(healthAnswer('/health/web/odd', onBravo())).toBeUndefined();
  });

  test('a node without quorum, and an agent that does not answer, are sent nothing', () => {
    expect(healthAnswer('/health', calm())?.code).toBe(200);
    expect(healthAnswer('/health', noQuorum())?.code).toBe(503);
    expect(healthAnswer('/health/web', undefined)?.code).toBe(503);
    // It was there when this node heard the others last, and may run elsewhere by now.
    const cut = { ...noQuorum(), self: nodeId('bravo') };
    expect(healthAnswer('/health/web', cut)).toMatchObject({
      code: 503,
      text: expect.stringContaining('has no lease'),
    });
    const kept = { ...cut, options: { ...cut.options, onLeaseLost: 'keep' as const } };
    expect(healthAnswer('/health/web', kept)?.code).toBe(200);
  });
});

describe('the exporter', () => {
  test('serves metrics and health, and asks the agent again each time', async () => {
    let isDead = false;
    const url = await serve(async () => {
      if (isDead) throw new Error('gone');
      return onBravo();
    });
    const metrics = await fetch(`${url}/metrics`);
    expect(metrics.headers.get('content-type')).toContain('version=0.0.4');
    expect(await metrics.text()).toContain('holdfast_up 1');
    expect((await fetch(`${url}/health/web?from=balancer`)).status).toBe(200);
    isDead = true;
    expect((await fetch(`${url}/health/web`, { method: 'HEAD' })).status).toBe(503);
    expect(await (await fetch(`${url}/metrics`)).text()).toContain('holdfast_up 0');
    expect((await fetch(`${url}/other`)).status).toBe(404);
    expect((await fetch(`${url}/metrics`, { method: 'POST' })).status).toBe(405);
  });

  test('an address that is taken or none is refused in words', async () => {
    const url = await serve(async () => calm());
    const port = Number(new URL(url).port);
    await expect(
      startExporter({ host: '127.0.0.1', port }, async () => calm(), names),
    ).rejects.toThrow('EADDRINUSE');
    expect(parseListen(':9617')).toEqual({ host: '::', port: 9617 });
    expect(parseListen('[::1]:80')).toEqual({ host: '::1', port: 80 });
    expect(() => parseListen('9617')).toThrow('is not ADDRESS:PORT');
    expect(() => parseListen('localhost:99999')).toThrow('is not ADDRESS:PORT');
  });
});
