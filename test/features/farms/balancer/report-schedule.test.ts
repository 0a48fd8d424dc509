import { describe, expect, it } from 'vitest';
import { ReportSchedule } from '../../../../src/features/farms/core/report-schedule.ts';
import type { BackEnd, BalancerStatus } from '../../../../src/features/farms/model/farm-status.ts';
import { nodeId } from '../../../../src/model/ids.ts';

function balancer(state: BackEnd['state'], reason = ''): BalancerStatus {
  const backEnds = [{ address: '192.0.2.1:80', state, reason }];
  return { farm: 'shop', node: nodeId('alpha'), backEnds, sinceMs: 0 };
}

describe('a balancer is reported', () => {
  it('in each look until the log has its state', () => {
    const schedule = new ReportSchedule();
    expect(schedule.next(balancer('down'), balancer('up'))).toBeDefined();
    expect(schedule.next(balancer('down'), balancer('up'))).toBeDefined();
    expect(schedule.next(balancer('down'), balancer('down'))).toBeUndefined();
  });

  it('once more if it is back in the state of the log while another one is on its way', () => {
    const schedule = new ReportSchedule();
    schedule.next(balancer('down'), balancer('up'));
    expect(schedule.next(balancer('up'), balancer('up'))).toBeDefined();
    expect(schedule.next(balancer('up'), balancer('up'))).toBeUndefined();
  });

  it('not because a reason reads differently', () => {
    const now = balancer('down', 'in 2 ms');
    const logged = balancer('down', 'in 3 ms');
    expect(new ReportSchedule().next(now, logged)).toBeUndefined();
  });
});
