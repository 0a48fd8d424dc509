import { describe, expect, test } from 'vitest';
import { importedConfig } from '../../../src/features/adopt/cli/imported-config.ts';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';

function cibWith(password: string): string {
  const pair = (id: string, name: string, value: string): string =>
    `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`;
  return `<cib><configuration>
    <crm_config/>
    <nodes><node id="1" uname="alpha"/><node id="2" uname="bravo"/></nodes>
    <resources>
      <primitive id="ipmi" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi-with">
          ${pair('ipmi', 'pcmk_host_list', 'alpha')}${pair('ipmi', 'password', password)}
        </instance_attributes>
      </primitive>
    </resources>
    <constraints/>
    <alerts>
      <alert id="mail" path="/usr/bin/true">
        <instance_attributes id="mail-with">${pair('mail', 'password', 'letters')}</instance_attributes>
      </alert>
    </alerts>
  </configuration></cib>`;
}

describe('the passwords of a CIB', () => {
  test('become secrets for adopt, and are in no text', async () => {
    const cib = cibWith("it's $ecret");
    const { text, lines, secrets } = await importedConfig({ kind: 'pacemaker', cib });
    expect(Object.fromEntries(secrets)).toEqual({
      'ipmi-password': "it's $ecret",
      'mail-password': 'letters',
    });
    expect(text).toContain('password: ipmi-password');
    expect([text, ...lines].join()).not.toMatch(/\$ecret|letters|write the value/);
  });

  test.each(['lrm://', ''])('need a file if the CIB has only "%s"', async (value) => {
    const { text, secrets } = await importedConfig({ kind: 'pacemaker', cib: cibWith(value) });
    expect([...secrets.keys()]).toEqual(['mail-password']);
    expect(text).toContain('write the value of password into /etc/holdfast/fence/ipmi-password');
  });

  test('need files after an import, which stores nothing', () => {
    const result = importCib(cibWith('sesame'), 0);
    expect(result.text).toContain('password: /etc/holdfast/fence/ipmi-password');
    expect(JSON.stringify(result)).not.toContain('sesame');
  });
});
