import { describe, expect, test } from 'vitest';
import type { Imported } from '../../../src/import/import-text.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';

const start = 'pcs resource create ip systemd:ip; pcs resource create web systemd:nginx\n';
const together = 'pcs constraint colocation add web with ip';

/** The text begins in line 2. */
function read(text: string): Imported {
  const metadata = '<resource-agent><actions/></resource-agent>';
  return importConfig(
    parseCib(`${start}${text}\n`, () => metadata),
    0,
    'cluster',
  );
}

function said(text: string): readonly string[] {
  const own = read(text).notes.filter(({ path }) => path.length === 0);
  return own.map(({ line, also = [], text: words }) => `${[line, ...also]}: ${words}`);
}

function fakeOf(text: string): unknown {
  return allPrimitives(read(text).config).find(({ id }) => id === 'a')?.parameters.fake;
}

describe('the shell', () => {
  test.each([
    ['A=1; f() { local A=2; }; f', '1'],
    ['A=1; (A=2); A=3 | cat; A=4 true', '1'],
    [`: \${A:=1}; A=\${A:-2}`, '1'],
    ["set -euo pipefail; IFS=$'\\n\\t'; A=1", '1'],
    ['A=1; B=$((A + 1)); C=(x y); [[ $A == 1 && -n $B ]]', '1'],
    ['A=1; [ -f x ] # pcs resource delete web', '1'],
    ['sudo dnf install -y pcs; command -v pcs; A=1', '1'],
    ['pcs resource disable web || exit 1; pcs resource enable web && A=1', '1'],
  ])('after %j a variable is %s', (text, value) => {
    const script = `${text}\npcs -f $(mktemp) resource create a Dummy fake=$A`;
    expect([fakeOf(script), said(script)]).toEqual([value, []]);
  });

  test('the prompts of continued lines are removed', () => {
    const script = `[root@alpha ~]# pcs cluster setup shop \\
> alpha \\
> bravo
[root@alpha ~]# pcs resource create a Dummy \\
> fake=1
Adding web ip (kind: Mandatory) (Options: first-action=start)`;
    expect(Object.keys(read(script).config.nodes)).toEqual(['alpha', 'bravo']);
    expect(fakeOf(script)).toBe('1');
    expect(read(script.replaceAll(' ', '\xa0'))).toEqual(read(script));
  });

  test('nothing is read after `exit`', () => {
    const script = 'exit 0\npcs resource delete web';
    expect(read(script).config).toEqual(read('').config);
    expect(said(script)).toEqual(['3: pcs in a part of the script that does not run']);
  });

  test.each([
    'resource remove web',
    'resource disable web',
    'resource ban web alpha',
    'resource meta web target-role=Stopped',
    'resource update web meta target-role=stopped',
    'constraint location web avoids alpha',
    'constraint location web prefers alpha=-INFINITY',
    'constraint location web rule score=-INFINITY not_defined pingd',
    'constraint colocation add ip with web -INFINITY',
    'constraint colocation delete web ip',
    'node standby alpha',
  ])('pcs %s under a condition is left to the user', (command) => {
    const { config, notes } = read(`${together}\n[ -f x ] && pcs ${command}`);
    expect(config).toEqual(read(together).config);
    expect(notes).toContainEqual(
      expect.objectContaining({ kind: 'left-out', line: 3, needsDecision: true }),
    );
  });

  test('a command that adds something under a condition is read', () => {
    expect(read(`[ -f x ] && ${together}`).config).toEqual(read(together).config);
  });

  test.each([
    [`run() { "$@"; }\nrun ${together}`, '3: run may change the configuration'],
    [`output=$(${together} 2>&1) || echo "$output"`, '2: a substitution may change'],
    [`P=pcs; f() { $P resource delete web; }\nx=\`f\``, '3: a substitution may change'],
    [`ssh alpha <<END\n${together}\nEND`, '2: the input of a program may change'],
    [`sudo ssh alpha ${together}\nssh bravo ${together}`, '2,3: ssh may change'],
    [`echo ${together} | sh`, '2: pcs in a printed text'],
    ['sudo crm configure erase', '2: crm may change'],
    ['./more.sh', '2: ./more.sh may change'],
    ['. ./site.env', '2: `.` may set variables or call pcs'],
    [`f() {\n${together}\n}`, '3: pcs in a part of the script that does not run'],
    ['[ "$1" = --remove ] && pcs resource delete web', '2: pcs resource delete in line 2 depends'],
    [
      'pcs resource show web && pcs resource delete web',
      '2: pcs resource delete in line 2 depends',
    ],
    [
      'for n in a b; do\n[ $n = a ] && continue\npcs constraint location web avoids $n; done',
      '4: pcs constraint location in line 4 depends',
    ],
    ['[ -f x ] && A=web\npcs resource delete $A', '3: pcs resource delete in line 3 depends'],
    [`[ -f done ] && exit\n${together}`, '2: the end of the script depends on a condition'],
  ])('%j gets a note', (text, words) => {
    expect(said(text)).toContainEqual(expect.stringContaining(words));
  });

  test.each([
    ['f() { shift; pcs constraint location web avoids $1; }; f web alpha', 'the value of $1'],
    ['A=a=1; A+=" b=2"; pcs resource update web $A', 'the value of $A'],
    ['A=3; ((A -= 1)); pcs constraint location web prefers alpha=$A', 'the value of $A'],
    ['declare -i A; A=1+1; pcs resource update web a=$A', 'the value of $A'],
    ['A=1; unset A; pcs resource update web a=$A', 'the value of $A'],
    ['IFS=,; A=a,b; pcs node standby $A', 'the value of $A'],
    [`. site.env; pcs resource update web a=\${A:-1}`, 'the value of $A'],
    ['pcs constraint location web avoids {alpha,bravo}', 'the value of {alpha,bravo}'],
    ['for n in {1..3}; do pcs resource create ip$n Dummy; done', 'the value of $n'],
    ['for n in /dev/sd?; do pcs resource update web a=$n; done', 'the value of $n'],
    ['pcs resource create db Dummy --group $GROUP', 'the value of $GROUP'],
    ['pcs -f $A resource create db Dummy --group=$GROUP', 'the value of $GROUP'],
    ['pcs resource $VERB web', 'the value of $VERB'],
    ['pcs resource update ip ip=<address> nic=eth0', 'the value of <address>'],
    ['pcs resource update ip file=~/a', 'the value of ~'],
    ['declare -n A=B', 'this form of `declare` is not read'],
    ['fi', '`fi` has no place here'],
    [`A=xxxxxxxx; for i in ${'1 '.repeat(40)}; do A=$A$A; done`, 'its variables, aliases'],
    [
      `A="${'1 '.repeat(99)}"; ${'for i in $A; do '.repeat(5)}:${'; done'.repeat(5)}`,
      'its variables',
    ],
    [
      `A="${'1 '.repeat(101)}"; for i in $A; do for j in $A; do pcs status; done; done`,
      'a script may call pcs',
    ],
  ])('%j is refused, with the other way', (text, words) => {
    expect(() => read(text)).toThrow(`line 2: ${words}`);
    expect(() => read(text)).toThrow('`pcs cluster cib`');
  });

  test.each([
    [
      'a `>` that may be a prompt',
      'pcs resource update ip \\\n> nic=eth1',
      'line 3: `>` may be a prompt',
    ],
    ['deep nesting', '{ '.repeat(10_000), 'line 2: it has more than 50 levels'],
    ['a large script', '# more\n'.repeat(150_000), 'a script may have 1000000 characters'],
  ])('%s is refused', (_, text, words) => {
    expect(() => read(text)).toThrow(words);
  });
});

