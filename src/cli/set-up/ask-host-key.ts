import type { NewHostKey } from '../../provision/ssh/ssh-error.ts';
import { safeText } from '../../screen/safe-text.ts';

/** Asks at the terminal whether to trust a host key, as ssh(1) does: one question after the other, and once for each key. */
export function hostKeyAsker(): (key: NewHostKey) => Promise<boolean> {
  const answers = new Map<string, Promise<boolean>>();
  let last: Promise<unknown> = Promise.resolve();
  return ({ name, type, fingerprint }) => {
    const text = safeText(`the host key of ${name} is not known: ${type} ${fingerprint}`);
    const answer = answers.get(text) ?? last.then(() => ask(text));
    answers.set(text, answer);
    last = answer;
    return answer;
  };
}

async function ask(text: string): Promise<boolean> {
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await lines.question(`${text}\nType 'yes' to trust and store it: `)).trim() === 'yes';
  } finally {
    lines.close();
  }
}
