import { text } from 'node:stream/consumers';
import { setNode } from '../../../model/config-file/edits/edit-config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { writeConfig } from '../../../model/config-file/write-config.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import { loadNodeFile } from '../../../runtime/identity/node-file.ts';
import { fingerprint } from '../../../runtime/pki/authority.ts';
import { parseJoinToken } from '../../../runtime/pki/join-token.ts';
import { authorityCertificate } from '../../../runtime/pki/node-credentials.ts';
import type { Errand, ErrandEnd, JoinedReport, RoleReport } from './errand-protocol.ts';
import { WitnessError } from './run-errand.ts';

const JOIN_MS = 30_000;

/** Does the errand that the standard input describes, and prints how it ended. */
async function main(): Promise<ErrandEnd<JoinedReport | RoleReport>> {
  const errand = JSON.parse(await text(process.stdin)) as Errand;
  try {
    return { kind: 'done', report: errand.kind === 'role' ? withRole(errand) : await join(errand) };
  } catch (error) {
    const { code, hint, message } = error as Error & { code?: string; hint?: string };
    return { kind: 'error', code: code ?? 'internal', message, hint };
  }
}

function withRole({ node, config, source }: Errand & { readonly kind: 'role' }): RoleReport {
  const edited = setNode(source ?? writeConfig(config), node, { role: 'witness' });
  const read = readConfig(edited);
  const own = read.kind === 'valid' ? read.config.nodes[node] : undefined;
  if (own === undefined) return { kind: 'unreadable' };
  // Kept as it is except for the role: the text may lack parts that nodes have added to it.
  const nodes = { ...config.nodes, [node]: own };
  return { kind: 'edited', config: { ...config, nodes }, source: edited };
}

async function join(errand: Errand & { readonly kind: 'join' }): Promise<JoinedReport> {
  const token = parseJoinToken(errand.token);
  const present = errand.present.find((directories) => {
    return typeof token === 'object' && authorityOf(directories) === token.authority;
  });
  if (present !== undefined) {
    // Found out before the token is used up, and before the cluster has a second node for this witness.
    const { cluster, clusterId, node } = loadNodeFile(present);
    const message = `this witness is node ${node} of cluster ${cluster ?? clusterId} already`;
    const hint = `if it was removed there: holdfast witness leave ${cluster ?? clusterId}`;
    throw new WitnessError('exists', message, hint);
  }
  const { joinCluster } = await import('../../../provision/join.ts');
  return joinCluster({ ...errand, isSharedWitness: true, timeoutMs: JOIN_MS });
}

/** Undefined if its files are damaged, which concerns only that cluster. */
function authorityOf({ etc }: NodeDirectories): string | undefined {
  try {
    return fingerprint(authorityCertificate(etc));
  } catch {
    return undefined;
  }
}

process.stdout.write(JSON.stringify(await main()));
