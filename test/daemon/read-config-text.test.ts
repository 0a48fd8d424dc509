import { expect, test } from 'vitest';
import { readConfigText } from '../../src/daemon/read-config-text.ts';
import { readSource } from '../../src/model/config-file/read-for-cluster.ts';

const present = { level: 99, size: 3 };

/** A configuration with so many tasks. */
function tasks(count: number, more = ''): string {
  const lines = Array.from(
    { length: count },
    (_, i) => `  t${i}: { run: "true", schedule: "@daily" }\n`,
  );
  return `cluster: shop\ntasks:\n${lines.join('')}${more}`;
}

test.each([
  { what: 'short', text: tasks(1) },
  { what: 'long', text: tasks(3000) },
  { what: 'long and wrong', text: tasks(3000, '  late: { run: "true", schedule: "never" }\n') },
])('a $what text has the same result as without a thread', async ({ text }) => {
  expect(await readConfigText(text, present)).toEqual(readSource(text, present));
});

test('the process continues to work while a long text is read', async () => {
  let turns = 0;
  const timer = setInterval(() => {
    turns += 1;
  }, 5);
  await readConfigText(tasks(3000), present);
  clearInterval(timer);
  expect(turns).toBeGreaterThan(5);
});
