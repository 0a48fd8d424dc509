import { connect } from 'node:net';

/** A BIRD that is silent for this time has missed its BFD packets or keepalives too. */
const ANSWER_MS = 3000;

/** One answer of BIRD. A code below 8000 is a success. */
export interface BirdAnswer {
  readonly code: number;
  /** Without the codes in front. */
  readonly lines: readonly string[];
}

/** Sends commands to the control socket, one after the other, as birdc(8) does. Undefined: BIRD does not answer. */
export function askBird(
  socket: string,
  commands: readonly string[],
): Promise<readonly BirdAnswer[] | undefined> {
  return new Promise((resolve) => {
    const connection = connect(socket).setEncoding('utf8');
    // The first one is the greeting.
    const answers: BirdAnswer[] = [];
    let lines: string[] = [];
    let partial = '';
    connection.setTimeout(ANSWER_MS, () => connection.destroy());
    connection.on('error', () => {}).on('close', () => resolve(undefined));
    connection.on('data', (text: string) => {
      const whole = (partial + text).split('\n');
      partial = whole.pop() ?? '';
      for (const line of whole) {
        lines.push(line.replace(/^(?:\d{4}[- ]| )/, ''));
        if (!/^\d{4} /.test(line)) continue;
        answers.push({ code: Number(line.slice(0, 4)), lines });
        lines = [];
        const next = commands[answers.length - 1];
        if (next !== undefined) connection.write(`${next}\n`);
        else {
          resolve(answers.slice(1));
          connection.destroy();
        }
      }
    });
  });
}

/** The state of a session in the answer to `show protocols`; undefined: BIRD does not have it. */
export function sessionIn(
  lines: readonly string[],
  protocol: string,
): { readonly state: string; readonly error: string | undefined } | undefined {
  const line = lines.find((it) => it.startsWith(`${protocol} `));
  if (line === undefined) return undefined;
  const states = /\s(Idle|Connect|Active|OpenSent|OpenConfirm|Established|Close)\b\s*(.*?)\s*$/;
  const [, state = 'Idle', error] = states.exec(line) ?? [];
  return { state, error: error || undefined };
}

/** The neighbours whose session is up, in the answer to `show bfd sessions`. */
export function bfdNeighboursIn(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => /^(\S+)\s+\S+\s+Up\s/.exec(line)?.[1] ?? []);
}
