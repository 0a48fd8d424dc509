import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { PreparedLooks } from '../../../src/runtime/resources/prepared-looks.ts';
import { readDevices } from '../ip-json.ts';

const vip = instanceId('vip');

describe('a look in advance', () => {
  let looks: PreparedLooks;
  let device: string;

  const taken = async (isUsable = true): Promise<string | undefined> =>
    (await looks.take(vip, () => isUsable))[0]?.name;

  beforeEach(async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    device = 'former';
    looks = new PreparedLooks({ look: async () => readDevices([{ ifname: device }]) });
    await looks.prepare(vip);
    device = 'present';
  });
  afterEach(() => void vi.useRealTimers());

  test('counts for one start', async () => {
    expect([await taken(), await taken()]).toEqual(['former', 'present']);
  });

  test('is repeated if the start cannot use it', async () => {
    expect(await taken(false)).toBe('present');
  });

  test('is repeated after a change of the network', async () => {
    looks.forget();
    expect(await taken()).toBe('present');
  });

  test('is repeated after a second', async () => {
    vi.advanceTimersByTime(1000);
    expect(await taken()).toBe('present');
  });
});
