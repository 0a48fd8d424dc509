import { expect, it, onTestFinished } from 'vitest';
import { AgentProcess } from '../../src/heart/agent-process.ts';
import { eventually } from '../eventually.ts';

/** Starts a silent program in place of the agent, and counts the reports of its progress. */
function silent(program: string): { loadings: number } {
  const seen = { loadings: 0 };
  const nothing = (): void => {};
  const agent = new AgentProcess(
    ['perl', '-e', program],
    {},
    {
      onStart: nothing,
      onWaited: nothing,
      onLoading: () => {
        seen.loadings += 1;
      },
      onUp: nothing,
      onMessage: nothing,
      onDown: nothing,
    },
  );
  agent.start();
  onTestFinished(() => agent.kill());
  return seen;
}

it('an agent that fills its memory is loading; one that waits or runs in a circle is not', async () => {
  const hung = [silent('sleep 100'), silent('1 while 1')];
  const slow = silent('while (1) { push @all, "x" x 300_000; select undef, undef, undef, 0.1 }');
  await eventually(() => expect(slow.loadings).toBeGreaterThanOrEqual(3));
  // On a busy machine the start of Perl may count once.
  for (const { loadings } of hung) expect(loadings).toBeLessThanOrEqual(1);
});
