import { setTimeout as pause } from 'node:timers/promises';
import { quoted } from '../../../model/text/shell-words.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { until } from '../../../provision/remote/host-work.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import { fault } from './faults.ts';
import type { FormerManager } from './former-manager.ts';
import { type Handover, HandoverError } from './handover.ts';
import {
  cibDigest,
  disturbances,
  hasRemoteNodes,
  heldNodes,
  nodesOf,
  withoutHold,
} from './pacemaker-cib.ts';
import { pacemakerStops } from './pacemaker-losses.ts';
import { returnFile, startScript, temporaryServiceScript, unblockScript } from './unit-scripts.ts';

const startMs = 90_000;
/** `dc-deadtime` is 20 s by default, and up to 2 min in some guides. */
const electionMs = 300_000;
/** Agents set attributes at their probe, and `ping` has them written after 5 s. */
const attributesMs = 8_000;
const stepMs = 1_000;

/** Services that do not survive the end of Pacemaker or corosync, by their daemon. */
const dependents: Readonly<Record<string, string>> = {
  sbd: 'which resets the host when Pacemaker ends beside running resources',
  dlm_controld: 'whose locks end with corosync',
  boothd: 'whose tickets end with Pacemaker',
};
const corosyncFiles = '/etc/corosync/corosync.conf /etc/corosync/authkey';
const byHand = 'change with a stop of the services: docs/start/coming-from-pacemaker.md';

/** crmadmin prints its short answers on standard error. */
const isIdle = `[ "$(crmadmin --quiet --timeout=2s --status="$(crmadmin --quiet --timeout=2s --dc_lookup 2>&1)" 2>&1)" = S_IDLE ]`;

/** A transient attribute is not in the configuration, and ends with its node. Without it the unit fails and stops. */
const hold = `ExecStartPost=/bin/sh -c 'until attrd_updater --name maintenance --update true 2>/dev/null; do sleep 0.2; done'`;

