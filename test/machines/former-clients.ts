import { expect } from 'vitest';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import type { Host } from '../lab/host.ts';
import { holdfast } from './machine-cluster.ts';

/** Each HTTP port of a node, with a name for it that only DNS would know. */
const ports = [
  { name: 'consul.example.org', url: 'http://127.0.0.1:8500/v1/catalog/services' },
  { name: 'zookeeper.example.org', url: 'http://127.0.0.1:8081/commands/ruok' },
  { name: 'metrics.example.org', url: 'http://127.0.0.1:9617/metrics' },
] as const;

const exporter = 'holdfast-test-metrics';
const patience = { interval: 500, timeout: 120_000 };

/** Clients of the three HTTP ports of a node, which began to ask before an upgrade. */
export class FormerClients {
  readonly #host: Host;
  readonly #isLegacy: boolean;
  /** The codes of all answers, from a program that asks without a pause of more than 0.2 s. */
  readonly #log = '/srv/former-clients.log';

  private constructor(host: Host, isLegacy: boolean) {
    this.#host = host;
    this.#isLegacy = isLegacy;
  }

  /** `isLegacy`: the release does not check host names. */
  static async start(host: Host, isLegacy: boolean): Promise<FormerClients> {
    const clients = new FormerClients(host, isLegacy);
    const run = ['systemd-run', '--quiet', `--unit=${exporter}`];
    await host.execOrThrow([...run, 'holdfast', 'metrics', '--listen=127.0.0.1:9617']);
    await clients.#expect(undefined, isLegacy ? '200' : '403');
    const round = ports.map(({ name, url }) => `${curl(name, url)} >>${clients.#log}`).join('; ');
    const loop = `while :; do ${round}; sleep 0.2; done`;
    await host.writeFile('/srv/former-clients.sh', loop);
    await host.execOrThrow([
      'systemd-run',
      '--quiet',
      '--unit=former-clients',
      'sh',
      '/srv/former-clients.sh',
    ]);
    return clients;
  }

  /** Host names that only the former release accepts are written down before the level rises. */
  async beforeFinish(): Promise<void> {
    if (!this.#isLegacy) return;
    await holdfast(this.#host, 'set', `http-names=${ports.map(({ name }) => name).join(',')}`);
  }

  /** Checks that the names were treated as before at every moment, and ends the rest as `status` proposes. */
  async checkAfterUpgrade(): Promise<void> {
    const host = this.#host;
    const usual = this.#isLegacy ? '200' : '403';
    await host.execOrThrow(['systemctl', 'restart', exporter]);
    await this.#expect(undefined, usual);
    await this.#expect('alpha.node.consul', '200');
    await this.#expect('foreign.example', '403');
    const note = await this.#note();
    if (note !== undefined) await host.execOrThrow(['sh', '-c', note.next ?? 'false']);
    await this.checkClosed();
    await host.execOrThrow(['systemctl', 'stop', 'former-clients']);
    // There is no answer, 000, while the process of a port restarts.
    const codes = new Set((await host.readFile(this.#log)).match(/\d{3}/g));
    expect([...codes].filter((code) => code !== '000')).toEqual([usual]);
  }

  async checkClosed(): Promise<void> {
    expect(await this.#note()).toBeUndefined();
    await this.#expect('foreign.example', '403');
    await this.#expect(undefined, this.#isLegacy ? '200' : '403');
  }

  async #note(): Promise<StatusProblem | undefined> {
    const { problems } = JSON.parse(await holdfast(this.#host, 'status', '--json'));
    return (problems as readonly StatusProblem[]).find(({ code }) => code === 'legacy-http');
  }

  /** Waits until all ports give this code under one name; undefined: each under its own. */
  async #expect(name: string | undefined, code: string): Promise<void> {
    const script = ports.map((port) => curl(name ?? port.name, port.url)).join('; ');
    const codes = async (): Promise<string> => (await this.#host.exec(['sh', '-c', script])).stdout;
    await expect.poll(codes, patience).toBe(`${code} `.repeat(ports.length));
  }
}

function curl(name: string, url: string): string {
  return `curl -s -m 10 -o /dev/null -w '%{http_code} ' -H 'Host: ${name}' ${url}`;
}
