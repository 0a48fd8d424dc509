import { type ChildProcess, spawn } from 'node:child_process';
import { LeakWatch } from './leak-watch.ts';

export interface IpAnswer {
  /** The objects that the `show` commands have printed, in order. */
  readonly shown: readonly unknown[];
  /** The kernel's words for each command that failed, by its position. */
  readonly errors: ReadonlyMap<number, string>;
  /** `ip` ended before it had answered: it is unknown what the commands did. */
  readonly isCutOff: boolean;
}

interface Request {
  readonly firstLine: number;
  readonly markerLine: number;
  /** Positions of the commands that print a list if they succeed. */
  readonly questions: readonly number[];
  readonly errors: Map<number, string>;
  readonly done: (answer: IpAnswer) => void;
  isCarriedOut: boolean;
}

/**
 * Marks the end of a request: `ip` knows no such object, and says so with the number of the line. A
 * command that works would not do, because `ip -batch` remembers options from one command to the next
 * (`link show` changes what `addr show` shows).
 */
const markerCommand = 'holdfast';

const controlCharacters = /\p{Cc}/gu;

/**
 * One long-lived `ip -batch` process: a change of addresses or neighbours costs one write and no
 * fork. Answers do not depend on the order in which output and errors arrive: errors name the line of
 * the batch (`Command failed -:LINE`), and each `show` that succeeds prints one line of JSON. iproute2
 * flushes each of these lines. Should a version keep them until it ends, it is ended after each question.
 *
 * iproute2 6.1 loses 4 kB with each change, which is 1.4 GB a day for one floating address. A process that grows is replaced.
 */
export class IpBatch {
  readonly #command: readonly string[];
  #session: IpSession | undefined;
  /** The successor of a process that has grown. It gets no commands before that one has ended. */
  #spare: IpSession | undefined;
  /** The commands for the next process: commands keep their order, so the one before has to end first. */
  #waiting: ((session: IpSession) => void)[] = [];
  #isClosed = false;

  /** @param command what runs `ip`, for tests in a network namespace */
  constructor(command: readonly string[] = ['ip']) {
    this.#command = command;
  }

