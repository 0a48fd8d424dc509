import { fc } from '../../properties.ts';

/** Stand for the port of the server and the path of its program. */
export const PORT = 18_080;
export const PROGRAM = '/opt/server/hitch';

const url = `http://127.0.0.1:${PORT}/state`;
const code = (options: string): string => `curl ${options} -w '%{http_code}' ${url}`;

/** Most cases are usual; the others differ from them in one way that changes the meaning. */
function mostly<T>(usual: readonly T[], odd: readonly T[]): fc.Arbitrary<T> {
  return fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom(...usual) },
    { weight: 1, arbitrary: fc.constantFrom(...odd) },
  );
}

const test = mostly(
  [
    `curl -sf ${url}`,
    `curl -s -o /dev/null -m 9 "${url}"`,
    `curl -sS --fail $URL >/dev/null 2>&1`,
    `curl -s ${url} | grep -q primary`,
    `curl -fs \${URL} | grep -c 'is DOWN'`,
    `${code('-so /dev/null')} | grep -q 404`,
    `[ "$(${code('-s -o /dev/null')})" = 200 ]`,
    `[ "$(${code('-sf -o /dev/null')})" -ne 503 ]`,
    `timeout 9 bash -c '</dev/tcp/127.0.0.1/${PORT}'`,
    `pidof ${PROGRAM}`,
    `[ $(pidof ${PROGRAM} | wc -l) -eq 0 ]`,
    `pidof ${PROGRAM} >/dev/null && curl -sf ${url}`,
  ],
  [
    `curl -sfL ${url}`,
    `curl -sfI ${url}`,
    `curl -sf ${url} &>/dev/null`,
    `curl -s ${url} | grep -qv primary`,
    `curl -s ${url} | grep primary | wc -l`,
    `curl -s ${url} >/dev/null | grep -q primary`,
    `curl -so /dev/null ${url} | grep -q primary`,
    `curl -f ${url} 2>&1 | grep -q error`,
    `${code('-s')} | grep -q 200`,
    `[ "$(${code('-s -o /dev/null')})" -lt 500 ]`,
    `[ "$(${code('-s')})" = 200 ]`,
    `[[ "$(${code('-s -o /dev/null')})" == 200 ]]`,
    `[ "$(curl -s ${url})" = primary ]`,
    `[ $(pidof ${PROGRAM} | wc -l) -gt 1 ]`,
    `pidof ${PROGRAM} || curl -sf ${url}`,
  ],
);

const frame = mostly(
  [
    'T',
    'T\nexit $?',
    'T || exit 1',
    'T || die "no answer"\nexit 0',
    'T || { echo failed >&2; exit 2; }',
    'T && exit 0 || exit 1',
    'if T; then\n  exit 0 # fine\nelse\n  echo "it\'s dead"; exit 1\nfi',
    'if T; then exit 0; fi\nexit 1',
    'if ! T\nthen exit 1\nfi',
    'if T; then exit 1; fi',
    'T\nif [ $? -ne 0 ]; then exit 1; else exit 0; fi',
  ],
  [
    '! T',
    'T\nexit 0',
    'T\necho done',
    'T\nA=1',
    'T && exit 1',
    'T || exit 0',
    'T || exit 256',
    'T || echo failed; exit 1',
    'T\necho asked\nif [ $? -ne 0 ]; then exit 1; fi',
    'if T; then exit 0; fi',
    'if T; then exit 1; else exit 0; fi',
    'if ! T; then echo failed; fi',
    'exit 0\nT',
  ],
);

/** Check scripts of one or two tests, for sh or bash. */
export const scripts: fc.Arbitrary<string> = fc
  .record({
    shell: fc.constantFrom('sh', 'bash'),
    before: mostly(
      [''],
      [`pidof ${PROGRAM} || exit 1\n`, `curl -s ${url} || exit 1\n`, 'set -e\n'],
    ),
    test,
    frame,
    isStored: fc.boolean(),
  })
  .map(({ shell, before, test, frame, isStored }) => {
    const [, command] = (isStored && /^\[ "?(\$\(.*\))/.exec(test)) || [];
    const stored = command === undefined ? '' : `result=${command}\n`;
    const asked = command === undefined ? test : test.replace(command, '$result');
    const head = `#!/bin/${shell}\nURL="${url}"\ndie() {\n  echo "$*"\n  exit 1\n}\n`;
    return `${head}${before}${stored}${frame.replace('T', () => asked)}\n`;
  });
