import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { readAddressPort } from '../../../model/network/address-port.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { type UdpPlan, type UdpServer, udpPlan } from '../core/udp-plan.ts';
import { wantedServers } from '../core/wanted-servers.ts';
import type { BackEnd } from '../model/farm-status.ts';
import { type FarmConfig, type FarmPlace, farmPlace } from '../model.ts';
import {
  emptyText,
  type FarmNeeds,
  type Runner,
  type RunnerStatus,
  SILENT_LOOKS,
} from './runner.ts';

const ANSWER_MS = 3000;

/** Writes the files of the balancer of a farm with `mode: udp`, and asks it for its back ends. */
export class UdpRunner implements Runner {
  readonly #place: FarmPlace;
  #servers: readonly UdpServer[];
  /** Undefined until the first `follow`. */
  #trouble: readonly string[] | undefined;
  #backEnds: readonly BackEnd[] | undefined;
  #silentLooks = 0;

  constructor({ name }: Pick<FarmConfig, 'name'>) {
    this.#place = farmPlace(name);
    this.#servers = formerServers(this.#place.plan);
  }

  async follow({ farm, catalog }: FarmNeeds): Promise<void> {
    const usesCatalog = farm.to.some((target) => readAddressPort(target) === undefined);
    const wanted = wantedServers(farm, catalog);
    // An agent that has just started does not know all services yet: the last list stays.
    const isKept = usesCatalog && catalog === undefined && this.#servers.length > 0;
    if (wanted.length > 0 && !isKept) this.#servers = wanted;
    const isEmpty = catalog !== undefined && wanted.length === 0;
    this.#trouble = [
      ...this.#write(udpPlan(farm, this.#servers)),
      ...(isEmpty ? [emptyText(farm, this.#servers.length > 0)] : []),
    ];
  }

  /** Returns what has gone wrong. */
  #write(plan: UdpPlan): readonly string[] {
    const { directory, socketDirectory, script } = this.#place;
    try {
      for (const path of [directory, socketDirectory]) {
        mkdirSync(path, { recursive: true, mode: 0o700 });
      }
      writeIfChanged(script, scriptText(plan.farm));
      writeIfChanged(this.#place.plan, `${JSON.stringify(plan, undefined, 2)}\n`);
      return [];
    } catch (error) {
      const text = `the file of the balancer cannot be written: ${(error as Error).message}`;
      if (!this.#trouble?.includes(text)) journal('error', `agent: farm ${plan.farm}: ${text}`);
      return [text];
    }
  }

  status(): RunnerStatus | undefined {
    void askBackEnds(this.#place.health).then((backEnds) => {
      this.#backEnds = backEnds;
    });
    const backEnds = this.#backEnds;
    const trouble = this.#trouble;
    this.#silentLooks = backEnds === undefined ? this.#silentLooks + 1 : 0;
    if (trouble === undefined) return undefined;
    if (backEnds === undefined && this.#silentLooks < SILENT_LOOKS) return undefined;
    return {
      ...(backEnds === undefined ? {} : { backEnds }),
      ...(trouble.length === 0 ? {} : { trouble }),
    };
  }

  stop(): void {}
}

/** The configuration is the same on all nodes, and the place of holdfast need not be. */
function scriptText(farm: string): string {
  const bundled = join(import.meta.dirname, 'udp-balancer.js');
  const program = existsSync(bundled) ? bundled : join(import.meta.dirname, 'udp/main.ts');
  const words = [process.execPath, '--max-semi-space-size=1', program, farm];
  return `exec ${words.map(quoted).join(' ')}\n`;
}

function writeIfChanged(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  replaceFile(path, text);
}

function formerServers(path: string): readonly UdpServer[] {
  try {
    const { servers }: UdpPlan = JSON.parse(readFileSync(path, 'utf8'));
    return servers.filter(({ isFallback }) => !isFallback);
  } catch {
    return [];
  }
}

function askBackEnds(socketPath: string): Promise<readonly BackEnd[] | undefined> {
  return new Promise<unknown>((resolve, reject) => {
    const options = { socketPath, agent: false, signal: AbortSignal.timeout(ANSWER_MS) };
    get(options, (answer) => resolve(json(answer))).on('error', reject);
  }).then(
    (answer) => (Array.isArray(answer) ? answer : undefined),
    () => undefined,
  );
}
