import { expect, test } from 'vitest';
import { namesOneOf } from '../../src/model/text/names-in-text.ts';

test('a name stands for itself, not for a part of another word', () => {
  for (const text of ['start ip on alpha', 'ip: taken', 'stopped ip.', 'ip', '(ip)', 'x ip:0 y']) {
    expect(namesOneOf(text, ['ip']), text).toBe(true);
  }
  for (const text of ['description', 'ip-backup is up', 'my-ip', 'ip.old', 'zip', '']) {
    expect(namesOneOf(text, ['ip']), text).toBe(false);
  }
  expect(namesOneOf('ip-backup, then ip', ['web', 'ip'])).toBe(true);
});
