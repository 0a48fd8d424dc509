import { promisify } from 'node:util';
import zookeeper, { type Client, type Event, type Stat } from 'node-zookeeper-client';

/** The client of the npm package, with promises. */
export class TestClient {
  readonly raw: Client;
  /** Its states since it was made, such as `connected`. */
  readonly states: string[] = [];

  constructor(ports: readonly number[], sessionTimeout = 10_000) {
    const hosts = ports.map((port) => `127.0.0.1:${port}`).join(',');
    this.raw = zookeeper.createClient(hosts, { sessionTimeout, spinDelay: 50, retries: 0 });
    for (const state of ['connected', 'disconnected', 'expired']) {
      this.raw.on(state, () => this.states.push(state));
    }
  }

  connect(): Promise<void> {
    return new Promise((resolve) => {
      this.raw.once('connected', () => resolve());
      this.raw.connect();
    });
  }

  create(
    path: string,
    data: string,
    mode: number = zookeeper.CreateMode.PERSISTENT,
  ): Promise<string> {
    return promisify<string>((done) =>
      this.raw.create(path, Buffer.from(data), mode, (error, created) => done(error, created)),
    )();
  }

  set(path: string, data: string): Promise<Stat> {
    return promisify<Stat>((done) =>
      this.raw.setData(path, Buffer.from(data), (error, stat) => done(error, stat)),
    )();
  }

  get(path: string, onEvent: (event: Event) => void = () => {}): Promise<string> {
    return promisify<string>((done) =>
      this.raw.getData(path, onEvent, (error, data) => done(error, data?.toString() ?? '')),
    )();
  }

  children(path: string): Promise<readonly string[]> {
    return promisify<readonly string[]>((done) =>
      this.raw.getChildren(path, (error, names) => done(error, names)),
    )();
  }

  close(): void {
    this.raw.close();
  }
}
