/** README's steps and a gateway, on machines with the habits of another distribution. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { floatingIp } from './machine-cluster.ts';
import { ReadmeReader, type ReadmeSystem } from './readme-reader.ts';
import { headings } from './readme-section.ts';

export const soon = { timeout: 90_000, interval: 500 };
/** The manual promises this time for a repair or a warning. */
export const promised = { timeout: 30_000, interval: 500 };
export const gatewayPackages = ['conntrackd', 'keepalived'];

/** The line of a page that begins with these words. */
export function lineOf(page: string, words: string): string {
  const lines = readFileSync(join(projectRoot, 'docs', page), 'utf8').split('\n');
  return (
    lines.find((line) => line.startsWith(`    ${words}`)) ?? expect.fail(`${page} lacks "${words}"`)
  );
}

export async function sh(host: Host, script: string): Promise<string> {
  return (await host.execOrThrow(['bash', '-ec', script], { timeoutMs: 180_000 })).trim();
}

const config = `cluster: edge
options: { detect: { min: 3s } }
resources:
  lan: { agent: address, with: { ip: "${floatingIp}/24,fd77::100/64", device: net0, mac: virtual, mac-device: gw-lan } }
  wan: { agent: address, with: { ip: 10.77.1.100/24, device: net1, mac: virtual, mac-device: gw-wan } }
groups:
  gateway: { members: [wan, lan], overlap: allowed, keep-connections: true, return-after: 1s }
`;

/** Two routers with a stateful firewall, between the client and a web server. Each has a web server too. */
export class Gateway {
  readonly reader: ReadmeReader;
  readonly alpha: Host;
  readonly bravo: Host;

  private constructor(reader: ReadmeReader) {
    this.reader = reader;
    [this.alpha, this.bravo] = [reader.lab.host('alpha'), reader.lab.host('bravo')];
  }

  static async up(system: ReadmeSystem, deb: string): Promise<Gateway> {
    return new Gateway(await ReadmeReader.up(headings.webServer, 'server', deb, system));
  }

  /** @param openServer ends the firewall of the server behind the gateway */
  async create(openServer: string): Promise<void> {
    const { lab, desk } = this.reader;
    await this.reader.onServers(
      "sed -i 's/listen 80/listen [::]:80; &/' /etc/nginx/sites-enabled/default",
    );
    await Promise.all(lab.hosts.map((host) => sh(host, 'systemctl enable --now nginx')));
    await sh(desk, `${openServer}; ip route add 10.77.0.254 via 10.77.1.100`);
    await lab.execOutside(['ip', 'route', 'add', desk.address(1), 'via', floatingIp]);
    await desk.writeFile('/srv/site.yaml', config);
    await this.reader.next('apt-get install');
    await this.reader.next('holdfast cluster create');
  }

  async applyAgain(): Promise<void> {
    await this.alpha.writeFile('/srv/site.yaml', config);
    await sh(this.alpha, 'holdfast apply -f /srv/site.yaml --yes --wait');
  }

  /** Which ways answer a client that has forgotten its neighbours. */
  async answering(): Promise<readonly string[]> {
    const { lab, desk } = this.reader;
    await lab.execOutside(['ip', 'neighbour', 'flush', 'all']);
    const ways = Object.entries({
      ipv4: floatingIp,
      ipv6: '[fd77::100]',
      forwarded: desk.address(1),
    });
    const results = await Promise.all(
      ways.map(([, host]) =>
        lab.execOutside(['curl', '-sf', '--noproxy', '*', '-m', '3', `http://${host}/`]),
      ),
    );
    return ways.filter((_, at) => results[at]?.exitCode === 0).map(([name]) => name);
  }

  async untilAnswering(): Promise<void> {
    await expect.poll(() => this.answering(), promised).toEqual(['ipv4', 'ipv6', 'forwarded']);
  }

  async warnings(): Promise<readonly string[]> {
    const { problems } = await this.reader.status(this.alpha);
    return problems.filter(({ severity }) => severity !== 'note').map(({ text }) => text);
  }

  async moveTo(host: Host): Promise<void> {
    await sh(host, `holdfast resource move gateway ${host.name} --wait`);
    expect(await this.reader.owners()).toEqual([host.name]);
    await this.untilAnswering();
  }

  /** Each remedy must outlast the boot. */
  async expectToSurvivePowerOff(): Promise<void> {
    await this.moveTo(this.bravo);
    await this.bravo.powerOff();
    await this.untilAnswering();
    await this.bravo.powerOn();
    await expect.poll(() => this.warnings(), soon).toEqual([]);
    await this.moveTo(this.bravo);
  }
}
