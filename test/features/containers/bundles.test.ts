import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runPolicy } from '../../../src/core/scheduler/policy/run-policy.ts';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';
import { policyInput } from '../../../src/import/pacemaker/read-cib.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { type CibParts, cibText, dummy, imported } from '../../import/pacemaker/support.ts';

const addresses = `<network ip-range-start="192.0.2.254" host-interface="eth0" host-netmask="255.255.0.0">
  <port-mapping id="p" port="80" internal-port="8080"/></network>`;

function bundle(engine: string, inside = '', id = 'web'): string {
  return `<bundle id="${id}"><podman image="shop:1" ${engine}/>${inside}</bundle>`;
}

/** Where the scheduler starts the imported resources on two empty nodes. */
function placed(parts: CibParts): Readonly<Record<string, string>> {
  const { final } = runPolicy(policyInput(parseCib(cibText(parts)), imported(parts).config, 0));
  return Object.fromEntries(final.resources.flatMap(({ id, node }) => (node ? [[id, node]] : [])));
}

describe('a bundle', () => {
  test('with one replica is a container with its name, without options that the agent refuses', () => {
    const options = 'options="--net host --log-driver journald --rm -e A=1" run-command="serve -v"';
    const { config, said } = imported({ resources: bundle(options) });
    expect(config.resources).toMatchObject([{ id: 'web', agent: { kind: 'container' } }]);
    const parameters = { image: 'shop:1', command: 'serve -v', network: 'host', options: '-e A=1' };
    expect(allPrimitives(config)[0]?.parameters).toEqual(parameters);
    expect(said).toContain(
      'resources.web: the option --log-driver=journald: holdfast sets this option',
    );
  });

  test('with equal replicas is a clone', () => {
    const { config } = imported({ resources: bundle('replicas="3"') });
    expect(config.resources).toMatchObject([{ kind: 'clone', id: 'web', max: 3, maxPerNode: 1 }]);
  });

  test('gives each replica its address, its name and its directory', () => {
    const storage =
      '<storage><storage-mapping id="s" source-dir-root="/srv" target-dir="/data"/></storage>';
    const { config } = imported({ resources: bundle('replicas="2"', addresses + storage) });
    expect(config.tags).toEqual({ web: ['web-0', 'web-1'] });
    expect(
      allPrimitives(config)
        .slice(2)
        .map(({ parameters }) => parameters),
    ).toEqual([
      { ip: '192.0.3.1/16', device: 'eth0' },
      {
        image: 'shop:1',
        ports: '192.0.3.1:80:8080',
        volumes: '/srv/web-1:/data',
        options: '--hostname=web-1 --add-host=web-0:192.0.2.254 --add-host=web-1:192.0.3.1',
      },
    ]);
  });

  test.each([
    [1, ['alpha', 'bravo']],
    [2, ['alpha', 'alpha', 'bravo', 'bravo']],
  ])('keeps to %i replicas on each node', (most, nodes) => {
    const places = placed({
      resources: bundle(`replicas="5" replicas-per-host="${most}"`, addresses),
    });
    const containers = Object.entries(places).filter(([id]) => id.includes('container'));
    expect(containers.map(([, node]) => node).toSorted()).toEqual(nodes);
  });

  test('keeps its rules, and what must run beside it has a place', () => {
    const resources = bundle('replicas="2"', addresses) + dummy('ip');
    const constraints = `<rsc_colocation id="c" rsc="ip" with-rsc="web" score="INFINITY"/>
      <rsc_order id="o" first="web" then="ip"/>`;
    const places = placed({ resources, constraints });
    expect(places.ip).toMatch(/alpha|bravo/);
    expect(places.ip).toBe(places['web-container-0']);
    const never = '<rsc_location id="l" rsc="web" node="alpha" score="-INFINITY"/>';
    expect(
      Object.entries(placed({ resources, constraints: never }))
        .filter(([id]) => id !== 'ip')
        .map(([, node]) => node),
    ).toEqual(['bravo', 'bravo']);
  });

  test('with a primitive inside is stopped, and the primitive and its promotion are named', () => {
    const resources =
      bundle('promoted-max="1" run-command="pacemaker-remoted"', addresses + dummy('db')) +
      dummy('ip');
    const constraints = `<rsc_location id="l" rsc="db" role="Promoted" node="alpha" score="-INFINITY"/>
      <rsc_order id="o" first="db" first-action="promote" then="ip"/>`;
    const { config, said, text } = imported({ resources, constraints });
    expect(config.resources.find(({ id }) => id === 'web')?.meta).toEqual({
      targetRole: 'stopped',
    });
    expect(config.rules).toMatchObject([{ id: 'o', first: 'web', then: 'ip' }]);
    expect(text).not.toMatch(/^ *[^#\n]*pacemaker-remoted/m);
    for (const words of [
      'db (ocf:pacemaker:Dummy)',
      'promoted-max=1',
      'rules.l: it is about the promotion',
    ]) {
      expect(said.join('\n')).toContain(words);
    }
  });
});

test.each(['bundle-order-startup-clone-2', 'bundle-probe-order-1', 'bundle-probe-order-3'])(
  'the case %s of Pacemaker can be applied',
  (name) => {
    const archive = join(
      import.meta.dirname,
      '../../conformance/testdata/pacemaker-scheduler.tar.gz',
    );
    const xml = execFileSync('tar', ['-xzOf', archive, '--wildcards', `*xml/${name}.xml`], {
      encoding: 'utf8',
    });
    const { text } = importCib(xml, 0);
    const read = readConfig(text);
    expect(read.kind === 'valid' ? configRemarks(text, read.config) : read.problems).toEqual([]);
    expect(text).toContain('agent: container');
  },
);
