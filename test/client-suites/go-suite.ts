import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runIn, type Suite, serverScript } from './suite.ts';

/** The client in Go. Its tests start groups of servers by `java`, which is `server.sh` here. */
export const goSuite: Suite = {
  name: 'Go',
  source: 'golang-github-samuel-go-zookeeper',
  async build(source) {
    repair(join(source, 'zk'));
    const program = join(source, 'zk.test');
    const settings = ['GO111MODULE=off', 'GOPROXY=off', `GOCACHE=${join(source, 'cache')}`];
    await runIn(join(source, 'zk'), ...settings, 'go', 'test', '-c', '-vet=off', '-o', program);
    const bin = join(source, 'bin');
    const jars = join(source, 'contrib/fatjar');
    for (const directory of [bin, jars]) mkdirSync(directory, { recursive: true });
    symlinkSync(serverScript, join(bin, 'java'));
    // The tests look whether it exists.
    writeFileSync(join(jars, 'zookeeper-none-fatjar.jar'), '');
    return [
      ['env', `PATH=${bin}:${process.env.PATH}`, `ZOOKEEPER_PATH=${source}`, program, '-test.v'],
    ];
  },
  results: (output) =>
    [...output.matchAll(/^--- (PASS|FAIL): (\w+)/gm)].map(([, word, test = '']) => [
      test,
      word === 'PASS',
    ]),
  differences: {
    TestAuth: 'it reads an ACL without the right to, which ZooKeeper 3.8 refuses too',
  },
};

/** The client is older than Debian's Go and ZooKeeper, and its helpers have races. No test itself is changed. */
function repair(directory: string): void {
  copyFileSync(join(import.meta.dirname, 'repairs.go'), join(directory, 'repairs.go'));
  const changes = [
    ['server_help.go', /_, ok := FLWSrvr\((\w+), .*/g, 'ok := allServe($1)'],
    // Tests go on immediately after these calls. They fail if the client has not noticed the end, or finds no server yet.
    ['server_java.go', /return (srv\.cmd\.Wait\(\))/g, 'defer letClientsNotice()\n\treturn $1'],
    [
      'server_help.go',
      /(StartAllServers\(\) error \{)/g,
      '$1\n\tdefer tc.waitForStart(100, 100*time.Millisecond)',
    ],
    ['structs.go', /(\w+)\.Error\(\) == ".*out of range"/g, 'isOutOfRange($1)'],
  ] as const;
  for (const [file, pattern, replacement] of changes) {
    const path = join(directory, file);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(pattern, replacement));
  }
}
