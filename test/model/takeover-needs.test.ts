import { describe, expect, test } from 'vitest';
import { endsWithLease } from '../../src/model/fencing/takeover-needs.ts';
import { resourceId } from '../../src/model/ids.ts';
import { primitiveById } from '../../src/model/resources/resources.ts';
import { configOf } from '../cli/support/status-fixture.ts';

const podman = 'agent: "ocf:heartbeat:podman"';

describe('processes that must end with the lease', () => {
  test.each([
    ['those of an ordinary agent', 'agent: "ocf:heartbeat:redis"', true],
    ['those of an init script', 'agent: "lsb:legacy"', true],
    [
      'a container in the control group of its start',
      `${podman}, with: { run_opts: "--cgroups=split" }`,
      true,
    ],
    ['no container elsewhere', podman, false],
    ['no helper of a mount', 'agent: "ocf:heartbeat:Filesystem", with: { fstype: nfs }', false],
    ['none that wait for fencing', 'agent: "ocf:heartbeat:redis", needs: fencing', false],
    ['none that may run twice', 'agent: "ocf:heartbeat:redis", accept-split-brain: true', false],
  ])('%s', (_, resource, isBound) => {
    const config = configOf(
      `cluster: x\noptions: { takeover: lease }\nresources: { one: { ${resource} } }`,
    );
    const primitive = primitiveById(config, resourceId('one'));
    expect(primitive && endsWithLease(config, primitive)).toBe(isBound);
  });
});
