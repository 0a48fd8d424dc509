import { expect, test } from 'vitest';
import { alertsBody } from '../../../src/features/alerts/config.ts';
import { imported, pairs } from '../../import/pacemaker/support.ts';

const select = (kinds: string): string => `<select>${kinds}</select>`;
const attributes = (id: string, texts: Readonly<Record<string, string>>): string =>
  `<instance_attributes id="${id}">${pairs(texts)}</instance_attributes>`;
const meta = (id: string, texts: Readonly<Record<string, string>>): string =>
  `<meta_attributes id="${id}">${pairs(texts)}</meta_attributes>`;

test('alerts of Pacemaker are scripts with their recipients, choices and settings; secrets go to files', () => {
  const { config, said } = imported({
    more: `<alerts>
      <alert id="snmp" path="/usr/share/pacemaker/alerts/alert_snmp.sh">
        ${select('<select_nodes/><select_fencing/><select_attributes/>')}
        ${meta('m', { timeout: '15s', 'timestamp-format': '%F' })}
        ${attributes('i', { trap_version: '2c', trap_community: 'hush' })}
        <recipient id="r" value="192.0.2.1"/><recipient id="s" value="192.0.2.2"/>
      </alert>
      <alert id="off" path="/x">${meta('n', { enabled: 'false' })}</alert>
    </alerts>`,
  });
  expect(alertsBody(config.alerts)).toEqual({
    snmp: {
      script: '/usr/share/pacemaker/alerts/alert_snmp.sh',
      to: ['192.0.2.1', '192.0.2.2'],
      on: ['node', 'fencing'],
      with: { trap_version: '2c' },
      secrets: { trap_community: '/etc/holdfast/alerts/snmp-trap_community' },
      timeout: '15s',
      'time-format': '%F',
    },
  });
  // What is said of the rest of the file is not about alerts.
  expect(said.filter((note) => note.includes('alert')).toSorted()).toEqual([
    ': alert off: it was disabled',
    'alerts.snmp: changes of attributes are not events here',
    'alerts.snmp: write the value of trap_community into /etc/holdfast/alerts/snmp-trap_community on each node',
  ]);
});

test('an alert for changes of attributes alone does not become one for everything', () => {
  const chosen = select('<select_attributes><attribute id="a" name="pingd"/></select_attributes>');
  const more = `<alerts><alert id="rare" path="/x">${chosen}</alert></alerts>`;
  const { config, said } = imported({ more });
  expect(config.alerts).toBeUndefined();
  expect(said.join()).toContain('alert rare: it was for changes of attributes only');
});

test('a recipient with settings of its own becomes an alert of its own', () => {
  const own = `<recipient id="r" value="ann">${attributes('ra', { from: 'night' })}</recipient>`;
  const more = `<alerts><alert id="mail" path="/x">${attributes('a', { from: 'day', host: 'h' })}
    <recipient id="s" value="ben"/>${own}</alert></alerts>`;
  expect(alertsBody(imported({ more }).config.alerts)).toEqual({
    mail: { script: '/x', to: ['ben'], with: { from: 'day', host: 'h' } },
    'mail-2': { script: '/x', to: ['ann'], with: { from: 'night', host: 'h' } },
  });
});

test('a disabled recipient gets no alerts, nor does anybody where all are disabled', () => {
  const off = (id: string, value: string, enabled: string): string =>
    `<recipient id="${id}" value="${value}">${meta(`${id}m`, { enabled })}</recipient>`;
  const { config, said } = imported({
    more: `<alerts>
      <alert id="mail" path="/x"><recipient id="a" value="ann"/>${off('b', 'ben', 'false')}</alert>
      <alert id="page" path="/x">${off('c', 'cid', 'false')}${off('d', 'dan', 'disabled')}</alert>
      <alert id="log" path="/x"/>
    </alerts>`,
  });
  expect(alertsBody(config.alerts)).toEqual({
    mail: { script: '/x', to: ['ann'] },
    log: { script: '/x' },
  });
  expect(said).toContain("alerts.mail: recipient 'ben' was disabled");
  expect(said).toContain("alerts.page: recipient 'cid' was disabled");
});
