import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { featureModels } from '../../model/feature-model.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { interruptedDpkg } from '../../model/package-manager/apt.ts';
import { onAnyHost } from '../../model/package-manager/managers.ts';
import { needsOf } from '../../model/readiness/needs.ts';
import { packageOf } from '../../model/readiness/packages.ts';
import { quoted } from '../../model/text/shell-words.ts';

export interface ProbeQuestion {
  /** Names of the other nodes. */
  readonly names: readonly string[];
  readonly port: number;
  /** The programs that the configuration needs. */
  readonly agents: readonly AgentSpec[];
  readonly fenceAgents: readonly string[];
  /** Programs of known packages that resources run. */
  readonly programs?: readonly string[];
}

/** The prefix in front of a program among the missing things of a host. */
export const programPrefix = 'program:';

/** What to look for on a host that is to run these resources of a configuration. */
export function neededBy(
  primitives: readonly PrimitiveConfig[],
  { fencing, resources = [] }: Partial<Pick<ClusterConfig, 'fencing' | 'resources'>>,
): Pick<ProbeQuestion, 'agents' | 'fenceAgents' | 'programs'> {
  const needs = primitives.flatMap(needsOf);
  const programs = needs.filter(
    ({ kind, what }) => kind === 'program' && packageOf(what) !== undefined,
  );
  const tools = featureModels.flatMap((feature) => feature.tools?.({ resources }) ?? []);
  return {
    agents: [...new Map(primitives.map(({ agent }) => [JSON.stringify(agent), agent])).values()],
    fenceAgents: [
      ...new Set(
        (fencing?.devices ?? []).flatMap(({ agent, disks }) => (disks === undefined ? agent : [])),
      ),
    ],
    programs: [...new Set([...programs.map(({ what }) => what), ...tools])],
  };
}

/**
 * The questions to a server without holdfast, written for sh(1) and the essential packages. The script changes
 * nothing. Its answers are read by `parseHostFacts`.
 */
export function probeScript(question: ProbeQuestion): string {
  const { names, port, agents, fenceAgents, programs = [] } = question;
  const lookUps = names.map(
    (name) =>
      `say name ${quoted(name)} "$(getent ahosts ${quoted(name)} | awk '{print $1; exit}')"`,
  );
  const needs = [
    ...agents.flatMap(agentCheck),
    ...programs.map(
      (name) =>
        `command -v ${quoted(name)} >/dev/null || say missing ${quoted(`${programPrefix}${name}`)}`,
    ),
    ...fenceAgents.map(
      (agent) => `command -v ${quoted(agent)} >/dev/null || say missing ${quoted(agent)}`,
    ),
  ];
  return `${script}\n${lookUps.join('\n')}\nports ${port}\n${needs.join('\n')}\ntrue\n`;
}

function agentCheck(agent: AgentSpec): readonly string[] {
  const installed = kindOf(agent).installed?.(agent);
  if (installed === undefined) return [];
  const { what, files = [], program, unit } = installed;
  const tests = [
    ...files.map((file) => `[ -x ${quoted(file)} ]`),
    ...(program === undefined ? [] : [`command -v ${quoted(program)} >/dev/null`]),
    ...(unit === undefined ? [] : [`systemctl cat -- ${quoted(unit)} >/dev/null 2>&1`]),
  ];
  return [`${tests.join(' || ')} || say missing ${quoted(what)}`];
}

const script = `say() { printf '%s\\n' "$*"; }
say hostname "$(uname -n)"
say boot-id "$(cat /proc/sys/kernel/random/boot_id)$(cat /etc/machine-id 2>/dev/null)"
( . /etc/os-release 2>/dev/null; say os "$ID"; say os-like "$ID_LIKE"; say os-version "$VERSION_ID" )
architecture=$(dpkg --print-architecture 2>/dev/null) || architecture=$(uname -m)
say architecture "$architecture"
if [ -d /run/systemd/system ]; then say systemd "$(systemctl --version | awk '{print $2; exit}')"; fi
ip -o address show scope global | sed 's/^/address /'
ip -o link show | awk '{ name = $2; sub(/[@:].*/, "", name); for (i = 3; i < NF; i++) if ($i == "mtu") print "mtu", name, $(i + 1);
  if ($3 ~ /NO-CARRIER/ || $3 !~ /[<,]UP[,>]/) print "dark", name }'
ports() {
  { ss -Hlntp "sport = :$1"; ss -Hlnup "sport = :$1"; } 2>/dev/null |
    sed -n 's/.*users:(("\\([^"]*\\)".*/port-owner \\1/p; t; s/.*/port-owner something/p'
}
for device in /dev/watchdog*; do if [ -c "$device" ]; then say watchdog "$device"; fi; done
for directory in /usr /var/lib; do say free $directory "$(df -Pk $directory | awk 'NR == 2 { printf "%d", $4 / 1024 }')"; done
for directory in /usr /var/lib /etc; do
  if findmnt -nro OPTIONS --target $directory 2>/dev/null | grep -Eq '^ro(,|$)'; then say read-only $directory; fi
done
groups=$(findmnt -fnro TARGET -t cgroup2 -O rw 2>/dev/null)
if [ -z "$groups" ]; then say unprotected control-groups
elif [ -d "$groups/init.scope" ] && [ ! -e "$groups/init.scope/cgroup.freeze" ]; then say unprotected freezer; fi
grep -q '^[0-9]' /proc/uptime 2>/dev/null || say unprotected clock
if ! command -v nft >/dev/null; then say unprotected nft
elif ! nft --check 'add table inet holdfast_trial' >/dev/null 2>&1; then say unprotected nftables; fi
if [ -e /etc/holdfast/node.json ]; then
  field() { sed -n "s/^  \\"$1\\": \\"\\([^\\"]*\\)\\".*/\\1/p" /etc/holdfast/node.json | head -n 1; }
  say renamed "$(timeout 10 holdfast status --json 2>/dev/null | sed -n 's/^    "cluster": "\\([^"]*\\)".*/\\1/p' | head -n 1)"
  say cluster "$(field cluster)"; say cluster-id "$(field clusterId)"; say node "$(field node)"
elif [ -e /var/lib/holdfast/log ] || [ -e /etc/holdfast/node.key ] || [ -e /etc/holdfast/authority.key ]; then say old-log yes; fi
for unit in pacemaker corosync keepalived sbd; do
  if systemctl is-active --quiet $unit 2>/dev/null; then say stack $unit; fi
done
installed=$(${onAnyHost((manager) => manager.installed(['holdfast']))})
if [ -z "$installed" ] && [ -x /usr/bin/holdfast ]; then installed=$(/usr/bin/holdfast --version 2>/dev/null | head -n 1); fi
say installed "\${installed##* }"
say repository "$(${onAnyHost((manager) => manager.showRepository)} | base64 -w 0)"
if systemctl is-active --quiet holdfast 2>/dev/null; then say active yes; fi
if ${interruptedDpkg.test}; then say dpkg-broken yes; fi`;
