import { type KnownAgent, whole } from '../../model/agents/known-agent.ts';
import { wanted } from '../../model/kinds/wanted.ts';

export const DOMAIN_AGENT = 'ocf:heartbeat:VirtualDomain';

export const knownAgents: readonly KnownAgent[] = [
  {
    name: DOMAIN_AGENT,
    publicParameters: whole('config hypervisor migration_transport'),
    needs: ({ config }) => [...wanted('program', 'virsh'), ...wanted('file', config)],
    beyondLease: { why: 'libvirt runs the virtual machine' },
  },
];
