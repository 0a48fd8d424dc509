import { describe, expect, test } from 'vitest';
import { Redactor, withoutSecrets } from '../../src/model/security/redactor.ts';
import { fc } from '../properties.ts';

describe('a redactor', () => {
  const secret = `it's "x"\\7&ü`;

  test('knows a secret in every way in which it is written', () => {
    const { redact } = bound([secret]);
    for (const text of [
      secret,
      JSON.stringify({ a: secret }),
      JSON.stringify(JSON.stringify([secret])),
      `with: { x: 'it''s "x"\\7&ü' }`,
      `curl https://h/?p=${encodeURIComponent(secret)}`,
      `Authorization: ${Buffer.from(secret).toString('base64')}`,
      Buffer.from(secret).toString('hex'),
    ]) {
      const left = redact(text);
      expect(left, text).toContain('***');
      expect(left.includes('\\7&') || left.includes('%22x'), left).toBe(false);
    }
  });

  test('takes out what programs name, whether it is known or not', () => {
    const { redact } = bound([]);
    expect(redact('mysql --password=abc -h x')).toBe('mysql --password=*** -h x');
    expect(redact('PGPASSWORD="a b" psql')).toBe('PGPASSWORD=*** psql');
    expect(redact('{"api_key": "abc", "n": 1}')).toBe('{"api_key": "***", "n": 1}');
    expect(redact('amqp://bob:abc@mq/')).toBe('amqp://bob:***@mq/');
    const key = '-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----';
    expect(redact(`a\n${key}\nb`)).toBe('a\n***\nb');
  });

  test('leaves what only says where a secret is, and ordinary words', () => {
    const { redact } = bound(['ab', 'x']);
    for (const text of [
      'password: /etc/holdfast/ipmi.secret',
      'token: true',
      'about a table, xs',
      'the password was refused',
    ]) {
      expect(redact(text)).toBe(text);
    }
    expect(redact('login ab with x')).toBe('login *** with ***');
  });

  test('leaves nothing of any secret', () => {
    const value = fc.string({ minLength: 4, maxLength: 20 }).filter((text) => text.trim() !== '');
    fc.assert(
      fc.property(value, fc.string(), (hidden, other) => {
        fc.pre(!'"{}:,logpassword***'.includes(hidden) && !'***'.includes(hidden.trim()));
        const left = bound([hidden]).redact(JSON.stringify({ log: `${other}${hidden}` }));
        expect(left.includes(JSON.stringify(hidden).slice(1, -1))).toBe(false);
      }),
    );
  });

  function bound(secrets: readonly string[]): { readonly redact: (text: string) => string } {
    const redactor = new Redactor(secrets);
    return { redact: (text) => redactor.redact(text) };
  }
});

describe('a password on a command line', () => {
  test.each([
    ['backup --password hush7 --all', 'backup --password *** --all'],
    ['sh -c "backup --password hush7"', 'sh -c "backup --password ***"'],
    ['environment=DB_PASSWORD=hush7 user=app', 'environment=DB_PASSWORD=*** user=app'],
    ['with="PASS=hush7 LANG=C"', 'with="PASS=*** LANG=C"'],
    ['MYSQL_PWD=hush7 mysqldump', 'MYSQL_PWD=*** mysqldump'],
    ["curl -H 'Authorization: Bearer hush' x", "curl -H 'Authorization: Bearer ***' x"],
    ['curl -u ann:hush7 http://x/', 'curl -u ann:*** http://x/'],
    ['mysql -u app -phush7 shop', 'mysql -u app -p*** shop'],
    ['redis-cli -h x -a hush7 ping', 'redis-cli -h x -a *** ping'],
    ['sshpass -p hush7 ssh x', 'sshpass -p *** ssh x'],
    ['ipmitool -U admin -P hush7 power', 'ipmitool -U admin -P *** power'],
  ])('%s is masked, also inside JSON, which stays valid', (line, shown) => {
    expect(withoutSecrets(line)).toBe(shown);
    expect(JSON.parse(withoutSecrets(JSON.stringify({ line })))).toEqual({ line: shown });
  });

  test.each([
    'ssh -p 22 root@alpha',
    'docker run -u 1000:1000 web',
    'backup --password-file /etc/holdfast/password',
    'holdfast cluster token --valid 1h',
    'the bearer of bad news',
  ])('%s has none', (line) => {
    expect(withoutSecrets(line)).toBe(line);
  });
});

test('a value is masked in the trace of a shell, by its lines, and where values overlap', () => {
  const redactor = new Redactor(["Zq7'x9Secret", 'first line\nsecond line', 'abcdef', 'defghi']);
  const text = "+ A='Zq7'\\''x9Secret' B=abcdefghi: bad second line, token=other";
  expect(redactor.withoutValues(text)).toBe("+ A='***' B=***: bad ***, token=other");
});
