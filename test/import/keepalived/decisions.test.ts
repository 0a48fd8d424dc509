import { describe, expect, test } from 'vitest';
import type { KeepalivedFile } from '../../../src/import/keepalived/import-keepalived.ts';
import { Imported } from './imported.ts';
import { sampleFiles } from './samples.ts';

/** As with `--keep-scripts`. */
const withScripts = (sample: string): readonly KeepalivedFile[] =>
  sampleFiles(sample).map((file) => ({ ...file, services: [] }));

describe('addresses are where keepalived would have them', () => {
  test('the node with the higher priority takes its address back', () => {
    const cluster = new Imported('pair');
    expect(cluster.placeOf('VI_WEB')).toBe('alpha');
    expect(cluster.fail('alpha').placeOf('VI_WEB')).toBe('bravo');
    expect(cluster.join('alpha').placeOf('VI_WEB')).toBe('alpha');
  });

  test('with nopreempt, the address stays after a repair', () => {
    const cluster = new Imported('nopreempt');
    expect(cluster.placeOf('database')).toBe('alpha');
    expect(cluster.fail('alpha').placeOf('database')).toBe('bravo');
    expect(cluster.join('alpha').placeOf('database')).toBe('bravo');
  });

  test('a sync group moves as a whole', () => {
    const cluster = new Imported('sync-group');
    const places = (): unknown => ['outside-ip', 'inside-ip'].map((name) => cluster.placeOf(name));
    expect(places()).toEqual(['alpha', 'alpha']);
    cluster.fail('alpha');
    expect(places()).toEqual(['bravo', 'bravo']);
  });

  test('two instances with opposite priorities share the nodes', () => {
    const cluster = new Imported('active-active');
    expect([cluster.placeOf('first'), cluster.placeOf('second')]).toEqual(['alpha', 'bravo']);
  });

  test('a failed check with a weight lowers the priority', () => {
    const cluster = new Imported(withScripts('haproxy'));
    expect(cluster.report('alpha', 'chk_haproxy', 'failed').placeOf('VI_1')).toBe('bravo');
    expect(cluster.report('bravo', 'chk_haproxy', 'failed').placeOf('VI_1')).toBe('alpha');
    expect(cluster.report('bravo', 'chk_haproxy', 'ok').placeOf('VI_1')).toBe('bravo');
    expect(cluster.report('alpha', 'chk_haproxy', 'ok').placeOf('VI_1')).toBe('alpha');
  });

  test.each(['', 'nopreempt'])('a server that keeps failing loses the address: %s', (setting) => {
    const files = sampleFiles('haproxy').map((file) => ({
      ...file,
      bytes: Buffer.from(file.bytes.toString().replace(/state \w+/, setting)),
    }));
    const cluster = new Imported(files);
    expect(cluster.placeOf('VI_1-ip')).toBe('alpha');
    expect(cluster.crash('haproxy', 'alpha').placeOf('VI_1-ip')).toBe('bravo');
  });

  test('a check that one node tracks changes only the priority of that node', () => {
    const [alpha, bravo] = withScripts('haproxy');
    if (alpha === undefined || bravo === undefined) throw new Error('the sample has two files');
    const text = bravo.bytes.toString().replace(/track_script \{[^}]*\}/, '');
    const cluster = new Imported([alpha, { ...bravo, bytes: Buffer.from(text) }]);
    expect(cluster.placeOf('VI_1')).toBe('alpha');
    expect(cluster.report('bravo', 'chk_haproxy', 'failed').placeOf('VI_1')).toBe('alpha');
    expect(cluster.report('alpha', 'chk_haproxy', 'failed').placeOf('VI_1')).toBe('bravo');
  });

  test('a failed check without a weight means FAULT', () => {
    const cluster = new Imported('nginx');
    expect(cluster.report('alpha', 'nginx-check', 'failed').placeOf('nginx')).toBe('bravo');
    expect(cluster.report('bravo', 'nginx-check', 'failed').placeOf('nginx')).toBeUndefined();
    expect(cluster.report('alpha', 'nginx-check', 'ok').placeOf('nginx')).toBe('alpha');
  });

  test('a node that has just started gets no address before its checks have a result', () => {
    const cluster = new Imported('nginx');
    expect(cluster.fail('alpha').placeOf('nginx')).toBe('bravo');
    expect(cluster.join('alpha', false).placeOf('nginx')).toBe('bravo');
    expect(cluster.report('alpha', 'nginx-check', 'ok').placeOf('nginx')).toBe('bravo');
    expect(cluster.report('alpha', 'maintenance', 'ok').placeOf('nginx')).toBe('bravo');
    expect(cluster.report('alpha', 'php', 'ok').placeOf('nginx')).toBe('alpha');
  });
});

describe('weights count as in keepalived 2.2', () => {
  /** alpha has priority 110, bravo 100. `group`: further settings of a sync group; undefined: there is none. */
  function pair(kind: string, weight: string, group?: string, high = 110): Imported {
    const block =
      kind === 'script'
        ? 'vrrp_script chk {\n script /bin/true\n}'
        : 'track_file chk {\n file /run/chk\n}';
    const text = (priority: number): string => `${block}
${group === undefined ? '' : `vrrp_sync_group G {\n group {\n VI\n }\n ${group}\n}`}
vrrp_instance VI {
  interface eth0
  priority ${priority}
  virtual_ipaddress {
    192.0.2.1/24
  }
  track_${kind} {
    chk ${weight}
  }
}`;
    const file = (node: string, priority: number): KeepalivedFile => ({
      node,
      path: `${node}.conf`,
      bytes: Buffer.from(text(priority)),
    });
    return new Imported([file('alpha', high), file('bravo', 100)]);
  }
  /** Where the address is while the check fails on alpha, on bravo, and on both. A file fails while it is not 0. */
  function places(cluster: Imported, resource: string): readonly (string | undefined)[] {
    return [
      ['failed', 'ok'],
      ['ok', 'failed'],
      ['failed', 'failed'],
    ].map(([alpha = '', bravo = '']) =>
      cluster.report('alpha', 'chk', alpha).report('bravo', 'chk', bravo).placeOf(resource),
    );
  }

  test.each([
    ['script', 'weight 20', '', ['alpha', 'alpha', 'alpha']],
    ['script', 'weight 20', 'sync_group_tracking_weight', ['bravo', 'alpha', 'alpha']],
    ['script', 'weight -20', 'global_tracking', ['bravo', 'alpha', 'alpha']],
    ['script', '', '', ['bravo', 'alpha', undefined]],
    ['file', '', '', ['bravo', 'alpha', undefined]],
    ['file', 'weight -20', '', ['alpha', 'alpha', 'alpha']],
  ])('track_%s %s in a sync group %s', (kind, weight, group, expected) => {
    expect(places(pair(kind, weight, group), 'VI-ip')).toEqual(expected);
  });

  test.each([
    ['weight 20', ['alpha', 'bravo', 'alpha']],
    ['weight -20', ['bravo', 'alpha', 'alpha']],
    ['weight 20 reverse', ['bravo', 'alpha', 'alpha']],
    ['weight -20 reverse', ['alpha', 'bravo', 'alpha']],
    ['weight -254', ['bravo', 'alpha', undefined]],
  ])('a file with 1 adds its %s', (weight, expected) => {
    expect(places(pair('file', weight), 'VI')).toEqual(expected);
  });

  test('the owner of an address ignores scripts with a weight', () => {
    expect(places(pair('script', 'weight -200', undefined, 255), 'VI')).toEqual([
      'alpha',
      'alpha',
      'alpha',
    ]);
  });
});
