import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../src/model/text/shell-words.ts';
import { runIn, type Suite, serverScript } from './suite.ts';

/** The groups of tests that talk to a server, by their files. The others use mocks, `reconfig`, or a JAAS file. */
const groups = {
  TestClient: 'Zookeeper_simpleSystem',
  TestMulti: 'Zookeeper_multi',
  TestClientRetry: 'Zookeeper_clientretry',
  TestLogClientEnv: 'Zookeeper_logClientEnv',
  TestReadOnlyClient: 'Zookeeper_readOnly',
};
const helpers = [
  ...['TestDriver', 'Util', 'ThreadingUtil', 'LibCSymTable'],
  ...['MocksBase', 'LibCMocks', 'PthreadMocks', 'ZKMocks'],
];

/** ZooKeeper's own client in C, with threads, without TLS and SASL. */
export const cSuite: Suite = {
  name: 'C',
  source: 'zookeeper',
  async build(source) {
    const client = join(source, 'zookeeper-client/zookeeper-client-c');
    allowBusyMachine(join(client, 'tests/TestClient.cc'));
    const generated = join(client, 'generated');
    mkdirSync(generated);
    const records = join(source, 'zookeeper-jute/src/main/resources/zookeeper.jute');
    const compiler = [
      '/usr/share/java/zookeeper-jute.jar',
      'org.apache.jute.compiler.generated.Rcc',
    ];
    await runIn(generated, 'java', '-cp', ...compiler, '-l', 'c', records);
    const without = ['-DWANT_CPPUNIT=OFF', '-DWITH_OPENSSL=OFF', '-DWITH_CYRUS_SASL=OFF'];
    await runIn(client, 'cmake', '-B', 'built', ...without);
    await runIn(client, 'cmake', '--build', 'built', '--target', 'zookeeper');
    const wrapped = ['wrappers.opt', 'wrappers-mt.opt'].flatMap((file) =>
      readFileSync(join(client, 'tests', file), 'utf8')
        .trim()
        .split(/\s+/),
    );
    const program = join(client, 'built/zktest');
    await runIn(
      client,
      ...['g++', '-std=c++11', '-w', '-o', program, '-DTHREADED', '-DUSE_STATIC_LIB'],
      // One of the files lacks it.
      ...['-include', 'time.h'],
      // A shell reads it.
      `-DZKSERVER_CMD=${JSON.stringify(shellWord(serverScript))}`,
      ...['.', 'include', 'generated', 'built/include'].map((path) => `-I${path}`),
      ...[...helpers, ...Object.keys(groups)].map((name) => `tests/${name}.cc`),
      ...[
        'built/libzookeeper.a',
        'built/libhashtable.a',
        '-lcppunit',
        '-ldl',
        '-pthread',
        ...wrapped,
      ],
    );
    return Object.values(groups).map((group) => [program, group]);
  },
  // Some tests print their log between their name and their result.
  results: (output) =>
    output.split(/^(?=Zookeeper_\w+::)/m).flatMap((text) => {
      const test = /^Zookeeper_\w+::\w+?(?=Log Message|\W)/.exec(text)?.[0];
      return test === undefined ? [] : [[test, / : elapsed \d+ : OK$/m.test(text)] as const];
    }),
  differences: {
    'Zookeeper_multi::testBigAsyncMulti': 'a request above `request-size` gets an error',
    'Zookeeper_readOnly::testReadOnly': 'a server that has never had data serves no client',
  },
};

/** `testAuth` wants an answer within 2 ms, which even a ping misses on a busy machine. It gets 500 ms. */
function allowBusyMachine(file: string): void {
  const text = readFileSync(file, 'utf8');
  writeFileSync(
    file,
    text.replace(/(completion_timestamp\) < )2\b/, (_, start) => `${start}500`),
  );
}
