import { type ChildProcess, spawn } from 'node:child_process';
import { journal } from '../runtime/journal.ts';
import { inRealTime } from './real-time.ts';

const beat = 'WATCHDOG=1';
/** Their numbers on Linux for amd64 and arm64. The module of Perl that names them would take 2 MB. */
const [AF_UNIX, SOCK_DGRAM] = [1, 2];

/**
 * Each line is the arguments of one message for systemd-notify(1). It waits until systemd has read the message, which takes
 * seconds on a busy host, so Perl sends the beats itself; at the end one more message shows that all were read.
 */
const script = `
[ -x /usr/bin/perl ] && exec /usr/bin/perl -e '
  socket(my $socket, ${AF_UNIX}, ${SOCK_DGRAM}, 0) or die "socket: $!";
  (my $path = $ENV{NOTIFY_SOCKET}) =~ s/^@/\\0/;
  my $beats = 0;
  while (my $words = <STDIN>) {
    chomp $words;
    if ($words eq "${beat}") { $beats += 1 if send($socket, $words, 0, pack("S", ${AF_UNIX}) . $path) }
    else { system("systemd-notify", $words) }
  }
  exec("systemd-notify", "STATUS=") if $beats;
'
while read -r words; do systemd-notify "$words"; done
`;
/** The signs of life within the time that systemd allows. */
const beatsPerTimeout = 5;
const againMs = 500;

/**
 * What systemd wants to hear of the unit's main process: sd_notify(3), and the beats of its watchdog. Node has no unix
 * datagram sockets, and a fork of the heart would make its heartbeats wait; so a small process beside it speaks for it, with
 * the heart's priority: systemd kills a heart whose beats come late. It ends with the pipe. Without systemd this does nothing.
 */
export class ServiceManager {
  readonly #environment: NodeJS.ProcessEnv;
  readonly #watchdogMs: number;
  #shell: ChildProcess | undefined;
  #beats: NodeJS.Timeout | undefined;
  #isReady = false;
  #isOver = false;

  /** Takes the variables out of `environment`: what the agent starts must not speak for the unit. */
  constructor(environment: NodeJS.ProcessEnv) {
    this.#environment = { ...environment };
    this.#watchdogMs = Number(environment.WATCHDOG_USEC ?? 0) / 1000;
    for (const name of ['NOTIFY_SOCKET', 'WATCHDOG_USEC', 'WATCHDOG_PID']) delete environment[name];
    if (this.#environment.NOTIFY_SOCKET !== undefined) this.#startShell();
  }

  /** The node works, as far as it can by itself. Counts once. */
  ready(): void {
    if (this.#isReady) return;
    this.#isReady = true;
    this.#say('--ready');
    if (this.#watchdogMs <= 0) return;
    this.#beats = setInterval(() => this.#say(beat), this.#watchdogMs / beatsPerTimeout);
    this.#beats.unref();
  }

  /**
   * The unit is about to stop. This process lasts until systemd has read all that was said: a beat that came after the end
   * of the unit would have systemd 252 wait for the next one, and then start the unit again.
   */
  end(): void {
    this.#isOver = true;
    clearInterval(this.#beats);
    this.#shell?.ref();
    this.#shell?.stdin?.end();
  }

  #say(words: string): void {
    this.#shell?.stdin?.write(`${words}\n`);
  }

  #startShell(): void {
    const [program = '/bin/sh', ...args] = inRealTime(['/bin/sh', '-c', script]);
    const shell = spawn(program, args, {
      env: this.#environment,
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    shell.stdin.on('error', () => {}); // The process reports its end.
    shell.unref();
    const over = (reason: string): void => {
      if (this.#isOver || this.#shell !== shell) return;
      this.#shell = undefined;
      journal(
        'warning',
        `heart: the helper process for systemd notifications has ended (${reason})`,
      );
      setTimeout(() => this.#startShell(), againMs).unref();
    };
    shell.on('error', (error) => over(error.message));
    shell.on('exit', (code, signal) => over(signal ?? `exit code ${code}`));
    this.#shell = shell;
  }
}
