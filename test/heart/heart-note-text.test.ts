import { expect, test } from 'vitest';
import { heartNoteText } from '../../src/heart/heart-note-text.ts';
import { instanceId } from '../../src/model/ids.ts';

test('nobody is told that everything is stopped where something cannot be', () => {
  const note = { kind: 'put-down', incarnation: 5, tookMs: 3.7 } as const;
  expect(heartNoteText({ ...note, except: [] }, true)).toEqual({
    urgency: 'notice',
    text: 'stopped all exclusive resources in 4 ms',
  });
  expect(heartNoteText({ ...note, except: [instanceId('vm')] }, true)).toEqual({
    urgency: 'warning',
    text: 'stopped all exclusive resources in 4 ms except vm: the end of the lease cannot stop these',
  });
});

test('the end of a lease announces a stop only if there is one', () => {
  const note = { kind: 'lease-ended', incarnation: 5 } as const;
  expect(heartNoteText(note, true)?.text).toContain('stopping all resources');
  expect(heartNoteText({ ...note, keeps: true }, true)?.text).toContain('resources continue');
  expect(heartNoteText({ ...note, isDisarmed: true }, true)?.text).toContain('keep running');
});
