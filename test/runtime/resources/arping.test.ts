import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import { Announcements } from '../../../src/runtime/resources/announcements.ts';
import { Launcher } from '../../../src/runtime/resources/launcher.ts';
import { removeScratch } from '../../remove-scratch.ts';

const held: HeldAddress = {
  instance: instanceId('vip'),
  address: '192.0.2.50',
  prefix: 24,
  device: 'eth0',
};

/** As that of iputils takes its options: `-s` is an address of IPv4. */
const iputils = `case "$*" in
  -h) echo "Usage: arping [options] <destination>" ;;
  -[UA]" -q -c 1 -I eth0 -s 192.0.2.50 192.0.2.50") echo "$1" >> "$0.sent" ;;
  *) echo "arping: invalid argument" >&2; exit 2 ;;
esac`;

/** As that of Thomas Habets does: `-s` is a hardware address, and no answer is an error. */
const habets = `case "$*" in
  -h) echo "ARPing 2.23, by Thomas Habets <thomas@habets.se>"; exit ;;
  "-U -q -c 1 -i eth0 -S 192.0.2.50 192.0.2.50") echo request >> "$0.sent" ;;
  "-U -P -q -c 1 -i eth0 -S 192.0.2.50 192.0.2.50") echo reply >> "$0.sent" ;;
  *) echo "arping: Weird MAC addr" >&2 ;;
esac
exit 1`;

describe('gratuitous ARP on a host without Perl', () => {
  let directory = '';
  let launcher: Launcher;
  let announcements: Announcements;
  let troubles: (string | undefined)[];

  const program = (): string => join(directory, 'arping');
  function install(script: string): void {
    writeFileSync(program(), `#!/bin/sh\n${script}\n`);
    chmodSync(program(), 0o755);
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-arping-'));
    vi.stubEnv('PATH', `${directory}:/nowhere`);
    for (const tool of ['sh', 'grep']) {
      const file = join(directory, tool);
      writeFileSync(file, `#!/bin/sh\nexec /bin/${tool} "$@"\n`);
      chmodSync(file, 0o755);
    }
    troubles = [];
    launcher = new Launcher();
    vi.spyOn(launcher, 'launch');
    const onChange = (_: HeldAddress, trouble: string | undefined): void => {
      troubles.push(trouble);
    };
    announcements = new Announcements({ launcher, onChange, perl: '/nowhere/perl' });
  });
  afterEach(async () => {
    announcements.close();
    // An announcement that has begun still writes to the directory.
    const launches = vi.mocked(launcher.launch).mock.results;
    await Promise.all(launches.map(async ({ value }) => (await value).ended));
    launcher.close();
    vi.unstubAllEnvs();
    removeScratch(directory);
  });

  test.each([
    ['iputils', iputils, ['-A', '-U']],
    ['Thomas Habets', habets, ['reply', 'request']],
  ])('is sent by the arping of %s', async (_, script, sent) => {
    install(script);
    announcements.announce([held]);
    const read = (): readonly string[] =>
      [...new Set(readFileSync(`${program()}.sent`, 'utf8').trim().split('\n'))].toSorted();
    await expect.poll(read, { timeout: 10_000 }).toEqual(sent);
    expect(troubles).toEqual([]);
  });

  test('that cannot be sent is reported, until it can be', async () => {
    announcements.announce([held]);
    await expect
      .poll(() => announcements.troubleOf(held), { timeout: 10_000 })
      .toBe(
        'no gratuitous ARP for 192.0.2.50, so other hosts may still use the old node for it: the command arping is missing: install iputils-arping',
      );
    install('exit 2');
    announcements.announceOnce([held]);
    await expect
      .poll(() => troubles.at(-1), { timeout: 10_000 })
      .toMatch(/: arping fails on eth0$/);
    install(iputils);
    announcements.announceOnce([held]);
    await expect.poll(() => troubles.at(-1), { timeout: 10_000 }).toBeUndefined();
  });
});
