import { describe, expect, test } from 'vitest';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';

const head = 'cluster: demo\nresources: { web: { agent: "systemd:web" } }\nalerts:\n';

function problems(alert: string): readonly string[] {
  const read = readConfig(`${head}  a: ${alert}\n`);
  return read.kind === 'valid' ? [] : read.problems.map(problemText);
}

describe('alerts in the file', () => {
  test('are written as they were read', () => {
    const text = `${head}  ops: { mail: [ops@example.org, root] }
  old: { script: /usr/share/pacemaker/alerts/alert_file.sh, to: [/var/log/x], time-format: "%T", with: { debug_exec_order: "false" } }
  chat: { webhook: /etc/holdfast/alerts/chat, on: [node, change], nodes: [alpha], secrets: { authorization: /etc/holdfast/alerts/t } }
  log: { syslog: local0, to: ["loghost:514"], resources: [web], timeout: 5s, give-up-after: 1d }
`;
    const read = readConfig(text);
    if (read.kind === 'invalid') throw new Error(read.problems.map(problemText).join('\n'));
    const again = readConfig(writeConfig(read.config));
    expect(again).toEqual(read);
    expect(read.config.alerts).toHaveLength(4);
  });

  test.each([
    ['{ on: [node] }', /has no channel.*script, mail, webhook, syslog/],
    ['{ mail: [root], syslog: daemon }', /mail and syslog/],
    ['{ mail: ["-oQ/tmp x"] }', /is not a mail address/],
    ['{ mail: ["a@b, c@d"] }', /is not a mail address/],
    ['{ script: ../x }', /must be the absolute path/],
    ['{ syslog: local9 }', /is no facility/],
    ['{ syslog: daemon, to: ["-x"] }', /must be HOST or HOST:PORT/],
    ['{ webhook: "ftp://x" }', /https/],
    ['{ mail: [root], to: [x] }', /'?to'?.*has no effect for mail|has no effect for mail/],
    ['{ mail: [root], on: [nodes] }', /must be one of node, fencing/],
    ['{ mail: [root], resources: [wbe] }', /did you mean 'web'/],
    [
      '{ script: /x, with: { trap_community: public } }',
      /a secret must not be in the configuration/,
    ],
    ['{ webhook: "https://x/", with: { Authorization: Bearer x } }', /a secret must not be/],
    ['{ script: /x, timeot: 5s }', /did you mean 'timeout'/],
  ])('%s is refused with the way out', (alert, words) => {
    expect(problems(alert).join('\n')).toMatch(words);
  });
});
