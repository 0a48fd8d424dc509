import { expect, test } from 'vitest';
import { presentSurvival } from '../../src/api/present-survival.ts';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import {
  calm,
  configOf,
  failure,
  member,
  oneNodeLost,
  peer,
  running,
  wallMs,
} from './support/status-fixture.ts';

const names = ['alpha', 'bravo', 'charlie'];
const shown = (status: StatusReport, all = false): string =>
  statusScreen(status, { width: 80, paint: plainPaint, all });
const withFacts = (base: StatusReport, facts: Partial<StatusReport['facts']>): StatusReport => ({
  ...base,
  facts: { ...base.facts, ...facts },
});

function cloned(): StatusReport {
  const { resources } = configOf(
    'cluster: demo\nresources: { web: { agent: "systemd:nginx" } }\nclones: { webs: { of: web } }',
  );
  const assignments = names.map((name, at) => ({
    instance: instanceId(`web:${at}`),
    resource: resourceId('web'),
    node: nodeId(name),
    reason: { rule: 'stickiness', node: nodeId(name), score: 1 } as const,
  }));
  const instances = names.map((name, at) => running(`web:${at}`, name, 60_000));
  return withFacts(calm({ resources, assignments }), { instances });
}

test('the nodes of the copies are shown if a problem names a copy, and with --all', () => {
  const base = cloned();
  const line = 'copies: web:0 on alpha, web:1 on bravo, web:2 on charlie';
  const instances = base.facts.instances.map((item) =>
    item.node === 'bravo' ? { ...item, failed: failure('web:1', 'bravo') } : item,
  );
  const failed = shown(withFacts(base, { instances }));
  expect(failed).toMatch(
    /^webs +failed +alpha bravo \(failed\) charlie .*\n {2}web +failed +alpha bravo \(failed\) charlie /m,
  );
  expect(failed).toContain(line);
  expect(shown(base)).not.toContain('copies');
  expect(shown(base, true)).toContain(line);
});

test('SINCE of a silent node is the time of its silence', () => {
  const screen = shown(
    calm({
      peers: [
        peer('bravo', { heard: false, forMs: 22_000 }),
        peer('charlie', { hears: [nodeId('alpha')] }),
      ],
    }),
  );
  expect(screen).toContain('no heartbeats from bravo for 22 s');
  expect(screen).toMatch(/^bravo +silent +\w+ +\S+ +22 s /m);
});

test('only a lost node that sends no heartbeats may be off', () => {
  const next = (heard: boolean): string | undefined =>
    problemsOf({ ...oneNodeLost(), peers: [peer('bravo', { heard }), peer('charlie')] }).find(
      ({ code }) => code === 'node-lost',
    )?.next;
  expect(next(false)).toMatch(/^switch it on if it is off/);
  expect(next(true)).toBe('on bravo: systemctl status holdfast');
});

test('a full disk is a problem before a write fails', () => {
  const problems = (percent: string): readonly string[] => {
    const members = [
      member('alpha', { attributes: { 'load-disk': percent } }),
      member('bravo'),
      member('charlie'),
    ];
    return problemsOf(withFacts(calm(), { members }))
      .filter(({ severity }) => severity !== 'note')
      .map(({ text }) => text);
  };
  expect(problems('99')).toEqual([]);
  expect(problems('100')).toEqual([expect.stringMatching(/^on alpha, the disk of \S+ is full/)]);
});

test('the voters are no points of failure while a new node is about to get its vote', () => {
  const joined = (agoMs: number): StatusReport => {
    const base = calm();
    const raft = {
      ...base.raft,
      voters: [nodeId('alpha'), nodeId('bravo')],
      learners: [nodeId('charlie')],
    };
    const members = [
      member('alpha'),
      member('bravo'),
      member('charlie', { sinceMs: wallMs - agoMs }),
    ];
    return withFacts({ ...base, raft }, { members });
  };
  expect(shown(joined(2000))).not.toMatch(/points? of failure|node role/);
  expect(presentSurvival(joined(60_000))?.pointsOfFailure).toEqual(['alpha', 'bravo']);
});