describe('the words of pcs', () => {
  test('values of options are no nodes, and the settings of corosync are named', () => {
    const script =
      'pcs cluster setup --name shop alpha,10.0.0.1 bravo --token 30000 --transport udpu';
    expect(Object.keys(read(script).config.nodes)).toEqual(['alpha', 'bravo']);
    expect(said(script)).toEqual([
      '2: addr of nodes: a node gets its addresses when it joins',
      '2: settings of corosync: --token, --transport',
    ]);
  });

  test('with `--master` the settings of a clone after `meta` belong to the clone', () => {
    const script =
      'pcs resource create db Stateful meta master-max=2 notify=true ordered=true --master';
    const clone = { id: 'db-master', promotable: { max: 2 }, notify: true, ordered: true };
    expect(read(script).config.resources.at(-1)).toMatchObject(clone);
    expect(said(script)).toEqual([expect.stringMatching(/^2: master-max, notify, ordered after/)]);
  });

  test('`--master` of a ban is its role', () => {
    const ban = (option: string): unknown =>
      read(`pcs resource promotable web; pcs resource ban web-clone alpha ${option}`).config.rules;
    expect(ban('--master')).toEqual(ban('--promoted'));
    expect(ban('--master')).not.toEqual(ban(''));
  });

  test('a resource may be named like a command that only shows something', () => {
    const script = 'pcs resource create status Dummy; pcs constraint order status then web';
    expect(read(script).config.rules).toHaveLength(1);
  });

  test.each([
    ['pcs resource disable web --simulate', 'its option --simulate is not read'],
    ['pcs resource create a Dummy --dis', 'its option --dis is not read'],
    ['pcs resource unmanage web --monitor', 'its option --monitor is not read'],
    ['pcs resource clear web --expired', 'its option --expired is not read'],
    ['pcs resource disable web -xsecret', 'its option -x is not read'],
    ['pcs resource create a Dummy group g fake=1', 'more words than are read'],
    ['pcs resource create a Dummy clone --group g', 'one clone, bundle or group'],
    ['pcs resource create a Dummy --before web', 'one clone, bundle or group'],
    ['pcs resource bundle create b more container image=x', 'more words than are read'],
    ['pcs resource clear web alpha bravo', 'more words than are read'],
    ['pcs constraint location web prefers alpha=1=2', 'more words than are read'],
    ['pcs cluster node add alpha bravo', 'more words than are read'],
    ['pcs stonith level delete 1 stonith other', 'no such level'],
    ['pcs config restore backup.tar.bz2', 'this command is not read'],
    ['pcs cluster config update totem token=9000', 'this command is not read'],
    ['pcs cluster cib-push edited.xml', 'no `pcs -f` has made its file'],
    ['pcs cluster destroy --all', 'the configuration before it is kept'],
  ])('%j changes nothing, and is named', (text, words) => {
    expect(read(text).config).toEqual(read('').config);
    expect(said(text)).toEqual([expect.stringMatching(/^2: /)]);
    expect(said(text)[0]).toContain(words);
  });

  test('a level is removed only with its devices', () => {
    const levels = `pcs stonith create f fence_xvm; pcs stonith create g fence_xvm; pcs cluster setup shop alpha
      pcs stonith level add 1 alpha f; pcs stonith level add 2 alpha g`;
    const without = (words: string): unknown =>
      read(`${levels}; pcs stonith level ${words}`).config;
    expect(without('delete 1 alpha g')).toEqual(read(levels).config);
    expect(without('clear stonith g')).toEqual(without('delete 2 target alpha'));
    expect(without('clear stonith g')).not.toEqual(read(levels).config);
  });
});
