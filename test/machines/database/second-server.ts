/* A second server on the same hosts, whose clients use IPv6. */
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Answer } from './answers.ts';
import { sql, waitFor } from './servers.ts';
import { Writer } from './writer.ts';

export const secondPort = 5433;

export function secondSql(host: Host, input: string): Promise<string> {
  return sql(host, `\\connect - - - ${secondPort}\n${input}`);
}

export class SecondWriter extends Writer {
  constructor(lab: Lab, address: string) {
    const outsideCommand: Lab['outsideCommand'] = (station, program, part) =>
      lab.outsideCommand(station, ['env', `PGPORT=${secondPort}`, ...program], part);
    const hosts: readonly Pick<Host, 'address'>[] = lab.hosts.map((host) => ({
      address: () => host.address6(),
    }));
    super({ hosts, outsideCommand } as Lab, [address]);
  }

  override async lackingOn(
    host: Host,
    count: number = this.commits.length,
  ): Promise<readonly Answer[]> {
    const rows = new Set(
      (await waitFor('the servers answer', () => secondSql(host, 'table entries'))).split('\n'),
    );
    return this.commits.slice(0, count).filter(({ id }) => !rows.has(String(id)));
  }
}