export const pacemaker: FormerManager = {
  name: 'pacemaker',
  title: 'Pacemaker',
  units: ['pacemaker', 'corosync', 'corosync-qdevice'],
  programs: '*/pacemakerd*|*/pacemaker-*',
  startsServices: true,
  returnNotes: [
    'Pacemaker starts with all nodes in maintenance, and probes the services. That takes its dc-deadtime, by default 20 s, and holdfast protects them meanwhile.',
    'Unprotected: from the release by holdfast until the end of that maintenance, usually 2 s, no manager recovers a service.',
  ],
  automaticReturnNote:
    'If Pacemaker would then interrupt another service, holdfast keeps them all, and you decide.',

  async read(hosts) {
    const answers = await Promise.all(hosts.map(namesAndDependents));
    const cib = (await hosts[0]?.remote.readOrThrow('cibadmin', 'cibadmin --query')) ?? '';
    const names = answers.map(({ name }) => name);
    const first = hosts[0]?.host ?? '';
    const faults = [
      ...answers.flatMap((answer) => answer.faults),
      ...nodesOf(cib)
        .filter((node) => !names.includes(node))
        .map((node) =>
          fault(
            first,
            `has the node ${node} in its CIB, which is not among the hosts`,
            `add it to --nodes, or crm_node --remove ${node} --force`,
          ),
        ),
      ...(hasRemoteNodes(cib)
        ? [fault(first, 'has remote or guest nodes, which cannot be taken over', byHand)]
        : []),
    ];
    if (faults.length > 0) return { faults };
    const nodeNames = new Map(hosts.map(({ host }, index) => [host, names[index] ?? '']));
    return { source: { kind: 'pacemaker', cib }, digest: cibDigest(cib), nodeNames };
  },

  stopsAfter: ({ node }) => pacemakerStops(node),

  // A host that the takeover has not seen must have the files of one that it has.
  async returnFaults(hosts) {
    const script = `cat ${corosyncFiles} 2>/dev/null | sha256sum`;
    const sums = await Promise.all(
      hosts.map(({ remote }) => remote.readOrThrow('sha256sum', script)),
    );
    const known = hosts.findIndex(({ isPrepared }) => isPrepared);
    const model = hosts[known]?.host;
    return hosts
      .filter(
        ({ isPrepared }, index) =>
          model !== undefined && !isPrepared && sums[index] !== sums[known],
      )
      .map(({ host }) =>
        fault(
          host,
          `has another configuration of corosync than ${model}`,
          `copy ${corosyncFiles} from ${model}`,
        ),
      );
  },

  // Only the DC gives orders, and the other nodes do not miss it while its corosync runs.
  async waves(hosts) {
    const first = hosts.find(({ manager }) => manager === 'running');
    if (first === undefined || hosts.some(({ manager }) => manager === 'paused'))
      return [{ hosts }];
    const idle = `for try in $(seq 40); do ${isIdle} && exec crmadmin --quiet --dc_lookup 2>&1; sleep 0.5; done`;
    const dc = (await first.remote.read(idle)).stdout.trim();
    if (dc === '') {
      throw new HandoverError(
        'Pacemaker is busy or has no DC, and nothing was changed: wait until crm_mon shows no pending action',
      );
    }
    const check = `${isIdle} || { echo Pacemaker has begun a transition >&2; exit 1; }`;
    return [
      { hosts: hosts.filter(({ node }) => node === dc), check },
      { hosts: hosts.filter(({ node }) => node !== dc) },
    ];
  },

  async prepareReturn(handover) {
    const starting = handover.managed.filter(({ manager }) => manager === 'off');
    const count = handover.managed.length;
    handover.say('starting corosync');
    const script = `set -e\n${temporaryServiceScript(pacemaker, hold)}\n: >${returnFile}\nsystemctl start corosync`;
    // corosync starts with the highest real-time priority. On nodes that share processors, several would halt all hearts.
    for (const host of starting) await handover.all([host], () => script, startMs);
    // A DC would fence a node that it has not seen yet.
    await until('corosync does not see all nodes', startMs, async () => {
      return (
        (
          await ask(
            handover,
            `corosync-quorumtool -l | grep -cE '^ *(0x)?[0-9a-f]*[1-9a-f][0-9a-f]* '`,
          )
        ).trim() === String(count)
      );
    });
    handover.say('starting Pacemaker with all nodes in maintenance');
    await handover.all(starting, () => startScript(pacemaker), startMs);
    await until('Pacemaker has not probed the services', electionMs, async () => {
      await pause(stepMs);
      await handover.all(handover.managed, () => 'true');
      return (
        (
          await ask(
            handover,
            `${isIdle} && crm_mon --output-as=xml | grep -c '<node .* online="true"'; true`,
          )
        ).trim() === String(count)
      );
    });
    const off = handover.lost.filter((node) => !handover.record.witnesses.includes(node));
    if (off.length > 0) await continueWithout(handover, off);
    const end = performance.now() + attributesMs;
    for (;;) {
      const cib = await ask(handover, 'cibadmin --query');
      if (heldNodes(cib) < count)
        throw new HandoverError('Pacemaker has nodes that are not in maintenance');
      const found = disturbances(
        await ask(
          handover,
          `printf %s ${quoted(withoutHold(cib))} | crm_simulate --xml-pipe --run`,
        ),
      );
      if (found.length === 0 || performance.now() > end) return found;
      await pause(stepMs);
    }
  },

  async resume(handover, _config, isStale) {
    const held = handover.managed.filter(({ isReturning }) => isReturning);
    if (isStale && held.length > 0) {
      handover.say('probing the services again');
      await ask(handover, 'crm_resource --refresh && crm_resource --wait --timeout=120s');
    }
    handover.say('ending the maintenance of Pacemaker');
    await handover.each(handover.managed, ({ manager, isReturning }) => {
      // A node that has booted meanwhile joins as it always does.
      if (manager === 'off') return `${unblockScript(pacemaker)}\n${startScript(pacemaker)}`;
      return `${unblockScript(pacemaker)}\n${isReturning ? 'attrd_updater --name maintenance --delete' : ''}`;
    });
  },
};

/**
 * holdfast has proven that these nodes run nothing. Without this, Pacemaker would fence them, and the corosync of a pair would wait
 * for them (`wait_for_all`), so that Pacemaker stops all services.
 */
async function continueWithout(handover: Handover, nodes: readonly string[]): Promise<void> {
  handover.say(`confirming to Pacemaker that ${nodes.join(', ')} is off`);
  const confirms = nodes.map((node) => `stonith_admin --confirm ${quoted(node)}`);
  await ask(handover, confirms.join(' && '));
  await handover.all(handover.managed, () => 'corosync-cmapctl -s quorum.cancel_wait_for_all u8 1');
}

async function namesAndDependents({
  remote,
  host,
}: OpenHost): Promise<{ readonly name: string; readonly faults: readonly Fault[] }> {
  const script = `crm_node --name && cat /proc/[0-9]*/comm 2>/dev/null | sort -u`;
  const [name = '', ...programs] = (await remote.readOrThrow('crm_node', script)).split('\n');
  const running = Object.entries(dependents).filter(([program]) => programs.includes(program));
  return {
    name,
    faults: running.map(([program, why]) => fault(host, `runs ${program}, ${why}`, byHand)),
  };
}

async function ask(handover: Handover, script: string): Promise<string> {
  const running =
    handover.managed.find(({ manager }) => manager === 'running') ?? handover.managed[0];
  if (running === undefined) throw new HandoverError('no node of Pacemaker can be reached');
  return running.remote.shOrThrow(running.host, script, electionMs);
}
