import { readFileText, readSettings } from '../../../../src/features/farms/core/haproxy-file.ts';

interface Server {
  isOut: boolean;
  isChecked: boolean;
  share: number;
  clients: number;
  works: boolean;
}

/** What HAProxy 2.6 does with the commands of the controller, and what it answers. */
export class SimulatedHaproxy {
  /** The file that a start or reload reads. */
  file: string;
  /** Undefined: it does not run. */
  #sections: Map<string, Map<string, Server>> | undefined;
  #version = '';
  /** Servers whose back ends are dead. */
  readonly dead: Set<string> = new Set<string>();
  /** Connections that a command has ended. */
  cut = 0;
  reloads = 0;

  constructor(file: string) {
    this.file = file;
    this.start();
  }

  start(): void {
    const { settings, servers } = readFileText(this.file);
    const { version, sections } = readSettings(settings);
    this.#version = version;
    this.#sections = new Map(
      sections.map(({ name, options }) => [
        name,
        new Map(
          servers.map((server) => [
            server.name,
            {
              isOut: false,
              isChecked: options.includes('check'),
              share: server.share,
              clients: 0,
              works: true,
            },
          ]),
        ),
      ]),
    );
  }

  kill(): void {
    this.#sections = undefined;
  }

  reload(): void {
    if (this.#sections === undefined) return;
    this.reloads += 1;
    this.start();
  }

  get runs(): boolean {
    return this.#sections !== undefined;
  }

  servers(section: string): readonly string[] {
    return [...(this.#sections?.get(section) ?? [])]
      .filter(([, { isOut }]) => !isOut)
      .map(([name, { share }]) => `${name} ${share}`)
      .toSorted();
  }

  /** Gives a server clients, or takes them. */
  connect(section: string, name: string, clients: number): void {
    const server = this.#sections?.get(section)?.get(name);
    if (server !== undefined) server.clients = clients;
  }

  /** The answer to `show proc`. Its connections end with a reload, so it has no old workers. */
  processes(): string | undefined {
    return this.runs ? '# workers\n7     worker     0     0d00h00m01s     2.6.12\n' : undefined;
  }

  /** Undefined: it does not run. */
  answer(commands: readonly string[]): string | undefined {
    if (this.#sections === undefined) return undefined;
    return commands.map((command) => `${this.#perform(command)}\n`).join('\n');
  }

  #perform(command: string): string {
    if (command === 'show info') {
      return `Name: HAProxy\nVersion: 2.6.12-1+deb12u3\nPid: 7\ndescription: ${this.#version}\n`;
    }
    if (command === 'show servers state') return this.#states();
    if (command.startsWith('show stat')) return this.#stats();
    if (command.startsWith('enable dynamic-cookie backend ')) return '';
    const [, verb = '', section = '', name = '', rest = ''] =
      /^(.+?) ([\w-]+)\/(\S+) ?(.*)$/.exec(command) ?? [];
    const servers = this.#sections?.get(section);
    if (servers === undefined) return `No such backend: ${command}`;
    const server = servers.get(name);
    if (verb === 'add server') {
      if (server !== undefined) return 'Already exists a server with the same name in backend.';
      const share = Number(/ weight (\d+)/.exec(rest)?.[1] ?? 1);
      servers.set(name, { isOut: true, isChecked: false, share, clients: 0, works: true });
      return 'New server registered.';
    }
    if (server === undefined) return 'No such server.';
    switch (`${verb} ${rest}`.trim()) {
      case 'enable health':
        server.isChecked = true;
        return '';
      case 'set server state ready':
        server.isOut = false;
        return '';
      case 'set server state maint':
        server.isOut = true;
        return '';
      case 'shutdown sessions server':
        this.cut += server.clients;
        server.clients = 0;
        return '';
      case 'del server':
        if (!server.isOut) return 'Only servers in maintenance mode can be deleted.';
        if (server.clients > 0) return 'Server still has connections attached to it.';
        servers.delete(name);
        return 'Server deleted.';
    }
    const share = /^set server weight (\d+)$/.exec(`${verb} ${rest}`)?.[1];
    if (share === undefined) throw new Error(`HAProxy does not know: ${command}`);
    server.share = Number(share);
    return '';
  }

  #rows(): readonly (readonly [section: string, name: string, server: Server])[] {
    return [...(this.#sections ?? [])].flatMap(([section, servers]) =>
      [...servers].map(([name, server]) => [section, name, server] as const),
    );
  }

  #isUp(name: string, { isChecked }: Server): boolean {
    return !isChecked || !this.dead.has(name);
  }

  #states(): string {
    const head =
      '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight';
    const rows = this.#rows().map(
      ([section, name, server]) =>
        `3 ${section} 1 ${name} - ${server.isOut || !this.#isUp(name, server) ? 0 : 2} ${server.isOut ? 1 : 0} ${server.share}`,
    );
    return [head, ...rows, ''].join('\n');
  }

  #stats(): string {
    const sections = [...(this.#sections?.keys() ?? [])].map((name) => `${name},BACKEND,0,,,`);
    const rows = this.#rows().map(([section, name, server]) => {
      const reason = this.#isUp(name, server) ? '' : '"Layer4 connection problem, ""refused"""';
      return `${section},${name},${server.clients},${reason},,`;
    });
    return ['# pxname,svname,scur,check_desc,last_chk,', ...rows, ...sections, ''].join('\n');
  }
}
