import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { featureStatuses } from '../api/feature-status.ts';
import { ControlClient } from '../client/control-client.ts';
import { socketPath } from '../client/socket-file.ts';
import { nativeAgents } from '../model/kinds/kinds.ts';
import type { Candidates, CompletionTable } from './completion-table.ts';
import { type Candidate, completions, fileCompletion } from './completions.ts';
import { invoker } from './invoker.ts';
import { nodeNames, resourceNames } from './known-names.ts';

/** Long enough for the agent of a busy host, and short enough that one that hangs does not block the shell. */
const answerTimeoutMs = 1000;
/** Beside the bundled command: the table, ready. */
const completionFile = 'completion.json';
const agentsDirectory = '/usr/lib/ocf/resource.d';

/**
 * `holdfast complete WORD…`: the completions of the last word, which may be empty. One candidate a line, with its
 * meaning after a tab; the line `:files` means file names. Called by the completion scripts of the shells. It never
 * prints errors.
 */
export async function complete(words: readonly string[]): Promise<void> {
  const table = await loadTable();
  const found = await completions(table, words, candidates);
  const lines = found.map(({ word, meaning }) =>
    meaning === undefined || word === fileCompletion ? word : `${word}\t${meaning}`,
  );
  if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
}

async function loadTable(): Promise<CompletionTable> {
  const ready = join(import.meta.dirname, completionFile);
  if (existsSync(ready)) return JSON.parse(readFileSync(ready, 'utf8')) as CompletionTable;
  const { completionTable } = await import('./completion-table.ts');
  return completionTable();
}

async function candidates(kind: Candidates): Promise<readonly Candidate[]> {
  if (kind === 'files') return [{ word: fileCompletion }];
  if (kind === 'agents') return agents().map((word) => ({ word }));
  const names: Candidate[] = [];
  try {
    const client = new ControlClient({
      socket: socketPath(process.env),
      by: invoker(),
      timeoutMs: answerTimeoutMs,
    });
    const own = featureStatuses.find((it) => `${it.names?.argument}s` === kind)?.names;
    if (own !== undefined) {
      const words =
        'inConfig' in own
          ? own.inConfig((await client.config()).config)
          : own.inStatus(await client.status());
      return words.map((word) => ({ word }));
    }
    const status = await client.status();
    if (kind !== 'resources')
      names.push(...nodeNames(status).map((word) => ({ word, meaning: 'node' })));
    if (kind !== 'nodes')
      names.push(...resourceNames(status.resources).map((word) => ({ word, meaning: 'resource' })));
  } catch {} // Without an agent there are no names.
  return names;
}

/** The resource agents that are installed here. */
function agents(): readonly string[] {
  const own = [...nativeAgents, 'systemd:'];
  try {
    const scripts = readdirSync(agentsDirectory).flatMap((provider) =>
      readdirSync(join(agentsDirectory, provider))
        .filter((type) => /^\w[\w-]*$/.test(type))
        .map((type) => `ocf:${provider}:${type}`),
    );
    return [...own, ...scripts];
  } catch {
    return own;
  }
}
