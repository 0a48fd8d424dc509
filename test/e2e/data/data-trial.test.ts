import { expect, onTestFinished, test } from 'vitest';
import { Lab } from '../../lab/lab.ts';
import { TestCluster } from '../cluster.ts';
import { DataTrial } from './data-trial.ts';

test('a trial finds the lost entries and the split brain of a service without protection', async () => {
  const lab = await Lab.up({ name: `trial-${process.pid % 100_000}`, hosts: 2, owned: true });
  onTestFinished(() => lab.down());
  const first = lab.host('alpha');
  const second = lab.host('beta');
  let serving = first;
  const stored: string[] = [];
  const write = async (entry: string): Promise<string> => {
    stored.push(entry);
    return serving.name;
  };
  const trial = new DataTrial(TestCluster.on(lab), {
    // The second client talks to a host that confirms everything and stores nothing.
    clients: [{ write }, { write: async () => first.name }],
    serving: async () => serving,
    rejoin: async () => {},
    read: async () => stored,
  });
  onTestFinished(() => trial.stop());

  const fault = async (): Promise<void> => {
    serving = second;
  };
  const { late } = await trial.takeover(fault, async () => {});
  expect(late).not.toEqual([]);
  const lost = await trial.lost();
  expect(lost).toContain('1-1');
  expect(lost).not.toContain('0-1');
});
