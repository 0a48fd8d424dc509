import { join } from 'node:path';
import { shellWord } from '../../../src/model/text/shell-words.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { nodePath } from '../../lab/project.ts';
import { OutsideProgram } from '../waiting-clients.ts';
import type { MoveLoad, MoveReport } from './move-client.ts';

export const serverFile: string = join(import.meta.dirname, 'move-server.ts');

export function serverCommand(port: number): string {
  return [nodePath, serverFile, String(port)].map(shellWord).join(' ');
}

export const noLoad: MoveLoad = {
  perSecond: 0,
  kept: 0,
  download: 0,
  upload: 0,
  websocket: 0,
  idle: 0,
  lifeMs: 3000,
};

/** Every kind of client that is at work. */
export const mixedLoad: MoveLoad = {
  ...noLoad,
  perSecond: 50,
  kept: 2,
  download: 2,
  upload: 2,
  websocket: 2,
};

export class MoveClients extends OutsideProgram {
  static async start(lab: Lab, url: string, load: Partial<MoveLoad>): Promise<MoveClients> {
    const program = join(import.meta.dirname, 'move-client.ts');
    const argv = [nodePath, program, url, JSON.stringify({ ...noLoad, ...load })];
    const clients = new MoveClients(lab, argv);
    await clients.untilLine(/^ready$/);
    return clients;
  }

  async stop(): Promise<MoveReport> {
    this.type('\n');
    return JSON.parse((await this.untilLine(/^\{.*/))[0]);
  }
}

/** The rules and routes of handovers on a host. */
export function leftoversOn(host: Host): Promise<string> {
  const script = 'nft list tables | grep handover; ip route show table all proto 77 type local';
  return host.execOrThrow(['sh', '-c', script]);
}
