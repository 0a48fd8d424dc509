import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import { linesText } from '../../../src/import/notes.ts';
import { textFile } from './samples.ts';

/** Imports a text with `;` for the ends of its lines. */
function imported(text: string): { readonly farms: readonly object[]; readonly warnings: string } {
  const result = importKeepalived([textFile(text.replaceAll(';', '\n'))]);
  expect(result.problems).toEqual([]);
  const warnings = result.notes
    .filter(({ needsDecision }) => needsDecision)
    .map((note) => `${linesText(note)}: ${note.text}`);
  return { farms: Object.values(parse(result.text).farms ?? {}), warnings: warnings.join('\n') };
}

const server = (settings: string, first: string = '', second: string = first): string =>
  `virtual_server 192.0.2.1 80 {;${settings};real_server 10.0.0.1 8080 {;${first};};real_server 10.0.0.2 8080 {;${second};};}`;

test.each<[string, string, object]>([
  ['lb_algo wrr', 'weight 3', { algorithm: 'roundrobin', weights: { '10.0.0.2:8080': 3 } }],
  ['lb_algo rr', 'weight 3', expect.not.objectContaining({ weights: expect.anything() })],
  ['lvs_sched fo', 'weight 3', { algorithm: 'first', to: ['10.0.0.2:8080', '10.0.0.1:8080'] }],
  ['', 'weight 0', { drained: ['10.0.0.2:8080'] }],
  [
    'lb_kind DR;sorry_server 10.0.0.9 81',
    '',
    { to: ['10.0.0.1:80', '10.0.0.2:80'], fallback: ['10.0.0.9:80'] },
  ],
  ['persistence_timeout', '', { sticky: 'address', 'sticky-for': '6min' }],
  ['protocol UDP;persistence_timeout 9', '', { algorithm: 'hash', 'client-address': 'source' }],
  ['protocol UDP;lb_kind DR', '', expect.not.objectContaining({ 'client-address': 'source' })],
])('a virtual server with %j, and %j for its second back end', (settings, second, farm) => {
  expect(imported(server(settings, '', second)).farms).toMatchObject([farm]);
});

test.each<[string, string, object]>([
  ['delay_loop 6', 'TCP_CHECK {;connect_port 81;retry 4;}', { port: 81, every: '6s', fall: 5 }],
  [
    'virtualhost a.example',
    'HTTP_GET {;url {;path /up;};}',
    { http: '/up', host: 'a.example', status: '200-299' },
  ],
  [
    'connect_timeout 2',
    'SSL_GET {;url {;status_code 200 401-403;};}',
    { https: '/', status: '200, 401-403', timeout: '2s' },
  ],
  ['', 'SMTP_CHECK {;helo_name lb.example;}', { smtp: 'lb.example' }],
  ['protocol UDP', 'DNS_CHECK {;name example.org;}', { dns: 'example.org', fall: 4 }],
  ['protocol UDP', 'TCP_CHECK {;}', { port: 8080 }],
  [
    '',
    'MISC_CHECK {;misc_path "curl -sf http://10.0.0.1:81/up";}',
    { http: '/up', port: 81, fall: 1 },
  ],
])('with %j, the checker %j', (settings, checker, check) => {
  const second = checker.replace('10.0.0.1', '10.0.0.2');
  const { farms, warnings } = imported(server(settings, checker, second));
  expect(farms).toMatchObject([{ check }]);
  expect(warnings).not.toMatch(/_CHECK|_GET/);
});

test('a group becomes a farm for each port, and sticky farms get ports of their own', () => {
  const group = 'virtual_server_group G {;192.0.2.1-2 80;192.0.2.1 443;}';
  const text = `${group};virtual_server group G {;persistence_timeout 60;real_server 10.0.0.1 {;};}`;
  expect(imported(text).farms).toMatchObject([
    { listen: ['192.0.2.1:80', '192.0.2.2:80'], to: '10.0.0.1:80' },
    { listen: ['192.0.2.1:443'], to: '10.0.0.1:443', 'sticky-port': 7411 },
  ]);
});

test.each([
  [
    server('', 'MISC_CHECK {;misc_path /opt/check;}'),
    'lines 4, 9: MISC_CHECK: balancers run no programs',
  ],
  [server('lb_kind DR'), 'Without direct routing'],
  [server('protocol SCTP'), 'farms have only TCP and UDP'],
  [server('').replace('192.0.2.1 80', 'fwmark 7'), 'line 1: fwmark 7: a farm listens at addresses'],
  [server('').replace(' 80 ', ' 0 '), 'line 1: virtual_server 192.0.2.1 0: a farm listens'],
  [server('protocol UDP').replace('10.0.0.2', '127.0.0.1'), 'is a loopback address'],
  ['virtual_server 192.0.2.1 80 {;}', 'it is no valid farm'],
])('%j gets a warning', (text, words) => {
  expect(imported(text).warnings).toContain(words);
});

test('back ends at the port of the farm get a warning, because they may run on the balancers', () => {
  const conflict = 'must not listen on all addresses at port 80';
  expect(imported(server('lb_kind DR')).warnings).toContain(conflict);
  expect(imported(server('lb_kind NAT')).warnings).not.toContain(conflict);
});
