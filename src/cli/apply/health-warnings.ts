import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { isWorking } from '../../api/view/instance-view.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  type HealthCheck,
  healthChecks,
  questionKey,
  targetText,
} from '../../model/health/health-checks.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { withoutAnswer } from './lacks-with.ts';

/** A change must not wait long for a service that hangs. */
const TIMEOUT_MAX_MS = 5000;
const ASKED_MAX = 50;

/**
 * The new or changed checks that the running services fail, one line each. The agent of this node asks, so a check that only
 * another node can make is left to `status`, like one whose service changes as well.
 */
export async function healthWarnings(
  client: ControlClient,
  before: ClusterConfig | undefined,
  after: ClusterConfig,
): Promise<readonly string[]> {
  if (before === undefined) return [];
  const known = new Set(healthChecks(before).map(questionKey));
  const fresh = healthChecks(after).filter((check) => !known.has(questionKey(check)));
  const status = fresh.length === 0 ? undefined : await client.status().catch(withoutAnswer);
  if (status === undefined) return [];
  const nodesOf = (id: ResourceId | undefined): readonly NodeId[] =>
    id === undefined || definition(before, id) !== definition(after, id)
      ? []
      : viewOf(status)
          .of(id)
          .filter(isWorking)
          .map(({ node }) => node);
  const lines = fresh.slice(0, ASKED_MAX).map((check) => {
    const { floating, server, isRemote, ownAddress } = check;
    const servers = nodesOf(server);
    const owner = nodesOf(floating?.resource).find((node) => servers.includes(node));
    if (floating !== undefined && owner !== undefined && (isRemote || owner === status.self)) {
      return tried(client, status, check, floating.address, owner);
    }
    return servers.includes(status.self)
      ? tried(client, status, check, ownAddress, status.self)
      : [];
  });
  return (await Promise.all(lines)).flat();
}

function definition(config: ClusterConfig, id: ResourceId): string {
  const { agent, parameters } = primitiveById(config, id) ?? {};
  return canonicalJson([agent, parameters]);
}

async function tried(
  client: ControlClient,
  { bindings = [] }: StatusReport,
  check: HealthCheck,
  address: string,
  node: NodeId,
): Promise<readonly string[]> {
  const { check: line, status, text, host, ca, verify, connectOnly } = check.written;
  const timeoutMs = Math.min(check.timeoutMs, TIMEOUT_MAX_MS);
  const asked = { check: line, address, timeoutMs, status, text, host, ca, verify, connectOnly };
  const answer = await client.ask('check-health', asked).catch(withoutAnswer);
  const head = `${check.subject}: health fails, although ${check.server} runs on ${node}`;
  const { form, server } = check;
  const isUdp = bindings.some(
    (it) =>
      it.server === server &&
      it.kind === 'udp' &&
      it.sockets.some(({ port }) => form.kind === 'port' && port === form.port),
  );
  const remedyFor = (doubt: string): string =>
    isUdp && doubt === 'connection refused'
      ? `${server} listens there for UDP, and a port is asked by TCP: use a dns:// line or a command`
      : remedy(check, doubt, node);
  return (answer?.doubts ?? []).map(
    (doubt) => `${head}: ${targetText(check, address)}: ${doubt}; ${remedyFor(doubt)}`,
  );
}

function remedy({ form, runs }: HealthCheck, doubt: string, node: NodeId): string {
  if (form.kind === 'command') return `try it as root on ${node}`;
  if (/CA\b/.test(doubt)) return 'name the file of its CA with `ca`, or set `verify: false`';
  if (doubt.startsWith('certificate'))
    return 'replace the certificate, correct the name, or set `verify: false`';
  if (doubt.startsWith('HTTP status'))
    return 'correct the path or the host name, or expect this `status`';
  if (doubt.startsWith('the reply comes from')) {
    // A standby is checked at loopback and at the address of its node.
    const places =
      runs === 'once'
        ? 'that address alone'
        : "three single addresses: that one (NSD: `ip-freebind: yes`), the node's own one and 127.0.0.1";
    return `let the server reply from the address that was asked (Unbound: \`interface-automatic: yes\`), or listen at ${places}`;
  }
  if (doubt.startsWith('no answer')) return 'correct the port, or allow a longer `timeout`';
  if (/connection|unreachable/.test(doubt))
    return `compare the port and the firewall with \`ss -ltunp\` on ${node}`;
  return 'correct the check';
}
