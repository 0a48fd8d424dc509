import { describe, expect, test } from 'vitest';
import { debianReleases } from '../lab/machine-image.ts';
import { AdoptedPair } from './adopted-pair.ts';
import { startPacemakerPair } from './former-pairs.ts';
import { until } from './machine-cluster.ts';

const survived =
  /(?: {2}\w+: with Pacemaker all services continue; with holdfast all services continue\n){2}/;

function pairOf(release: (typeof debianReleases)[number], hasFencing: boolean): AdoptedPair {
  const start = (lab: Parameters<typeof startPacemakerPair>[0]) =>
    startPacemakerPair(lab, hasFencing);
  return new AdoptedPair({ name: 'adopt-pcmk2', manager: 'pacemaker', release, start });
}

function survivesBothWays(pair: AdoptedPair): void {
  test('survives each power-off after finish, as that has said', async () => {
    expect(await pair.run(0, 'adopt', 'finish', '--yes')).toMatch(survived);
    await pair.survives();
    expect(await pair.parts.adoption.acting()).toEqual(['holdfast']);
  });

  test('survives each power-off after undo', async () => {
    await pair.run(0, 'adopt', 'undo', '--yes');
    await pair.survives();
    expect(await pair.parts.adoption.acting()).toEqual(['pacemaker']);
  });
}

/** Takes over, and gives back while a node is off that the cluster can do without. */
async function undoWithoutNode(pair: AdoptedPair, ...flags: readonly string[]): Promise<void> {
  const { adoption, cluster, power } = pair.parts;
  await pair.run(0, 'adopt', 'finish', '--yes', ...flags);
  await pair.untilWhole();
  const { leader } = (await adoption.status()).raft;
  const off = pair.host(leader === 'alpha' ? 'bravo' : 'alpha');
  await power.switchOff(off.name);
  await until('it is down', async () => {
    return (await adoption.status()).facts.members.some(({ presence }) => presence === 'down');
  });
  await pair.untilServed(off);
  const processes = await cluster.processIds();
  expect(await pair.run(112, 'adopt', 'undo', '--yes')).toContain(
    'the former manager has the services',
  );
  await pair.sh(`${leader}`, 'crm_resource --wait');
  expect([await adoption.acting(), await cluster.processIds()]).toEqual([['pacemaker'], processes]);
  await power.switchOn(off.name);
  await adoption.allJoined();
  expect(await pair.owners()).toEqual([leader]);
  await pair.run(0, 'adopt', 'undo', '--yes');
  await pair.untilWhole();
}

describe.each(debianReleases)('a pair of Pacemaker on %s, without fencing', (release) => {
  const pair = pairOf(release, false);
  let ways = '';

  test('finish refuses with the choice, and so do a dry run and status', async () => {
    expect(await pair.adopt()).toContain('if ip and web write no shared data');
    ways = await pair.run(111, 'adopt', 'finish', '--yes');
    const outlook =
      /If a node fails:\n[\s\S]*--accept-outage\n(?=alpha)/.exec(ways)?.[0] ?? expect.fail();
    expect(outlook).toContain(
      'alpha: with Pacemaker all services continue; with holdfast ip and web stop',
    );
    expect(await pair.run(111, 'adopt', 'finish', '--dry-run')).toContain(outlook);
    const status = await pair.run(0, 'adopt', 'status');
    expect(status).toContain(outlook.replaceAll('Pacemaker', 'pacemaker'));
    expect(status).not.toContain('next: holdfast adopt finish');
    expect(await pair.parts.adoption.traces()).toEqual({ alpha: '', bravo: '' });
  });

  test('--accept-outage takes over, and undo works while a node is off', async () => {
    await undoWithoutNode(pair, '--accept-outage');
  });

  test('one proposed command declares all resources stateless', async () => {
    await pair.sh('alpha', /no shared data: (.*)/.exec(ways)?.[1] ?? expect.fail());
    expect(await pair.run(0, 'adopt', 'finish', '--dry-run')).toMatch(survived);
  });

  survivesBothWays(pair);
});

describe.each(debianReleases)('a pair of Pacemaker on %s, with fencing', (release) => {
  const pair = pairOf(release, true);

  test('adopt has stored the passwords, and finish needs a passed test of each device', async () => {
    expect(await pair.sh('bravo', 'holdfast config show')).not.toContain('sesame');
    expect(await pair.run(0, 'adopt', 'finish', '--dry-run')).toMatch(survived);
    pair.parts.power.setMode('', 'refuses');
    expect(await pair.run(111, 'adopt', 'finish', '--yes')).toMatch(
      /no passed test of the fence device fence-bravo: .*wrong password/,
    );
    pair.parts.power.heal();
  });

  survivesBothWays(pair);

  test('undo works while a node is off', async () => {
    // After a reboot by its device the node would be back.
    const edit = `sed 's/^fencing:$/&\\n  action: "off"/'`;
    await pair.sh('alpha', `holdfast config show | ${edit} | holdfast apply -f - --yes`);
    await undoWithoutNode(pair);
  });
});
