import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { Jobs } from '../../../src/features/files/host/process/jobs.ts';
import { ScratchHost } from './host.ts';

/** Runs the script of the source and that of the target in one directory, and returns the push from the first to the second. */
function pushOf(source: string, target: string) {
  const host = new ScratchHost(['a']);
  const sh = (script: string) =>
    execFileSync('sh', ['-ec', script], { cwd: host.at(''), encoding: 'utf8' });
  const laid = (script: string) => {
    host.lay({ a: '/' });
    sh(`umask 077; ${script}`);
    return host.survey().tree;
  };
  const { entries, digest } = laid(source);
  const files = entries.filter(({ kind }) => kind === 'file');
  const fetched = Object.fromEntries(
    files.map((it) => [it.content, [readFileSync(it.path, 'base64')]]),
  );
  const expected = laid(target).digest;
  const wanted = { ...host.subject, expected, entries, digest, fetched, hasOwnChanges: false };
  return { host, sh, wanted, jobs: new Jobs(host.state) };
}

const readable = 'setfacl -m u:daemon:r a/key; setfacl -d -m u:daemon:r a';

it('a key stays readable by its service, and closed to its group', () => {
  const source = `echo new >a/key; ${readable}; echo more >a/added; mkdir a/below`;
  const { host, sh, wanted, jobs } = pushOf(source, `echo old >a/key; ${readable}`);
  jobs.install(wanted);
  jobs.keep(wanted);
  expect(sh('cat a/key; getfacl -cE a/key')).toBe(
    'new\nuser::rw-\nuser:daemon:r--\ngroup::---\nmask::r--\nother::---\n\n',
  );
  expect(sh('getfacl -cE a/added')).toContain('user:daemon:r--');
  expect(sh('getfacl -cE a/below')).toContain('default:user:daemon:r--');
  expect(host.survey().tree.digest).toBe(wanted.digest);
});

it('no file inherits a right that it lacks on the source, and a rollback restores the ACLs', () => {
  const source = 'echo new >a/key; chmod 640 a/key; mkdir a/below; echo x >a/below/added';
  const { host, sh, wanted, jobs } = pushOf(
    source,
    `echo old >a/key; ${readable}; setfacl -d -m u:bin:rwx .`,
  );
  jobs.install(wanted);
  expect(sh('getfacl -Rs a')).toBe('');
  expect(host.survey().tree.digest).toBe(wanted.digest);
  jobs.recover();
  expect(host.survey().tree.digest).toBe(wanted.expected);
});

it('a replaced file keeps its extended attributes', () => {
  const { sh, wanted, jobs } = pushOf(
    'echo new >a/x',
    'echo older >a/x; setfattr -n user.kind -v page a/x',
  );
  jobs.install(wanted);
  expect(sh('cat a/x; getfattr --only-values -n user.kind a/x')).toBe('new\npage');
});

it('a container sees the new content of a file that it has mounted, and the old one after a rollback', async () => {
  const { host, wanted, jobs } = pushOf('echo new >a/page', 'echo older >a/page; touch inside');
  const script = 'mount --bind a/page inside; echo mounted; exec cat';
  const container = spawn('unshare', ['--map-root-user', '--mount', 'sh', '-ec', script], {
    cwd: host.at(''),
  });
  onTestFinished(() => void container.kill());
  await once(container.stdout, 'data');
  const seen = () => readFileSync(`/proc/${container.pid}/root${host.at('inside')}`, 'utf8');
  jobs.install(wanted);
  expect([seen(), host.survey().tree.digest]).toEqual(['new\n', wanted.digest]);
  jobs.recover();
  expect([seen(), host.survey().tree.digest]).toEqual(['older\n', wanted.expected]);
});
