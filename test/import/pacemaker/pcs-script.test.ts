import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Imported } from '../../../src/import/import-text.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';
import { foreignFormat } from '../../../src/model/config-file/foreign-format.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';

// everything.pcs.xml is what pcs 0.11.5 makes of everything.pcs.sh with `-f`, with the agents of Debian 12.
const testdata = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'testdata', name), 'utf8');

function metadataOf(provider: string, type: string): string | undefined {
  const pattern = new RegExp(
    `<resource-agent name="${provider}:${type}">.*?</resource-agent>`,
    's',
  );
  return pattern.exec(testdata('advised-operations.xml'))?.[0];
}

function read(text: string): Imported {
  return importConfig(parseCib(text, metadataOf), 1_795_000_000, 'cluster');
}

function parametersOf(text: string): Readonly<Record<string, unknown>> {
  return Object.fromEntries(allPrimitives(read(text).config).map((it) => [it.id, it.parameters]));
}

function said(text: string): readonly string[] {
  const own = read(text).notes.filter(({ path }) => path.length === 0);
  return own.map(({ line, text: words }) => `${line}: ${words}`);
}

describe('a script of pcs commands', () => {
  const script = testdata('everything.pcs.sh');

  test('means what the CIB means that pcs makes of it', () => {
    expect(read(script).config).toEqual(read(testdata('everything.pcs.xml')).config);
    expect(said(script)).toEqual([]);
  });

  test('means the same with the line ends of Windows, and with blanks after its lines', () => {
    expect(read(script.replaceAll('\n', ' \r\n')).config).toEqual(read(script).config);
  });

  test('is read in the words of version 0.9, and of version 0.12', () => {
    const former = read(`pcs cluster setup --name shop alpha,10.0.0.1 bravo
      pcs -f new resource create db pgsql --master notify=true
      pcs -f new resource create a Dummy
      pcs -f new resource create b Dummy --group all
      pcs resource master as a master-max=2
      pcs constraint colocation add all db-master INFINITY with-rsc-role=Master
      pcs constraint location all rule score=5 rack eq 1 or '#uname' eq alpha
      pcs cluster cib-push new`);
    const present = read(`pcs cluster setup shop alpha addr=10.0.0.1 bravo transport knet --start
      pcs resource create db pgsql promotable db-master meta notify=true
      pcs resource create --no-default-ops --force -- a ocf:heartbeat:Dummy
      pcs resource create b Dummy group all
      pcs resource promotable a as meta promoted-max=2
      pcs constraint colocation add all with db-master score=INFINITY with-rsc-role=Promoted
      pcs constraint location all rule score=5 "(rack eq '1' or #uname eq alpha)"`);
    expect(former.config).toEqual(present.config);
    expect(former.config).toMatchObject({
      name: 'shop',
      nodes: { alpha: {}, bravo: {} },
      resources: [{ id: 'db-master' }, { id: 'all' }, { id: 'as', promotable: { max: 2 } }],
      rules: [{ primaryRole: 'promoted' }, { when: { kind: 'any' } }],
    });
  });

  test('is read as a shell reads it, also when it was copied from a terminal', () => {
    expect(
      parametersOf(`PCS="/usr/sbin/pcs -f new"; export GREETING='it is $5'
        cat > /tmp/notes <<-'END'
          it's pcs resource create no Dummy
        END
        [root@alpha ~]# pcs resource create a Dummy fake="$GREETING" # a comment
        root@alpha:~# sudo pcs resource create b Dummy fake=a\\ b 2>&1 | tee log
        # pcs resource create never Dummy
        $PCS resource create c Dummy fake=\${MISSING:-usual}
        for i in 1 2; do for j in x; do $PCS resource create d$i$j Dummy; done; done`),
    ).toEqual({
      a: { fake: 'it is $5' },
      b: { fake: 'a b' },
      c: { fake: 'usual' },
      d1x: {},
      d2x: {},
    });
  });

  test('names each command that is not carried over, without its values', () => {
    expect(
      said(`pcs host auth alpha -u hacluster -p "$(cat secret)"; pcs status; pcs resource; pcs constraint
        pcs resource create a ocf:own:Thing
        pcs resource create a ping
        pcs constraint order a then b
        pcs stonith create f fence_ipmilan password=top secret
        pcs booth ticket add north
        ssh bravo "pcs resource disable a"
        if [ -n "$QUIET" ]; then pcs resource unmanage a; fi
        pcs resource bundle update x
        pcs constraint location a rule score=5 #uname eq alpha`),
    ).toEqual([
      expect.stringMatching(/^2: ocf:own:Thing is not installed here/),
      '3: pcs resource create: the id a is in use',
      '4: pcs constraint order: the script has made no resource b',
      '5: pcs stonith create: NAME=VALUE is expected after password=…',
      expect.stringMatching(/^6: pcs booth ticket: .*docs\/guides\/tickets.md/),
      '7: ssh may change the configuration: only direct calls of pcs are read',
      expect.stringMatching(/^8: pcs resource unmanage in line 8 depends on a condition/),
      '9: pcs resource bundle: this command is not read',
      expect.stringMatching(/^10: .*'#uname' needs quotes/),
    ]);
  });

  test.each([
    ['read ip\npcs resource create a IPaddr2 ip=$ip', 'line 2: the value of $ip is not known'],
    [
      'pcs node standby $(hostname)\npcs resource ',
      'line 1: the value of $(hostname) is not known',
    ],
    ['\npcs resource create a Dummy fake="b', 'line 2: a quote or a bracket has no end'],
    ['pcs resource create a Dummy \\', 'it is cut off'],
    ['pcs resource create a Dummy \u2013group b', 'line 1: typographic quotes or dashes'],
    ['for a in b; do pcs resource create $a Dummy', 'line 1: `done` is missing'],
    ['f() { f; pcs resource create a Dummy; }; f', 'repeat too often'],
  ])('%j is refused with its line', (text, words) => {
    expect(() => read(text)).toThrow(words);
  });

  test('is not mistaken for a file of holdfast that calls pcs', () => {
    expect(foreignFormat('tasks:\n  old:\n    run: |\n      pcs resource cleanup\n')).toBe(
      undefined,
    );
    expect(foreignFormat('# from pcs resource create\nprimitive a Dummy')).toBe('crmsh');
  });
});

test('a change of a file that is never pushed gets a note', () => {
  const script = 'pcs resource create web systemd:nginx\npcs -f try.xml resource disable web\n';
  expect(said(script).join()).toContain('never pushes this file');
  expect(said(`${script}pcs cluster cib-push try.xml\n`).join()).not.toContain('never pushes');
});
