import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

/*
 * How a setting is added: the sources are copied, and one declaration is written into the copy. Everything else that
 * holdfast does with a setting of a resource follows from it.
 */
const declaration = `
  cable: {
    choice: ['copper', 'fibre'],
    default: 'copper',
    means: 'the cable that it needs',
  },`;

const root = join(import.meta.dirname, '../../..');
let copy: string;

beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'holdfast-settings-'));
  for (const folder of ['base', 'model', 'features']) {
    cpSync(join(root, 'src', folder), join(copy, 'src', folder), { recursive: true });
  }
  cpSync(join(root, 'package.json'), join(copy, 'package.json'));
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const file = join(copy, 'src/model/settings/resources.ts');
  const before = readFileSync(file, 'utf8');
  const after = before.replace('resourceSettings = {', (start) => `${start}${declaration}`);
  expect(after).not.toBe(before);
  writeFileSync(file, after);
});
afterAll(() => rmSync(copy, { recursive: true }));

/** What a program that uses the copied sources prints. */
function run(program: string): unknown {
  const file = join(copy, 'program.ts');
  writeFileSync(file, program);
  return JSON.parse(execFileSync(process.execPath, [file], { encoding: 'utf8' }));
}

test('one declaration is enough for a new setting of resources', () => {
  const answer = run(`
    import { changeSettings, readSetting } from './src/model/config-file/edits/edit-parts.ts';
    import { configJsonSchema } from './src/model/config-file/json-schema.ts';
    import { readConfig } from './src/model/config-file/read-config.ts';
    import { resourceKeys } from './src/model/config-file/resource-schema.ts';
    import { writeConfig } from './src/model/config-file/write-config.ts';
    import { settingsOf } from './src/model/resources/resource-settings.ts';

    const text = 'cluster: demo\\nresources:\\n  a: { agent: "systemd:a" }\\n  b: { agent: "systemd:b" }\\n';
    const set = (word) => changeSettings(text, ['resources', 'a'], [readSetting('cable', word)]);
    const { config } = readConfig(set('fibre'));
    console.log(JSON.stringify({
      isSettable: resourceKeys.includes('cable'),
      values: ['a', 'b'].map((id) => settingsOf(config, id).cable),
      written: writeConfig(config),
      problems: readConfig(set('fiber')).problems.map(({ path, message, hint }) => [path, message, hint]),
      schema: configJsonSchema().properties.groups.additionalProperties.properties.cable,
    }));
  `);
  expect(answer).toEqual({
    isSettable: true,
    values: ['fibre', 'copper'],
    written:
      'cluster: demo\nresources:\n  a: { agent: systemd:a, cable: fibre }\n  b: { agent: systemd:b }\n',
    problems: [
      ['resources.a.cable', "must be one of copper, fibre, not 'fiber'", "did you mean 'fibre'?"],
    ],
    schema: {
      description: 'the cable that it needs',
      type: 'string',
      enum: ['copper', 'fibre'],
    },
  });
});
