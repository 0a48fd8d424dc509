import { describe, expect, it } from 'vitest';
import { findingsOf } from '../../../src/features/files/model/findings.ts';
import type { NodeCheck, TurnEnd } from '../../../src/features/files/model.ts';
import { files } from '../../../src/features/files/state.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { fileResources } from '../../../src/model/readiness/file-readiness.ts';
import type { MemberStatus } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import type { SectionEntry } from '../../../src/sections/section.ts';
import { configOf } from '../../forecast/sample.ts';

const config = configOf(
  'cluster: demo\nresources:\n  web: { agent: "systemd:nginx", files: { paths: [/etc/nginx] } }\n',
);
const resource = resourceId('web');
const scope = fileResources(config).get(resource)?.scope ?? '';
const nodes = ['alpha', 'bravo', 'charlie'].map(nodeId);
const done: TurnEnd = { kind: 'done', changed: 1, service: 'reloaded' };

/** Three nodes with the files A, of which the first one serves unless `isClone`. */
function cluster(isClone = false, running: readonly string[] = nodes, level = FEATURE_LEVEL) {
  const runs = () => running.map((node, copy) => ({ instance: `web:${copy}`, node }));
  const state = files.empty();
  const clock = { index: 0, atMs: 0 };
  const away = new Set<string>();
  const members = (): readonly MemberStatus[] =>
    [...nodes, 'delta'].map(
      (node) =>
        ({ node, incarnation: 1, presence: away.has(node) ? 'down' : 'joined' }) as MemberStatus,
    );
  const apply = (command: object): string => {
    clock.index += 1;
    const entry = {
      ...clock,
      config,
      level,
      runs,
      members,
      isMember: () => true,
      record: () => {},
    };
    const outcome = files.apply(
      state,
      { resource, ...command } as never,
      entry as unknown as SectionEntry,
    );
    return outcome.kind === 'refused' ? outcome.message : 'ok';
  };
  const report = (node: string, digest: string, more: Partial<NodeCheck> = {}): string =>
    apply({ kind: 'report', node, scope, check: { digest, ...more } });
  const push = (from: string, digest: string, follows?: string): string =>
    apply({
      kind: 'push',
      follows,
      wish: { id: digest, from, digest, nodes, overwrite: false, by: 'ann' },
    });
  const begin = (node: string): string =>
    apply({ kind: 'begin', id: state.get(resource)?.push?.id, node });
  const turn = (node: string, end: TurnEnd = done): void => {
    expect(begin(node)).toBe('ok');
    apply({ kind: 'end', id: state.get(resource)?.push?.id, node, end });
  };
  const findings = (): readonly string[] => {
    const set = state.get(resource) ?? expect.fail('no report');
    return set.reports
      .filter(({ node }) => !away.has(node))
      .flatMap((own) =>
        findingsOf(set, own, { members: members(), wallMs: clock.atMs }).map(
          ({ text }) => `${own.node}: ${text}`,
        ),
      )
      .toSorted();
  };
  for (const node of nodes) report(node, 'A', node === 'alpha' && !isClone ? { serves: true } : {});
  return { state, clock, away, report, push, begin, turn, findings };
}

describe('the right files', () => {
  it('are those of the node that serves, also after it has failed and another one had to take over', () => {
    const { away, report, findings } = cluster();
    report('alpha', 'B', { serves: true });
    report('charlie', 'B');
    away.add('alpha');
    const stale = ['bravo: its files differ from those of alpha'];
    expect(findings()).toEqual(stale);
    report('bravo', 'A', { serves: true });
    expect(findings()).toEqual(stale);
    report('bravo', 'A');
    report('charlie', 'B', { serves: true });
    expect(findings()).toEqual(['bravo: its files differ from those of charlie']);
  });

  it('are those of most copies of a clone, and of two the unchanged ones', () => {
    const { away, report, findings } = cluster(true);
    report('alpha', 'B');
    away.add('charlie');
    expect(findings()).toEqual(['alpha: its files differ from those of bravo']);
    away.clear();
    report('charlie', 'B');
    expect(findings()).toEqual(['bravo: its files differ from those of alpha']);
  });

  it('come with a version of the package', () => {
    const { report, findings } = cluster();
    report('alpha', 'A', { serves: true, packages: 'nginx 2' });
    report('bravo', 'A', { packages: 'nginx 1' });
    expect(findings()).toEqual(['bravo: it has nginx 1, and alpha has nginx 2']);
  });
});

