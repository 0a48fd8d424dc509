import { createInterface } from 'node:readline/promises';
import { type DataChoice, dataAdvice } from '../../model/local-data/data-advice.ts';
import type { DataConfig, DataFacts } from '../../model/local-data/data-facts.ts';
import { type DataNotice, dataNotices } from '../../model/local-data/data-notices.ts';
import { safeText } from '../../screen/safe-text.ts';

/**
 * Asks at the terminal about each service that has no failover because of its data, and hands each decision to `carryOut`. Without
 * an answer the service stays on its node, so nothing depends on the question.
 */
export async function askAboutData(
  config: DataConfig,
  facts: DataFacts,
  carryOut: (choice: DataChoice) => Promise<unknown>,
): Promise<void> {
  const open = dataNotices(config, facts).filter(({ remedies }) => remedies.length > 1);
  for (const notice of open) {
    const choice = await choose(notice);
    if (choice === undefined) continue;
    await carryOut(choice);
    const line = `${choice.resource} has "${choice.setting}" now: write that into your file too`;
    process.stderr.write(`${safeText(line)}\n`);
  }
}

async function choose(notice: DataNotice): Promise<DataChoice | undefined> {
  const choices = dataAdvice(notice);
  const menu = choices.map(({ text, setting }, at) => `  ${at + 1}  ${text} (${setting})`);
  process.stderr.write(`${[notice.text, ...menu].map((it) => safeText(it)).join('\n')}\n`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question('Type a number, or press Enter to decide later: ');
    return /^\s*\d\s*$/.test(answer) ? choices[Number(answer) - 1] : undefined;
  } finally {
    lines.close();
  }
}
