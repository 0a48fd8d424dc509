import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { resourceNames } from '../../src/cli/known-names.ts';
import { setResourceSwitch } from '../../src/model/config-file/edits/edit-config.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { featureModels } from '../../src/model/feature-model.ts';
import { resourceId } from '../../src/model/ids.ts';
import { withSwitch } from '../../src/model/resources/resource-switch.ts';

const examples = join(import.meta.dirname, '../../examples');
const configOf = (text: string) => {
  const read = readConfig(text);
  return read.kind === 'valid' ? read.config : undefined;
};
const texts = globSync('**/*.yaml', { cwd: examples })
  .map((name) => [name, readFileSync(join(examples, name), 'utf8')] as const)
  .filter(([, text]) => /overlap|farms:/.test(text) && configOf(text) !== undefined);

it.each(texts)(
  'a stop and a start change the configuration as they change the text of %s',
  (_name, first) => {
    let text = first;
    let config = configOf(first) ?? expect.fail('invalid');
    const names = resourceNames(config.resources).filter(
      (name) => !featureModels.some((feature) => feature.ownerOf?.(config, name)),
    );
    for (const stopped of [true, false]) {
      for (const name of stopped ? names : names.toReversed()) {
        text = setResourceSwitch(text, name, 'stopped', stopped);
        config = withSwitch(config, { resource: resourceId(name), stopped, by: '' });
        expect(config, `${name} ${stopped}`).toEqual(configOf(text));
      }
    }
  },
);

it('a second start changes nothing, also if a variant keeps the resource stopped', () => {
  const config =
    configOf('cluster: shop\nresources: { web: { agent: "systemd:nginx" } }') ??
    expect.fail('invalid');
  const variants = [
    { when: { kind: 'all', of: [] }, meta: { targetRole: 'stopped' }, parameters: {} },
  ] as never;
  const resources = config.resources.map((resource) => ({ ...resource, variants }));
  const start = { resource: resourceId('web'), stopped: false, by: '' };
  const once = withSwitch({ ...config, resources }, start);
  expect(withSwitch(once, start)).toBe(once);
});
