import { expect, test } from 'vitest';
import { maskSecrets } from '../../src/model/security/mask-secrets.ts';

const mask = (value: string): string => `<${value.length}>`;

test('values of parameters with secret names are masked, wherever parameters stand', () => {
  const data = {
    parameters: { ip: '10.0.0.1', admin_password: 'abc', passwd: 'abcd', ssh_key: 'x', keys: 'y' },
    list: [{ with: { secret: 'ab', bypass: 'no', auth_token: 'abcdef' } }],
    password: 'outside of parameters, a name like another',
  };
  expect(maskSecrets(data, mask)).toEqual({
    parameters: { ip: '10.0.0.1', admin_password: '<3>', passwd: '<4>', ssh_key: '<1>', keys: 'y' },
    list: [{ with: { secret: '<2>', bypass: 'no', auth_token: '<6>' } }],
    password: 'outside of parameters, a name like another',
  });
});

test('what is not a text stays as it is', () => {
  expect(maskSecrets({ parameters: { secret: 7, nothing: undefined } }, mask)).toEqual({
    parameters: { secret: 7, nothing: undefined },
  });
});
