import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { ProblemCode } from '../../src/api/status-problem.ts';
import { DATA_LEVEL } from '../../src/model/levels.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { Reason } from '../../src/model/reason.ts';
import { ServedCluster } from '../cli/support/served-cluster.ts';
import type { Host } from '../sim/host.ts';
import { goodAgents } from '../sim/operation-script.ts';
import type { Cluster, ClusterShape } from '../sim/support/cluster.ts';

/** Where a problem shows: in `status`, in another line of it, as the cause in `why`, or in `doctor`. */
export type Sign =
  | { readonly status: ProblemCode }
  | { readonly line: RegExp }
  | { readonly why: string; readonly rule: Reason['rule'] }
  | { readonly doctor: RegExp };

/** A problem of a simulated cluster, with the command that is proposed for it on alpha. */
export type RemedyCase = Sign & {
  /** As it is printed. */
  readonly proposes: string;
  /** Undefined: three nodes. */
  readonly shape?: ClusterShape;
  /** Lines that are added to the configuration. */
  readonly config?: string;
  /** Commands without the word `holdfast`, or what else brings the problem about. */
  readonly cause?: readonly string[] | ((scene: Scene) => unknown);
  /** The problem lasts only for moments, and `cause` has waited for it. */
  readonly isBrief?: true;
  /** What the text asks a person to do before the command. */
  readonly before?: (scene: Scene) => unknown;
  /** What a person types for the words in capitals, and in answer to a question of the command. */
  readonly fills?: Readonly<Record<string, string>>;
  readonly answer?: string;
  /** Set for a command that does not end the problem but shows more about it: what it must show. */
  readonly shows?: RegExp;
  /** What ends the problem after such a command. */
  readonly repair?: (scene: Scene) => unknown;
};

const baseConfig = `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 10.0.0.100/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:postgresql", data: shared }
groups:
  site: { members: [ip, web] }
`;

/** A simulated cluster in which a problem is made. */
export class Scene {
  readonly served: ServedCluster;

  private constructor(served: ServedCluster) {
    this.served = served;
  }

  static async start({ shape, config = '' }: Pick<RemedyCase, 'shape' | 'config'>): Promise<Scene> {
    const scene = new Scene(await ServedCluster.start({ resources: [], ...shape }));
    await scene.configure(config);
    return scene;
  }

  /** Applies the usual configuration with these lines. */
  async configure(lines: string): Promise<void> {
    const knowsData = (this.served.status.facts.level ?? 1) >= DATA_LEVEL;
    const base = knowsData ? baseConfig : baseConfig.replace(', data: shared', '');
    writeFileSync(this.file, `${base}${lines}\n`);
    await this.type(`apply -f ${this.file} --yes`);
    this.wait(2000);
  }

  get file(): string {
    return join(this.served.directory, 'cluster.yaml');
  }

  get cluster(): Cluster {
    return this.served.cluster;
  }

  host(name: string): Host {
    return this.cluster.simulation.hosts.find(({ id }) => id === name) ?? expect.fail(name);
  }

  wait(ms: number): void {
    this.cluster.run(ms);
  }

  /** Commands that must succeed, one after the other. */
  async type(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const { exitCode, error } = await this.served.run(...line.split(' '));
      expect(exitCode, `${line}: ${error}`).toBe(0);
      this.wait(1000);
    }
  }

  /** Runs until alpha reports a problem that does not last. */
  until(code: ProblemCode): void {
    const isThere = (): boolean => {
      const status = this.cluster.status(0);
      return status !== undefined && problemsOf(status).some((item) => item.code === code);
    };
    expect(this.cluster.simulation.waitFor(30_000, isThere, 20), code).toBe(true);
  }

  /** From now on each write to the disks of these hosts takes this long. */
  slowDisks(ms: number, ...names: readonly string[]): void {
    for (const name of names) this.host(name).disk.quality = { syncMinMs: ms, syncMaxMs: ms };
  }

  /** From now on these actions of a resource end so, on all hosts. */
  breakAgent(instance: string, actions: readonly Operation['action'][], exitCode = 1): void {
    const broken = (operation: Operation) =>
      operation.instance === instance && actions.includes(operation.action)
        ? { exitCode, reason: 'it is broken' }
        : undefined;
    for (const host of this.cluster.simulation.hosts) host.quality = { ...goodAgents, broken };
  }

  /** From now on each stop of a resource takes this much longer, on all hosts. */
  slowStop(instance: string, ms: number): void {
    const stopMs = (operation: Operation): number => (operation.instance === instance ? ms : 0);
    for (const host of this.cluster.simulation.hosts) host.quality = { ...goodAgents, stopMs };
  }

  repairAgents(): void {
    for (const host of this.cluster.simulation.hosts) host.healAgents();
  }
}