  /** Starts the process before it is needed, which saves the first command some milliseconds. */
  start(): void {
    if (!this.#isClosed) this.#use(() => {});
  }

  /**
   * Runs commands of ip(8), in order, going on after a failure. `done` is called once, never before
   * this returns. After `close` nothing is run, and the answer is cut off.
   */
  run(commands: readonly string[], done: (answer: IpAnswer) => void): void {
    if (this.#isClosed) setImmediate(() => done(cutOff('ip is no longer in use here')));
    else this.#use((session) => session.run(commands, done));
  }

  /** Runs commands whose answers are not needed. */
  post(commands: readonly string[]): void {
    if (commands.length > 0 && !this.#isClosed) this.#use((session) => session.write(commands));
  }

  /**
   * Ends the process after it has answered; the next command starts another. That one knows the
   * devices of that time: `ip` remembers their numbers, which change when a device is made again.
   */
  restart(): void {
    this.#session?.end();
  }

  /**
   * Earlier commands are still carried out; then `ip` ends, and no other one starts: it would keep this process alive,
   * which may have to end for the next one.
   */
  close(): void {
    this.#isClosed = true;
    this.#session?.end();
    this.#spare?.end();
  }

  #use(work: (session: IpSession) => void): void {
    if (this.#session?.isEnding === true) {
      this.#waiting.push(work);
      return;
    }
    this.#session ??= this.#begin();
    work(this.#session);
    if (this.#session.hasGrown() && this.#spare === undefined && !this.#isClosed) this.#replace();
  }

  #begin(): IpSession {
    const session: IpSession = new IpSession(this.#command, () => this.#ended(session));
    return session;
  }

  /** The former process works until the next one has answered, so that no renewal waits for a start. */
  #replace(): void {
    const spare = this.#begin();
    this.#spare = spare;
    spare.run([], ({ isCutOff }) => {
      if (!isCutOff && this.#spare === spare) this.restart();
    });
  }

  #ended(session: IpSession): void {
    const spare = this.#spare;
    this.#spare = undefined;
    if (session === spare) return;
    this.#session = spare;
    for (const work of this.#waiting.splice(0)) this.#use(work);
    if (this.#isClosed) this.close();
  }
}

class IpSession {
  readonly #child: ChildProcess | undefined;
  readonly #onEnd: () => void;
  readonly #requests: Request[] = [];
  /** Lists that were printed and not yet handed out. */
  #lists: (readonly unknown[])[] = [];
  readonly #leaks = new LeakWatch();
  #line = 0;
  #words = '';
  isEnding = false;
  #hasEnded = false;

  constructor(command: readonly string[], onEnd: () => void) {
    this.#onEnd = onEnd;
    const [file = 'ip', ...others] = command;
    try {
      this.#child = spawn(file, [...others, '-json', '-force', '-batch', '-']);
    } catch (error) {
      this.#words = String(error); // Node throws what is rare (ENOMEM), and reports the rest by an event.
      this.isEnding = true;
      setImmediate(() => this.#end());
      return;
    }
    this.#child.stdin?.on('error', () => {}); // It ended: 'close' follows.
    readLines(this.#child.stdout, (line) => this.#readList(line));
    readLines(this.#child.stderr, (line) => this.#readError(line));
    this.#child.once('error', ({ message }) => {
      this.#words = message;
      this.#end();
    });
    this.#child.once('exit', () => {
      this.isEnding = true;
    });
    this.#child.once('close', () => this.#end());
  }

  run(commands: readonly string[], done: (answer: IpAnswer) => void): void {
    const firstLine = this.#line + 1;
    this.#requests.push({
      firstLine,
      markerLine: firstLine + commands.length,
      questions: commands.flatMap((command, at) => (/^\S+ show\b/.test(command) ? [at] : [])),
      errors: new Map(),
      done,
      isCarriedOut: false,
    });
    this.write([...commands, markerCommand]);
  }

  write(commands: readonly string[]): void {
    this.#line += commands.length;
    this.#child?.stdin?.write(`${commands.join('\n')}\n`);
  }

  /** To be called after each use. */
  hasGrown(): boolean {
    return this.#leaks.hasGrown(this.#child?.pid);
  }

  end(): void {
    this.isEnding = true;
    this.#child?.stdin?.end();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.isEnding = true;
    this.#answer();
    const words = this.#words === '' ? 'ip ended' : this.#words;
    for (const { done } of this.#requests.splice(0)) {
      done(cutOff(words));
    }
    this.#onEnd();
  }

  #readList(line: string): void {
    if (!line.startsWith('[')) return;
    try {
      // The alias of a device may hold characters that `ip` does not escape.
      this.#lists.push(JSON.parse(line.replaceAll(controlCharacters, ' ')) as unknown[]);
      this.#answer();
    } catch {
      this.#words = 'ip printed no valid JSON';
      this.#child?.kill();
    }
  }

  #readError(line: string): void {
    const failed = /^Command failed -:(\d+)/.exec(line)?.[1];
    if (failed === undefined) {
      this.#words = line;
      return;
    }
    const words = this.#words;
    this.#words = '';
    const at = Number(failed);
    const request = this.#requests.find(({ markerLine }) => at <= markerLine);
    if (request === undefined || at < request.firstLine) return; // Its answer is not needed.
    if (at < request.markerLine) {
      request.errors.set(at - request.firstLine, words === '' ? 'failed' : words);
      return;
    }
    request.isCarriedOut = true;
    this.#answer();
    // Everything that was printed before this error can be read by now: the rest is kept until the end.
    if (this.#requests.includes(request)) {
      setImmediate(() =>
        setImmediate(() => {
          if (this.#requests.includes(request)) this.end();
        }),
      );
    }
  }

  /** Each request whose commands were carried out, as soon as all that they print is there. */
  #answer(): void {
    for (;;) {
      const [request] = this.#requests;
      if (request?.isCarriedOut !== true) return;
      const { questions, errors, done } = request;
      const count = questions.filter((at) => !errors.has(at)).length;
      if (this.#lists.length < count) return;
      this.#requests.shift();
      done({ shown: this.#lists.splice(0, count).flat(), errors, isCutOff: false });
    }
  }
}

function cutOff(words: string): IpAnswer {
  return { shown: [], errors: new Map([[0, words]]), isCutOff: true };
}

function readLines(stream: NodeJS.ReadableStream | null, onLine: (line: string) => void): void {
  let partial = '';
  stream?.setEncoding('utf8').on('data', (text: string) => {
    const lines = (partial + text).split('\n');
    partial = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
}
