import { expect, test } from 'vitest';
import { causeLine } from '../../../src/runtime/resources/last-words.ts';

test.each([
  [
    'nginx',
    '2026/12/20 08:27:46 [emerg] 383#383: unknown directive "oops" in /etc/nginx/nginx.conf:84\nnginx: configuration file /etc/nginx/nginx.conf test failed\n',
    '[emerg] 383#383: unknown directive "oops" in /etc/nginx/nginx.conf:84',
  ],
  [
    'haproxy',
    "[NOTICE]   (612) : haproxy version is 2.6.12\n[ALERT]    (612) : config : parsing [/etc/haproxy/haproxy.cfg:36] : unknown keyword 'oops'\n[ALERT]    (612) : config : Fatal errors found in configuration.\n",
    "[ALERT]    (612) : config : parsing [/etc/haproxy/haproxy.cfg:36] : unknown keyword 'oops'",
  ],
  [
    'postgres',
    '2026-12-20 08:27:46.123 UTC [77] LOG:  starting PostgreSQL 15\n2026-12-20 08:27:46.125 UTC [77] FATAL:  could not create lock file "postmaster.pid"\n2026-12-20 08:27:46.126 UTC [77] LOG:  database system is shut down\n',
    '[77] FATAL:  could not create lock file "postmaster.pid"',
  ],
  ['who names no error', 'trying\ngave up\n\n', 'gave up'],
  ['a terminal', '\u001b[31mError\u001b[0m: \u0007bad', 'Error: bad'],
  ['nobody', '\n', undefined],
])('the words of %s that tell why it failed', (_who, text, words) => {
  expect(causeLine(text)).toBe(words);
});
