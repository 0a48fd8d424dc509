import { expect, test } from 'vitest';
import { joinFrom } from '../../../src/features/witness/provision.ts';
import { calm, member } from '../../cli/support/status-fixture.ts';

interface Answer {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A machine that is reached from its own address on each network, and a cluster that gives tokens. */
class Sides {
  readonly scripts: string[] = [];
  readonly removed: string[] = [];
  answer: Answer = { exitCode: 0, stdout: '{"clusters":[{"links":[]}]}', stderr: '' };

  async sh(script: string): Promise<Answer> {
    this.scripts.push(script);
    return this.answer;
  }

  async shOrThrow(_what: string, script: string): Promise<string> {
    this.scripts.push(script);
    return /route get '?10\.0\.(\d)/.test(script) ? `dev eth0 src 192.0.2.${RegExp.$1}9 uid 0` : '';
  }

  async token(): Promise<string> {
    return 'hf1.secret';
  }

  async removeNode(node: string): Promise<void> {
    this.removed.push(node);
  }
}

test('a witness joins from its addresses towards the nodes, on each of their paths', async () => {
  const sides = new Sides();
  expect(await joinFrom(sides, 'witness', sides, calm())).toMatchObject({ changed: true });
  expect(sides.scripts[0]).toContain('systemctl enable --now holdfast-witness');
  const join = sides.scripts.at(-1);
  expect(join).toMatch(/hf1\.secret.* \| holdfast witness join - --node/);
  expect(join).toMatch(/net0=192\.0\.2\.09.*net1=192\.0\.2\.19/);
});

test('a member is not added again, and what a former attempt left is removed first', async () => {
  const sides = new Sides();
  expect(await joinFrom(sides, 'alpha', sides, calm())).toMatchObject({ changed: false });
  expect(sides.scripts).toEqual([]);
  const { facts } = calm();
  const members = [...facts.members, member('witness', { presence: 'absent' })];
  await joinFrom(sides, 'witness', sides, { facts: { ...facts, members } });
  expect(sides.removed).toEqual(['witness']);
});

test('a refusal of the witness is reported with its reason and its remedy', async () => {
  const sides = new Sides();
  const stdout = '{"error":{"message":"port 7400 is closed","hint":"open it"}}';
  sides.answer = { exitCode: 69, stdout, stderr: '' };
  await expect(joinFrom(sides, 'witness', sides, calm())).rejects.toThrow(
    'port 7400 is closed (open it)',
  );
});
