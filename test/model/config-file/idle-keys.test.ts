/** Crosses each key of a resource with each kind. A new key or kind fails here until it has its row. */

import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { handedAddresses } from '../../../src/features/handover/model/handed-addresses.ts';
import { wantedVolumes } from '../../../src/features/volumes/model/wanted.ts';
import { hazardLines } from '../../../src/model/config-file/checks/config-hazards.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { metaShape, primitiveShape } from '../../../src/model/config-file/resource-schema.ts';
import { healthChecks } from '../../../src/model/health/health-checks.ts';
import { resourceKinds } from '../../../src/model/kinds/kinds.ts';
import { dataUsers, newCluster } from '../../../src/model/local-data/data-users.ts';
import { fileResources } from '../../../src/model/readiness/file-readiness.ts';
import { fitResources } from '../../../src/model/resources/fitness.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { updateRules } from '../../../src/model/updates/update-rules.ts';

const samples = {
  address: { agent: 'address', with: { ip: '192.0.2.10/24' } },
  check: { agent: 'check', with: { command: 'true' } },
  container: { agent: 'container', with: { image: 'docker.io/library/nginx:1' } },
  lsb: { agent: 'lsb:shop' },
  notify: { agent: 'notify', with: { follows: '192.0.2.10', backup: 'true' } },
  ocf: { agent: 'ocf:heartbeat:Dummy' },
  postgresql: { agent: 'postgresql' },
  process: { agent: 'process', with: { command: 'shop' } },
  systemd: { agent: 'systemd:shop' },
};

/** The scheduler and the lease read these for every kind. */
const settings = (config) => allPrimitives(config).map(({ id }) => settingsOf(config, id));
const definition = (config) => allPrimitives(config);
const only =
  (...kinds: string[]) =>
  (config, kind) =>
    kinds.includes(kind) && [settings(config), definition(config)];

/** A value, and the part of holdfast in which it must make a difference. */
const keys = {
  stopped: [true, settings],
  promoted: [false, only('postgresql')],
  managed: [false, settings],
  maintenance: [true, settings],
  priority: [5, settings],
  stickiness: [50, settings],
  'return-after': ['1min', settings],
  drain: ['5s', (config) => [...handedAddresses(config)]],
  'keep-connections': [true, only('address')],
  restarts: [7, settings],
  'failure-window': ['1h', settings],
  patience: ['7s', settings],
  'on-manual-stop': ['restart', only('systemd', 'postgresql')],
  critical: [false, settings],
  independent: [true, only()],
  needs: ['nothing', settings],
  'on-lease-lost': ['stop', settings],
  'accept-split-brain': [true, settings],
  overlap: ['allowed', settings],
  data: ['shared', (config) => [...dataUsers(config, newCluster)]],
  replicate: [['/srv/shop'], wantedVolumes],
  'multiply-active': ['block', settings],
  migrate: [true, only('ocf')],
  'auto-memory': [true, only()],
  'unhealthy-nodes': [true, settings],
  files: [{ paths: ['/etc/shop'] }, (config) => [...fileResources(config)]],
  fit: [{ check: 'true' }, (config) => [...fitResources(config)]],
  health: ['8080', healthChecks],
  update: [{ 'on-fail': 'back' }, (config) => [...updateRules(config)]],
  reinit: ['auto', only()],
  meta: [{ colour: 'red' }, only('ocf')],
  uses: [{ cpu: 1 }, definition],
  start: [{ timeout: '7min' }, definition],
  stop: [{ timeout: '7min' }, definition],
  monitor: [{ every: '7s' }, definition],
  probe: [{ 'on-fail': 'block' }, definition],
  promote: [{ timeout: '7min' }, only('postgresql')],
  demote: [{ timeout: '7min' }, only('postgresql')],
  notify: [{ timeout: '7min' }, only()],
  guest: [{ node: 'inner' }, only()],
  with: [{ colour: 'red' }, only('ocf')],
};

function read(resource: object) {
  const text = stringify({ cluster: 'shop', resources: { it: resource } });
  const { config, problems } = readConfig(text);
  return { config, said: problems ?? configRemarks(text, config) };
}

it('has a row for each key and each kind', () => {
  const structural = ['agent', 'template', 'variants', 'inside'];
  const all = Object.keys({ monitor: true, ...metaShape, ...primitiveShape });
  expect([...Object.keys(keys), ...structural].sort()).toEqual(all.sort());
  const kinds = resourceKinds.filter(({ isInternal, fenceAgent }) => !isInternal && !fenceAgent);
  expect(kinds.map(({ name }) => name)).toEqual(Object.keys(samples));
});

describe.each(Object.entries(samples))('%s', (kind, sample) => {
  it('obeys each key, or says that it does not', () => {
    const plain = read(sample);
    expect(plain.said).toEqual([]);
    const faults = Object.entries(keys).flatMap(([key, [value, effectIn]]) => {
      const { config, said } = read({
        ...sample,
        [key]: key === 'with' ? { ...sample.with, ...value } : value,
      });
      if (config === undefined) return [];
      const hasEffect =
        JSON.stringify(effectIn(config, kind)) !== JSON.stringify(effectIn(plain.config, kind));
      const isCalledIdle = said.some(({ message }) => /no effect|not supported/.test(message));
      return hasEffect === isCalledIdle
        ? `${key} is ${hasEffect ? 'wrongly' : 'not'} called idle`
        : [];
    });
    expect(faults).toEqual([]);
  });
});

const warnings = (text: string) => hazardLines(readConfig(`cluster: shop\n${text}`).config);

it('needs only one member of a group for its key', () => {
  const group = (agent: string) => `resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "${agent}", drain: 5s, independent: true }
groups: { site: { members: [ip, web], on-manual-stop: restart } }`;
  expect(warnings(group('systemd:nginx'))).toEqual([]);
  expect(warnings(group('lsb:nginx'))).toEqual([
    '`on-manual-stop` has no effect on site: it is for `systemd:` resources; holdfast resource set site on-manual-stop=',
  ]);
});

it('warns about a service that each host needs, unless it runs on all of them', () => {
  const clock = 'resources: { time: { agent: "systemd:chrony" } }';
  expect(warnings(clock)).toEqual([expect.stringContaining('without a synchronized clock')]);
  expect(warnings(`${clock}\nclones: { times: { of: time } }`)).toEqual([]);
});
