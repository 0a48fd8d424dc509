import { expect, it } from 'vitest';
import { deviceIn } from '../../../src/features/volumes/host/drbd-state.ts';
import { StuckRequests } from '../../../src/features/volumes/host/stuck-requests.ts';

const counters = (open: string) =>
  `    ns:0 nr:65496 dw:65496 dr:0 al:8 bm:0 ${open} ep:1 wo:f oos:0`;
const idle = counters('lo:0 pe:0 ua:0 ap:0');
/** As Linux 6.1 prints it. */
const devices = `version: 8.4.11 (api:1/proto:86-101)
srcversion: B536C32A3EADA868561EFD9 
 0: cs:Unconfigured

900: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s-----
${counters('lo:0 pe:0 ua:0 ap:1')}
901: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
${idle}
	[==>.................] sync'ed: 17.7% (54272/65496)K
902: cs:StandAlone ro:Secondary/Unknown ds:Consistent/DUnknown   r----s
${idle}
903: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
${counters('lo:0 pe:0 ua:0 ap:1')}
904: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
${counters('lo:1 pe:0 ua:0 ap:1')}
905: cs:WFReportParams ro:Primary/Unknown ds:UpToDate/Outdated C r-----
${counters('lo:1 pe:0 ua:0 ap:1')}
`;

it('reads each device from its own lines', () => {
  expect(deviceIn(devices, 0)).toBeUndefined();
  expect(deviceIn(devices, 900)).toEqual({
    link: 'seeking',
    isPrimary: true,
    isPeerPrimary: false,
    disk: 'current',
    peerDisk: 'unknown',
    isFrozen: true,
  });
  expect(deviceIn(devices, 901)).toMatchObject({ link: 'syncing', disk: 'partial', percent: 17 });
  expect(deviceIn(devices, 902)).toMatchObject({ link: 'none', disk: 'unproven', isFrozen: false });
});

const flushWith = (local: string) =>
  `0x5\t0\t0\tW\t21040\t-\t21040\t-\t-\t-\t0x00000002\tmaster: pending\tlocal: ${local}\tnet: -\n`;

function stuckAtMs(minors: readonly number[], oldest: string | undefined, isWaiting = false) {
  const kernel = { oldestRequests: () => oldest, isReceiverWaiting: () => isWaiting };
  const times = Array.from({ length: 300 }, (_, at) => at * 200);
  return minors.map((minor) => {
    const requests = new StuckRequests();
    return times.find((atMs) => requests.isStuck(devices, minor, atMs, kernel));
  });
}

it('takes a request for lost only if it has long waited neither for the disk, the peer nor a thaw', () => {
  const lost = flushWith('suspended completed|ok');
  expect(stuckAtMs([900, 901, 904], lost)).toEqual([undefined, undefined, undefined]);
  expect(stuckAtMs([903, 905], lost)).toEqual([20_000, 20_000]);
});

it('does not take a flush that a slow disk still works on for a lost one', () => {
  expect(stuckAtMs([903, 905], flushWith('pending'))).toEqual([undefined, undefined]);
  expect(stuckAtMs([903, 905], undefined)).toEqual([20_000, undefined]);
});

it('finds a lost request without debugfs if only a new connection uses the disk', () => {
  expect(stuckAtMs([900, 903, 905], undefined, true)).toEqual([undefined, 20_000, 20_000]);
});
