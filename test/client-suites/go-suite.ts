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
    const [bin, jars] = [join(source, 'bin'), join(source, 'contrib/fatjar')];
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
  differences: {},
};

/** Without these changes the tests fail with Debian's Go and ZooKeeper too. No test itself is changed. */
function repair(directory: string): void {
  copyFileSync(join(import.meta.dirname, 'repairs.go'), join(directory, 'repairs.go'));
  const changes = [
    ['server_help.go', /_, ok := FLWSrvr\((\w+), .*/g, 'ok := allServe($1)'],
    ['structs.go', /(\w+)\.Error\(\) == ".*out of range"/g, 'isOutOfRange($1)'],
  ] as const;
  for (const [file, pattern, replacement] of changes) {
    const path = join(directory, file);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(pattern, replacement));
  }
}
