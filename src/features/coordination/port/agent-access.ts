import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readCoordinationFile } from '../model.ts';

/** How the agent reaches the server of its own node with all rights. */
export interface AgentAccess {
  readonly port: number;
  /** `NAME:PASSWORD`. */
  readonly user: string;
}

/** From the settings of the server. Undefined: this node runs none, or the cluster has no mirrors. */
export function readAgentAccess(path: string): AgentAccess | undefined {
  try {
    const file = readCoordinationFile(readFileSync(path, 'utf8'));
    if (typeof file === 'string' || file.agentUser === undefined) return undefined;
    return { port: file.clients.port, user: file.agentUser };
  } catch {
    return undefined; // There is no such file.
  }
}

/** The user that the server knows already, or a new one. */
export function agentUserIn(path: string): string {
  return readAgentAccess(path)?.user ?? `holdfast-agent:${randomBytes(24).toString('hex')}`;
}
