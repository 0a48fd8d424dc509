import type { ServiceSettings } from '../core/contract.ts';
import type { CoordinationFile } from '../model.ts';
import { byteStringOf } from '../tree/wire.ts';

/** The part of the file that the machine needs. */
export function serviceSettings(file: CoordinationFile): ServiceSettings {
  const members = file.members.filter(({ leaves }) => leaves !== true);
  const { membersVersion, limits, clients, peerPort, superDigest, saslUsers, readOnly } = file;
  const { requestBytes, memoryBytes, connectionTimeoutMs } = limits;
  const lines = members.map(({ number, hosts, votes }) => {
    const [host = ''] = hosts;
    const shown = host.includes(':') ? `[${host}]` : host;
    const role = votes ? 'participant' : 'observer';
    return `server.${number}=${shown}:${peerPort}:${peerPort}:${role};${shown}:${clients.port}`;
  });
  return {
    members: members.map(({ node, votes }) => ({ node, votes })),
    membersVersion,
    tree: {
      nodesMax: Math.floor(memoryBytes / nodeBytes),
      bytesMax: memoryBytes,
      nodeBytesMax: requestBytes,
      members: byteStringOf(lines.join('\n')),
    },
    sessionsMax: limits.sessions,
    sessionMinMs: limits.sessionMinMs,
    sessionMaxMs: limits.sessionMaxMs,
    connectionTimeoutMs,
    superDigest,
    saslUsers: saslUsers && new Map(Object.entries(saslUsers)),
    readOnly,
  };
}

/** What a tree node takes in memory beside its data. */
const nodeBytes = 400;