describe('a push', () => {
  it('has one turn at a time, and the node that serves comes last', () => {
    const { push, begin, turn, findings } = cluster();
    push('charlie', 'B');
    expect(['alpha', 'bravo', 'charlie'].map(begin).map((it) => it === 'ok')).toEqual([
      false,
      false,
      true,
    ]);
    for (const node of ['charlie', 'bravo']) turn(node);
    expect(findings()).toEqual(['alpha: it lacks the files that charlie has pushed']);
    turn('alpha');
    expect(findings()).toEqual([]);
  });

  it('reaches a node that does not run the service only after the files have worked on the server', () => {
    const { push, begin, turn, clock } = cluster(false, ['alpha']);
    push('alpha', 'B');
    expect(begin('bravo')).not.toBe('ok');
    turn('alpha', { kind: 'harmed', text: 'after its reload web has failed' });
    clock.atMs += 60_000;
    expect(begin('bravo')).not.toBe('ok');
    push('alpha', 'C', 'B');
    for (const node of nodes) turn(node);
  });

  it('forgets a node that is removed', () => {
    const { state, away, push } = cluster();
    away.add('charlie');
    push('alpha', 'B');
    files.removed?.(state, nodeId('charlie'), FEATURE_LEVEL);
    expect(JSON.stringify(files.save(state))).not.toContain('charlie');
  });

  it('does not take the files of a new node for the right ones because of its name', () => {
    const { state, report } = cluster();
    files.removed?.(state, nodeId('alpha'), FEATURE_LEVEL);
    report('alpha', 'of the package');
    report('bravo', 'A', { serves: true });
    expect(state.get(resource)?.reference).toBe('bravo');
  });

  it('has the order of older nodes until all are upgraded', () => {
    const { push, begin } = cluster(false, ['alpha'], 18);
    push('alpha', 'B');
    expect(begin('bravo')).toBe('ok');
  });

  it('is refused while another one is under way, and after one that its command has not seen', () => {
    const { push, turn } = cluster();
    push('bravo', 'B');
    expect(push('charlie', 'C', 'B')).toContain('bravo is pushing');
    for (const node of ['bravo', 'charlie', 'alpha']) turn(node);
    expect([push('charlie', 'C'), push('charlie', 'C', 'B')]).toEqual([
      expect.stringContaining('has just pushed'),
      'ok',
    ]);
  });

  it('stops at harm, and then the files of the serving node are the right ones again', () => {
    const { push, begin, turn, findings, clock } = cluster();
    push('bravo', 'B');
    turn('bravo');
    turn('charlie', { kind: 'harmed', text: 'no module' });
    clock.atMs += 60_000;
    expect(begin('alpha')).not.toBe('ok');
    expect(findings()).toEqual(['bravo: its files differ from those of alpha']);
  });

  it('passes a node that fails in its turn or never begins it', () => {
    const { push, begin, turn, away, clock } = cluster();
    push('bravo', 'B');
    turn('bravo');
    expect(begin('alpha')).not.toBe('ok');
    clock.atMs += 15_000;
    expect([begin('alpha'), begin('charlie') === 'ok']).toEqual(['ok', false]);
    away.add('alpha');
    turn('charlie');
  });

  it('waits for a node that is away, and reaches a new one only while it is up to date', () => {
    const { push, report, begin, turn, away, findings } = cluster();
    away.add('charlie');
    push('alpha', 'B');
    report('alpha', 'B', { serves: true });
    for (const node of ['bravo', 'alpha']) turn(node);
    away.clear();
    expect(findings()).toEqual(['charlie: it lacks the files that alpha has pushed: it was away']);
    report('alpha', 'C', { serves: true });
    expect(begin('delta')).not.toBe('ok');
    turn('charlie');
    report('alpha', 'B', { serves: true });
    turn('delta');
  });
});
