import { defaultRaftSettings, type RaftSettings } from '../../../core/raft/settings.ts';

/**
 * Clients wait while there is no leader, and a change of the leader closes no connection: so it is cheap here, and a
 * silent leader is given up sooner than by the agent.
 */
export const coordinationRaftSettings: RaftSettings = {
  ...defaultRaftSettings,
  electionMinMs: 400,
  electionMaxMs: 700,
  heartbeatMs: 100,
  maxBytesPerMessage: 1 << 20,
  // An entry is all that came in one turn.
  maxUncommittedEntries: 100,
  tailEntries: 10_000,
  tailBytes: 8 << 20,
  // A client that hears of a write from another one expects to read it at its own server.
  appliesEarly: true,
  repairsPairs: true,
};
