import { beforeEach, describe, expect, it } from 'vitest';
import { type InstanceId, instanceId } from '../../../src/model/ids.ts';
import { AgentLog } from '../../../src/runtime/resources/agent-log.ts';

const db = instanceId('db:0');
let written: string[];
let log: AgentLog;
beforeEach(() => {
  written = [];
  log = new AgentLog((urgency, text) => written.push(`${urgency} ${text}`));
});

function ended(action: 'monitor' | 'promote', stderr: string, instance: InstanceId = db): string[] {
  written = [];
  log.ended({ instance, action }, stderr);
  return written;
}

describe('what an agent logs', () => {
  it('is written down with its level, and what its tools say is not', () => {
    const stderr = [
      'INFO: Creating /var/lib/postgresql/tmp/PGSQL.lock.',
      'psql: could not connect',
      'ERROR: My data is old.',
      'WARNING: Retrying(remain 2).',
      'ocf-exit-reason:My data is inconsistent.',
      'DEBUG: nothing',
    ].join('\n');
    expect(ended('promote', stderr)).toEqual([
      'info db:0: Creating /var/lib/postgresql/tmp/PGSQL.lock.',
      'error db:0: My data is old.',
      'warning db:0: Retrying(remain 2).',
      'debug db:0: nothing',
    ]);
  });

  it('is followed by the last lines of its tools after a failed start', () => {
    const stderr = 'INFO: starting\npg_ctl: could not start server\nocf-exit-reason:no start\n';
    log.startFailed(db, { stdout: 'waiting\n', stderr });
    expect(written).toEqual([
      'warning db:0: waiting',
      'warning db:0: pg_ctl: could not start server',
    ]);
  });

  it('is written once where each monitor says the same', () => {
    expect(ended('monitor', 'INFO: waits\nINFO: lag 1\n')).toHaveLength(2);
    expect(ended('monitor', 'INFO: waits\nINFO: lag 2\n')).toEqual(['info db:0: lag 2']);
    expect(ended('monitor', 'INFO: waits\n', instanceId('db:1'))).toHaveLength(1);
    expect(ended('promote', 'INFO: waits\n')).toHaveLength(1);
    expect(ended('monitor', '')).toEqual([]);
    expect(ended('monitor', 'INFO: waits\n')).toHaveLength(1);
  });
});
