import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import type { TestCluster } from '../cluster.ts';
import { StatementClient } from '../services/statement-client.ts';
import type { DataClient } from './data-trial.ts';

/** The floating IP of both examples with MariaDB. */
export const databaseAddress = '10.77.0.150';
/** Bounds what hangs, also on a busy machine. */
export const patience = { timeout: 240_000, interval: 500 };

const password = 'not-so-secret';
const answerTimeoutMs = 5000;

/** Asks the server on a host as its administrator. */
export async function sql(host: Host, statements: string): Promise<string> {
  const options = { timeoutMs: patience.timeout };
  return (await host.execOrThrow(['mariadb', '-BN', '-e', statements], options)).trim();
}

/** Creates the table and the user of the clients. */
export async function createShop(host: Host): Promise<void> {
  await sql(
    host,
    `create database shop; create table shop.entries (entry varchar(40) primary key);
     create user shop identified by '${password}'; grant all on shop.* to shop`,
  );
}

export async function entriesOn(host: Host): Promise<readonly string[]> {
  return (await sql(host, 'select entry from shop.entries')).split('\n');
}

/** A client of the floating IP, and one for each node's own address, which finds servers that should not take writes. */
export function shopClients(lab: Lab): readonly DataClient[] {
  const addresses = [databaseAddress, ...lab.hosts.map((host) => host.address(0))];
  return addresses.map((address) => shopClient(lab, address));
}

function shopClient(lab: Lab, address: string): DataClient {
  const options = ['-BN', '--unbuffered', '--skip-reconnect', '--connect-timeout=2'];
  const command = ['mariadb', '--no-defaults', ...options, `--host=${address}`, '--user=shop'];
  let client: StatementClient | undefined;
  return {
    write: async (entry) => {
      if (client === undefined || client.hasEnded) {
        client = new StatementClient(lab, command, { MYSQL_PWD: password });
      }
      const insert = `insert into shop.entries values ('${entry}') returning @@hostname`;
      return await client.ask(insert, answerTimeoutMs);
    },
    close: () => client?.close(),
  };
}

/** The member on which the floating IP runs. */
export async function addressHost(cluster: TestCluster, except?: Host): Promise<Host> {
  let found = '';
  await cluster.until(
    'the address runs',
    ({ facts, lease }) => {
      const joined = facts.members.filter(({ presence }) => presence === 'joined');
      found =
        facts.instances.find(
          ({ instance, role, node }) =>
            instance === 'database-address' &&
            role === 'started' &&
            node !== except?.name &&
            joined.some((member) => member.node === node),
        )?.node ?? '';
      return lease.standing && found !== '';
    },
    { timeoutMs: patience.timeout },
  );
  return cluster.host(found);
}
