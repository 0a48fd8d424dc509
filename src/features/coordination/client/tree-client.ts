import { hasAccessName } from '../model/access.ts';
import { op } from '../tree/operations.ts';
import { byteStringOf, textOf, type WireReader, type WireWriter } from '../tree/wire.ts';
import type { TreeConnection } from './tree-connection.ts';

/** What the tree knows of a node, by the names of ZooKeeper. Times are ms since 1970. */
export interface TreeStat {
  readonly czxid: number;
  readonly mzxid: number;
  readonly ctime: number;
  readonly mtime: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  /** The session with which the node ends; 0: it stays. */
  readonly ephemeralOwner: number;
  readonly dataLength: number;
  readonly numChildren: number;
  readonly pzxid: number;
}

export interface TreeAcl {
  /** Sum of read 1, write 2, create 4, delete 8 and admin 16. */
  readonly rights: number;
  readonly scheme: string;
  readonly id: string;
}

/** All clients have all rights. */
export const openAcl: readonly TreeAcl[] = [{ rights: 31, scheme: 'world', id: 'anyone' }];

export const createFlags = { persistent: 0, ephemeral: 1, sequential: 2 } as const;

/** Mode of `addWatch`. */
const recursiveWatch = 1;

/** The operations that commands need. Data is undefined where a node has none. */
export class TreeClient {
  readonly connection: TreeConnection;

  constructor(connection: TreeConnection) {
    this.connection = connection;
  }

  /** Proves an identity of the scheme `digest`: `NAME:PASSWORD`. An `accessKey` has that form too, and is never sent. */
  async authenticate(user: string): Promise<void> {
    if (hasAccessName(user)) this.connection.prove(user);
    else await this.connection.authenticate(user);
  }

  /** The schemes of the identities that the session has. */
  schemes(): Promise<readonly string[]> {
    const read = (record: WireReader): readonly string[] =>
      Array.from({ length: record.int() }, () => {
        const scheme = textOf(record.text());
        record.skipData();
        return scheme;
      });
    return this.connection.ask(op.whoAmI, '', () => {}, read);
  }

  /** `watch`: one event follows when the data changes or the node is deleted. */
  data(path: string, watch = false): Promise<{ data: Buffer | undefined; stat: TreeStat }> {
    return this.connection.ask(op.getData, path, pathAndWatch(path, watch), (record) => {
      const data = record.data();
      const bytes = data === undefined ? undefined : Buffer.from(data, 'latin1');
      return { data: bytes, stat: readStat(record) };
    });
  }

  stat(path: string, watch = false): Promise<TreeStat> {
    return this.connection.ask(op.exists, path, pathAndWatch(path, watch), readStat);
  }

  /** Names of the children, sorted. `watch`: one event follows when a child is created or deleted. */
  children(path: string, watch = false): Promise<readonly string[]> {
    return this.connection.ask(op.getChildren, path, pathAndWatch(path, watch), (record) =>
      Array.from({ length: record.int() }, () => textOf(record.text())).toSorted(),
    );
  }

  /** An event follows for each change of a node and of all below it, until the session ends. The node may be missing. */
  async watchBelow(path: string): Promise<void> {
    const write = (out: WireWriter): void => {
      out.data(byteStringOf(path));
      out.int(recursiveWatch);
    };
    await this.connection.ask(op.addWatch, path, write, () => {});
  }

  acl(path: string): Promise<readonly TreeAcl[]> {
    const write = (out: WireWriter): void => out.data(byteStringOf(path));
    return this.connection.ask(op.getAcl, path, write, (record) =>
      Array.from({ length: record.int() }, () => ({
        rights: record.int(),
        scheme: textOf(record.text()),
        id: textOf(record.text()),
      })),
    );
  }

  /** Returns the path, which a sequential node gets a number for. */
  create(
    path: string,
    data: Buffer | undefined,
    flags: number = createFlags.persistent,
    acl: readonly TreeAcl[] = openAcl,
  ): Promise<string> {
    const write = (out: WireWriter): void => {
      out.data(byteStringOf(path));
      out.data(data?.toString('latin1'));
      writeAcl(out, acl);
      out.int(flags);
    };
    return this.connection.ask(op.create, path, write, (record) => textOf(record.text()));
  }

  /** `version`: refuses if the node has another one; -1: any. */
  set(path: string, data: Buffer | undefined, version = -1): Promise<TreeStat> {
    const write = (out: WireWriter): void => {
      out.data(byteStringOf(path));
      out.data(data?.toString('latin1'));
      out.int(version);
    };
    return this.connection.ask(op.setData, path, write, readStat);
  }

  setAcl(path: string, acl: readonly TreeAcl[]): Promise<TreeStat> {
    const write = (out: WireWriter): void => {
      out.data(byteStringOf(path));
      writeAcl(out, acl);
      out.int(-1);
    };
    return this.connection.ask(op.setAcl, path, write, readStat);
  }

  async delete(path: string, version = -1): Promise<void> {
    const write = (out: WireWriter): void => {
      out.data(byteStringOf(path));
      out.int(version);
    };
    await this.connection.ask(op.delete, path, write, () => {});
  }

  /** Later reads show all changes that were made before this. */
  async sync(path: string): Promise<void> {
    const write = (out: WireWriter): void => out.data(byteStringOf(path));
    await this.connection.ask(op.sync, path, write, () => {});
  }
}

function pathAndWatch(path: string, watch: boolean): (out: WireWriter) => void {
  return (out) => {
    out.data(byteStringOf(path));
    out.bool(watch);
  };
}

export function writeAcl(out: WireWriter, acl: readonly TreeAcl[]): void {
  out.int(acl.length);
  for (const { rights, scheme, id } of acl) {
    out.int(rights);
    out.data(byteStringOf(scheme));
    out.data(byteStringOf(id));
  }
}

/** Reads a `Stat` of an answer. */
export function readStat(record: WireReader): TreeStat {
  return {
    czxid: record.long(),
    mzxid: record.long(),
    ctime: record.long(),
    mtime: record.long(),
    version: record.int(),
    cversion: record.int(),
    aversion: record.int(),
    ephemeralOwner: record.long(),
    dataLength: record.int(),
    numChildren: record.int(),
    pzxid: record.long(),
  };
}
