import { type KnownAgent, whole } from '../../model/agents/known-agent.ts';

declare module '../../model/readiness/needs.ts' {
  interface NeedKinds {
    /** The name of a resource of DRBD. It can start without them, so only `apply` asks for this. */
    readonly 'drbd-handlers': true;
  }
}

export const DRBD_AGENT = 'ocf:linbit:drbd';

export const knownAgents: readonly KnownAgent[] = [
  {
    name: DRBD_AGENT,
    publicParameters: whole('drbd_resource drbdconf'),
    needKinds: ['drbd-handlers'],
    beyondLease: { why: 'the kernel keeps the device writable' },
  },
];
