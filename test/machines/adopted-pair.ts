import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import type { DebianRelease } from '../lab/machine-image.ts';
import { PowerController } from '../lab/power-controller.ts';
import { Adoption, type Manager } from './adoption.ts';
import { FormerCluster } from './former-managers.ts';
import { floatingIp, holdfast, TestPackages, until } from './machine-cluster.ts';

export interface PairShape {
  readonly name: string;
  readonly manager: Manager;
  readonly start: (lab: Lab) => Promise<void>;
  readonly release?: DebianRelease;
  readonly addresses?: readonly string[];
}

interface Parts {
  readonly cluster: FormerCluster;
  readonly adoption: Adoption;
  readonly power: PowerController;
  readonly deb: string;
}

/** Two machines of another manager that holdfast watches, for the tests of one `describe`. */
export class AdoptedPair {
  readonly #shape: PairShape;
  #parts: Parts | undefined;

  constructor(shape: PairShape) {
    this.#shape = shape;
    const packages = new TestPackages();
    let power: PowerController | undefined;
    beforeAll(async () => {
      const { deb } = await packages.current();
      const start = async (lab: Lab): Promise<void> => {
        power = await PowerController.start(lab);
        await shape.start(lab);
      };
      const cluster = await FormerCluster.pair(shape.name, start, shape.release);
      const adoption = new Adoption(cluster, shape.manager, deb);
      this.#parts = { cluster, adoption, deb, power: power ?? expect.fail('no power') };
      await this.adopt();
      // The hosts share their processors, also while one of them boots.
      await holdfast(this.host('alpha'), 'set', 'detect.min=3s');
      await this.untilWhole();
    });
    afterAll(async () => {
      await power?.stop();
      await this.#parts?.cluster.down();
      packages.remove();
    });
  }

  get parts(): Parts {
    return this.#parts ?? expect.fail('the pair is not up');
  }

  host(name: string): Host {
    return this.parts.cluster.lab.host(name);
  }

  sh(name: string, script: string): Promise<string> {
    return this.host(name).execOrThrow(['sh', '-ec', script]);
  }

  adopt(): Promise<string> {
    const { cluster, deb } = this.parts;
    const flags = ['--nodes', cluster.nodes, '--package', deb, ...cluster.sshFlags];
    return this.run(0, 'adopt', this.#shape.manager, ...flags);
  }

  /** The output of a command on the workstation, which must end with this exit code. */
  async run(code: number, ...argv: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.parts.cluster.holdfast(...argv);
    const output = `${stdout}${stderr}`;
    console.error(`holdfast ${argv.slice(0, 3).join(' ')}: exit code ${exitCode}\n${output}`);
    expect(exitCode, output).toBe(code);
    return output;
  }

  /** Waits until each address answers from one host, and the acting manager has both nodes and is idle. */
  async untilWhole(): Promise<void> {
    const { adoption, cluster } = this.parts;
    await adoption.allJoined();
    const isActing = (await adoption.status()).facts.disarmed === undefined;
    await until('the acting manager has both nodes', async () => {
      const { facts, twoNode } = await adoption.status();
      if (twoNode !== undefined && twoNode.why.kind !== 'pledged') return false;
      if (isActing) return facts.orders.length === 0;
      const script = {
        keepalived: 'systemctl is-active keepalived nginx | grep -cx active',
        pacemaker: `crm_resource --wait --timeout=20s && crm_mon --output-as=xml | grep -c '<node .* online="true"'`,
      }[this.#shape.manager];
      return Object.values(await cluster.onAll(script)).join() === '2,2';
    });
    await this.untilServed();
  }

  async untilServed(except?: Host): Promise<void> {
    for (const address of this.#shape.addresses ?? [floatingIp]) {
      await this.parts.cluster.answering(except, address);
      await until(`one host has ${address}`, async () => (await this.owners(address)).length === 1);
    }
  }

  async owners(address: string = floatingIp): Promise<readonly string[]> {
    const found = await this.parts.cluster.onAll(`ip -o address show to ${address}`);
    return Object.keys(found).filter((name) => found[name] !== '');
  }

  /** Each node loses its power in turn, and then both do. */
  async survives(): Promise<void> {
    const { cluster, power } = this.parts;
    const { hosts } = cluster.lab;
    for (const host of hosts) {
      await this.untilWhole();
      await power.switchOff(host.name);
      await this.#untilMissed(host);
      await this.untilServed(host);
      await power.switchOn(host.name);
    }
    await this.untilWhole();
    await Promise.all(hosts.map(({ name }) => power.switchOff(name)));
    await Promise.all(hosts.map(({ name }) => power.switchOn(name)));
    await this.untilWhole();
  }

  /** A service may answer after the failure of an idle node until the lease has ended. */
  #untilMissed({ name }: Host): Promise<void> {
    const { adoption, cluster, power } = this.parts;
    const other = cluster.lab.hosts.find((host) => host.name !== name);
    const asked = power.requests.length;
    return until(`${name} is missed`, async () => {
      const { peers } = await adoption.status(other);
      const isFenced = power.requests.slice(asked).some(({ action }) => action === 'on');
      return isFenced || peers.some(({ heard, forMs }) => !heard && forMs > 10_000);
    });
  }
}
