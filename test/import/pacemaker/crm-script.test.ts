import { expect, test } from 'vitest';
import type { Imported } from '../../../src/import/import-text.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';

function read(text: string): Imported {
  return importConfig(parseCib(text), 1_795_000_000, 'cluster');
}

const vip = 'primitive vip IPaddr2 params ip=192.0.2.10 op monitor interval=10s';
const withVariable = vip.replace('192.0.2.10', '$VIP');

test.each([
  `#!/bin/bash\ncrm configure ${vip}\ncrm configure show\ncrm status`,
  `sudo crm configure ${vip}`,
  `sudo -E /usr/sbin/crm -w -c live configure \\\n  ${vip}`,
  `root@alpha:~# crm configure ${vip}`,
  `VIP=192.0.2.10\ncrm configure ${withVariable}`,
  `CRM="sudo crm"\nfor VIP in 192.0.2.10; do $CRM configure ${withVariable}; done`,
  `VIP=192.0.2.10\nsudo crm configure <<EOF\n${withVariable}\ncommit\nEOF`,
  `crm -F <<-'END'\n\tconfigure\n\t${vip}\n\tcommit\n\tup\n\tstatus\n\tEND`,
  `crm -c live <<EOF\ncd configure\n${vip}\nEOF`,
  `crm configure load update - <<EOF\n${vip.replace(' op', ' \\\n  op')}\nEOF`,
])('a script means the same as its statements: %j', (script) => {
  const { config, notes } = read(script);
  expect(config).toEqual(read(vip).config);
  expect(notes.map(({ text }) => text)).toEqual(read(vip).notes.map(({ text }) => text));
});

test.each([
  `#!/bin/sh\ncrm configure ${withVariable}`,
  `VIP=$(cat /etc/vip)\nsudo crm configure ${withVariable}`,
  `crm configure <<EOF\n${withVariable}\nEOF`,
  `primitive web systemd:nginx\ncrm configure ${withVariable}`,
])('an unknown value is refused with its line: %j', (script) => {
  expect(() => read(script)).toThrow(
    'line 2: the value of $VIP is not known; write the value into the script, or import the output of `crm configure show`',
  );
});

test.each([
  "crm configure primitive a anything params cmdline_options='$HOME'",
  "crm configure <<'EOF'\nprimitive a anything params cmdline_options=$HOME\nEOF",
  'primitive a anything params cmdline_options="$HOME"',
])('a dollar sign that no shell replaces stays: %j', (text) => {
  expect(read(text).config.resources).toMatchObject([{ parameters: { cmdline_options: '$HOME' } }]);
});

test.each([
  ['crm configure delete vip', 'crm configure delete: this command is not read'],
  ['crm resource stop vip', 'crm resource stop: this command is not read'],
  ['crm -f more.txt', 'crm -f more.txt: this command is not read'],
  ['ssh bravo crm configure erase', 'only direct calls of crm are read'],
  ['test -e /a && crm configure primitive b Dummy', 'depends on a condition'],
])('%j gets a note', (line, words) => {
  expect(read(`crm configure ${vip}\n${line}`).notes).toContainEqual(
    expect.objectContaining({ line: 2, text: expect.stringContaining(words) }),
  );
});

test('a script may have both calls and a here document', () => {
  const web = 'primitive web systemd:lighttpd';
  const script = `VIP=192.0.2.10\nsudo -n crm configure ${withVariable}\ncrm configure <<'EOF'\n${web}\ndelete old\nEOF`;
  const { config, notes } = read(script);
  expect(config).toEqual(read(`${vip}\n${web}`).config);
  expect(notes).toContainEqual(
    expect.objectContaining({ line: 5, text: expect.stringContaining('crm configure delete') }),
  );
});
