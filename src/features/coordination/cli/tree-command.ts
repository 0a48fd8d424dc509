import { string } from '@oclif/core/args';
import { string as textFlag } from '@oclif/core/flags';
import type { Arg, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { readInput } from '../../../cli/input/config-input.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { TreeClient } from '../client/tree-client.ts';
import type { TreeServer } from '../client/tree-connection.ts';
import type { TreeReason } from '../client/tree-error.ts';
import { coordinationSettings } from '../config/settings.ts';
import { servingNodes } from '../problems.ts';
import { ownKey } from './own-key.ts';

export interface TreeFlags {
  readonly server: string | undefined;
  readonly 'auth-file': string | undefined;
}

export function pathArgument(): Arg<string> {
  const description = 'path of a node of the tree, such as /app/config';
  return string({ description, required: true, ignoreStdin: true, parse: checkedPath });
}

export async function checkedPath(text: string): Promise<string> {
  if (text.startsWith('/')) return text;
  throw new UserError('bad-request', `the path '${text}' must begin with /`, `/${text}`);
}

export function noService(): UserError {
  const hint = 'add `coordination: {}` to the configuration: holdfast help coordination';
  return new UserError('not-found', 'this cluster has no coordination service', hint);
}

/** The base of `holdfast tree …`: a client of the coordination service, like any application. */
export abstract class TreeCommand extends ClusterCommand {
  static override baseFlags: FlagInput<TreeFlags> = {
    server: textFlag({
      description: 'another server than the one of this node',
      helpValue: 'HOST:PORT',
    }),
    'auth-file': textFlag({
      description: 'file with NAME:PASSWORD, for nodes that an ACL protects',
      helpValue: 'FILE',
    }),
  };

  /** Connects, does the work, and ends the session. Errors of the service become those of a command. */
  protected async withTree<T>(
    flags: TreeFlags,
    work: (tree: TreeClient) => Promise<T>,
  ): Promise<T> {
    const [server] = await this.servers(flags);
    return await withTreeAt(server, flags['auth-file'], work);
  }

  /** The server to use, then others that serve. */
  protected async servers(flags: TreeFlags): Promise<readonly [TreeServer, ...TreeServer[]]> {
    const [first, ...others] = await this.#addresses(flags);
    const key = ownKey();
    return [{ ...first, key }, ...others.map((server) => ({ ...server, key }))];
  }

  async #addresses(flags: TreeFlags): Promise<readonly [TreeServer, ...TreeServer[]]> {
    if (flags.server !== undefined) return [parseServer(flags.server)];
    let status: StatusReport;
    try {
      status = await this.client.status();
    } catch (error) {
      // The service does not need the agent.
      if (!(error instanceof ClusterError)) throw error;
      return [{ host: '127.0.0.1', port: coordinationSettings.port.default }];
    }
    const { coordination, self, facts } = status;
    if (coordination === undefined) throw noService();
    const { port, servers } = coordination;
    const others = servingNodes(status)
      .filter(({ node }) => node !== self)
      .flatMap(({ node }) => facts.members.find((it) => it.node === node)?.addresses[0] ?? [])
      .map(({ host }) => ({ host, port }));
    const [other, ...rest] = others;
    const isServer = servers.some(({ node }) => node === self);
    return isServer || other === undefined
      ? [{ host: '127.0.0.1', port }, ...others]
      : [other, ...rest];
  }
}

/** The same for a server that is not necessarily one of this cluster. */
export async function withTreeAt<T>(
  server: TreeServer,
  authFile: string | undefined,
  work: (tree: TreeClient) => Promise<T>,
): Promise<T> {
  const { TreeConnection } = await import('../client/tree-connection.ts');
  const { TreeClient: Client } = await import('../client/tree-client.ts');
  try {
    const connection = await TreeConnection.open(server);
    try {
      const tree = new Client(connection);
      if (authFile !== undefined) await tree.authenticate(readInput(authFile).text.trimEnd());
      return await work(tree);
    } finally {
      await connection.close();
    }
  } catch (error) {
    throw await commandError(error);
  }
}

export async function commandError(error: unknown): Promise<unknown> {
  const { ConnectionError, TreeError } = await import('../client/tree-error.ts');
  if (error instanceof ConnectionError) {
    const hint = 'holdfast status; journalctl -u holdfast-coordination -e';
    const text = `the coordination service does not answer: ${error.message}`;
    return new UserError('unavailable', text, hint, error);
  }
  if (!(error instanceof TreeError)) return error;
  const { reason, message } = error;
  return new UserError(codes[reason], message, hints[reason], error);
}

const codes: Readonly<Record<TreeReason, UserError['code']>> = {
  'no-node': 'not-found',
  exists: 'exists',
  'other-version': 'conflict',
  'has-children': 'unsafe',
  denied: 'denied',
  invalid: 'bad-request',
  full: 'unavailable',
  other: 'unavailable',
};

const hints: Readonly<Partial<Record<TreeReason, string>>> = {
  'has-children': 'with all nodes below it: --recursive',
  denied:
    'to write or lock, a user of a node needs: usermod -aG holdfast-register USER; for an ACL: --auth-file FILE',
};

/** `HOST:PORT` or `[2001:db8::1]:PORT`; without a port that of ZooKeeper. */
export function parseServer(text: string): TreeServer {
  const [, six, plain, port] = /^(?:\[([^\]]+)\]|([^:\s]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = six ?? plain;
  const number = Number(port ?? coordinationSettings.port.default);
  const [least, most] = coordinationSettings.port.integer;
  if (host !== undefined && number >= least && number <= most) return { host, port: number };
  throw new UserError('bad-request', `'${text}' is not a server`, 'such as 192.0.2.1:2181');
}
