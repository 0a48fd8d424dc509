import type { AgentSpecs } from '../../model/agents/agent-spec.ts';
import { shown } from '../../model/config-file/shown.ts';
import type { ResourceKind } from '../../model/kinds/kind.ts';
import { type ParameterProblem, type Texts, userParameter } from '../../model/kinds/parameters.ts';
import { LINK_LOCAL_LEVEL, NOTIFY_LEVEL } from '../../model/levels.ts';
import { isAddress } from '../../model/network/ip-address.ts';

declare module '../../model/agents/agent-spec.ts' {
  interface AgentSpecs {
    /** Runs scripts when its node gets or loses a floating address, as keepalived does. */
    readonly notify: { readonly kind: 'notify' };
  }
}

export const resourceKind: ResourceKind<AgentSpecs['notify']> = {
  name: 'notify',
  seesOnlyOwn: true,
  summary: 'Runs scripts when its node gets or loses a floating address, as keepalived does',
  parameters: [
    {
      name: 'follows',
      summary: 'Floating IP address, or the name of a resource with the agent process',
      requiredLike: '192.0.2.10',
      level: NOTIFY_LEVEL,
      public: true,
    },
    {
      name: 'follows-device',
      summary:
        'Device of a link-local address that is on several; with a virtual MAC its mac-device',
      level: LINK_LOCAL_LEVEL,
      public: true,
    },
    { name: 'master', summary: 'Line for /bin/sh: the node has got the address' },
    { name: 'backup', summary: 'Line for /bin/sh: the node does not have it, and could take it' },
    { name: 'fault', summary: 'Line for /bin/sh: a device has no carrier, or a check fails' },
    { name: 'stop', summary: 'Line for /bin/sh: this resource stops on the node' },
    { name: 'any', summary: 'Line for /bin/sh at each of these changes, with $STATE' },
    { name: 'devices', summary: 'Network devices that need a carrier, with commas', public: true },
    {
      name: 'checks',
      summary: 'Resources with the agent check that must pass, with commas; !NAME must fail',
      public: true,
    },
    userParameter,
  ],
  problems: followsProblems,
  hasLightMonitor: () => true,
  onlyChecks: true,
};

function followsProblems({ follows }: Texts): readonly ParameterProblem[] {
  // A word of digits and dots is a mistyped address.
  if (follows === undefined || isAddress(follows) || /^(?![\d.]+$)[\w.-]+$/.test(follows))
    return [];
  const message = `'${shown(follows)}' is neither one IP address nor the name of a resource`;
  return [{ key: 'follows', message, hint: 'such as 192.0.2.10' }];
}
