import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { UpdateFarm } from './update-farm.ts';

let farm: UpdateFarm;
beforeAll(async () => {
  farm = await UpdateFarm.up('rolling');
}, 300_000);
afterAll(() => farm?.cluster.down());

describe('three copies behind a farm', { timeout: 180_000 }, () => {
  it('lose no request while they get a new version', async () => {
    const { failures, answers } = await farm.withClients(() => farm.update());
    expect([failures, Object.keys(answers)]).toEqual([{}, ['v0', 'v1']]);
  });

  it('lose no request to a version that answers with errors', async () => {
    const { failures } = await farm.withClients(async () => {
      const { error } = await farm.breakWith('errors');
      expect(error).toMatch(/web does not answer on alpha 20 s after its start: .*500/);
    });
    expect(failures).toEqual({});
  });

  it('do not restart for a secret that is set to the same value, and do for a new one', async () => {
    const gamma = farm.cluster.host('gamma');
    const shell = (line: string): Promise<string> =>
      gamma.execOrThrow(['sh', '-c', line], { timeoutMs: 120_000 });
    await farm.settleFor('1s');
    await shell('echo one | holdfast secret set key');
    await shell('holdfast resource set web with.environment=KEY=/etc/holdfast/secrets/key --wait');
    expect(await shell('echo one | holdfast secret set key')).toMatch(/^unchanged/);
    const since = await farm.cluster.lastEvent();
    const { failures } = await farm.withClients(async () => {
      expect(await shell('echo two | holdfast secret set key')).toContain('webs restarts with it');
      await farm.cluster.untilEvent(({ what }) => what.kind === 'update-ended', since);
    });
    expect(failures).toEqual({});
    const events = await shell('holdfast events -n 100');
    expect(events.match(/stop web:\d.*the secret key of web has a new value/g)).toHaveLength(3);
  });

  it('finish an update when the leader loses its power', async () => {
    await farm.updateWithPowerOff();
    expect(await farm.versions()).toEqual([farm.version, farm.version]);
  });
});
