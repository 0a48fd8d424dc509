import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { NodeLoad } from '../../src/model/nodes/load.ts';
import { LoadMeter } from '../../src/runtime/load-meter.ts';

/** A directory with the files of /proc that the meter reads. */
function fakeProc(): { readonly proc: string; write(name: string, text: string): void } {
  const proc = mkdtempSync(join(tmpdir(), 'holdfast-load-'));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  mkdirSync(join(proc, 'pressure'));
  return { proc, write: (name, text) => writeFileSync(join(proc, name), text) };
}

function meterOf(proc?: string): () => Promise<NodeLoad> {
  const loads: NodeLoad[] = [];
  const onLoad = (load: NodeLoad): void => void loads.push(load);
  const meter = new LoadMeter({ disks: () => [], onLoad, ...(proc === undefined ? {} : { proc }) });
  return async () => {
    await meter.measure(['/', '/no/such/directory']);
    return loads.at(-1) as NodeLoad;
  };
}

describe('the load of a host', () => {
  it('is the busy share since the last measurement, the memory in use, and the stalled share', async () => {
    const { proc, write } = fakeProc();
    write('stat', 'cpu  100 0 100 800 0 0 0 0 0 0\ncpu0 100 0 100 800 0 0 0 0 0 0\n');
    write('meminfo', 'MemTotal:       1000 kB\nMemFree:         100 kB\nMemAvailable:    250 kB\n');
    write('pressure/io', 'some avg10=50.00 avg60=12.50 avg300=1.00 total=1\nfull avg10=0.00');
    const measure = meterOf(proc);
    await measure();
    write('stat', 'cpu  150 10 110 820 10 0 0 0 0 0\n');
    const { disk, ...others } = await measure();
    expect(others).toEqual({ cpu: 70, memory: 75, io: 12.5 });
    expect(disk).toBeGreaterThan(0);
    expect(disk).toBeLessThanOrEqual(100);
  });

  it('uses the time in which processors waited for disks if the kernel has no pressure figures', async () => {
    const { proc, write } = fakeProc();
    write('stat', 'cpu  0 0 0 0 0 0 0 0 0 0\n');
    const measure = meterOf(proc);
    await measure();
    write('stat', 'cpu  0 0 20 40 40 0 0 0 0 0\n');
    expect(await measure()).toMatchObject({ cpu: 20, memory: 0, io: 40 });
  });

  it('is measured once a minute, and as soon as other disks count', async () => {
    let disks = ['/'];
    const loads: NodeLoad[] = [];
    const meter = new LoadMeter({ disks: () => disks, onLoad: (load) => loads.push(load) });
    meter.look();
    await expect.poll(() => loads.length).toBe(1);
    meter.look();
    disks = ['/', '/tmp'];
    meter.look();
    await expect.poll(() => loads.length).toBe(2);
  });

  it('can be measured on this host', async () => {
    const load = await meterOf()();
    for (const percent of Object.values(load)) {
      expect(percent).toBeGreaterThanOrEqual(0);
      expect(percent).toBeLessThanOrEqual(100);
    }
    expect(load.memory).toBeGreaterThan(0);
  });
});
