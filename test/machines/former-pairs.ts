import type { Lab } from '../lab/lab.ts';
import { labFile } from '../lab/project.ts';
import { corosyncConfig, enable } from './former-managers.ts';
import { floatingIp, until } from './machine-cluster.ts';

export const secondIp = '10.77.0.101';

/** keepalived and nginx on both hosts. The first address prefers alpha, the second one bravo. */
export async function startKeepalivedPair(
  lab: Lab,
  addresses: readonly string[],
  more: (place: number) => readonly string[] = () => [],
): Promise<void> {
  for (const [place, host] of lab.hosts.entries()) {
    const instances = addresses.map(
      (address, index) => `vrrp_instance VI_${index + 1} {
  interface net0
  virtual_router_id ${51 + index}
  priority ${index === place ? 150 : 100}
  virtual_ipaddress {
    ${address}/24
  }
  track_script {
    nginx_runs
  }
}\n`,
    );
    const head = `global_defs {\n  script_user root\n}
vrrp_script nginx_runs {\n  script "/usr/bin/pgrep -x nginx"\n  interval 2\n}\n`;
    await host.writeFile(
      '/etc/keepalived/keepalived.conf',
      `${head}${[...instances, ...more(place)].join('')}`,
    );
    // With the links of SysV init, `systemctl enable` and `disable` work as on an installed system.
    const links =
      'for unit in nginx keepalived; do update-rc.d -f $unit remove; update-rc.d $unit defaults; done';
    await host.execOrThrow(['sh', '-ec', links]);
    await host.execOrThrow([...enable, 'nginx', 'keepalived']);
  }
}

/** An address and nginx, tied by constraints. The fence devices have their password in the CIB. */
export async function startPacemakerPair(lab: Lab, hasFencing: boolean): Promise<void> {
  for (const host of lab.hosts) {
    await host.writeFile('/etc/corosync/corosync.conf', corosyncConfig(lab));
    await host.copyIn(labFile('fence_lab.pl'), '/usr/sbin/fence_lab');
    await host.execOrThrow(['chmod', '755', '/usr/sbin/fence_lab']);
    await host.execOrThrow([...enable, 'corosync', 'pacemaker']);
  }
  const first = lab.host('alpha');
  await until('Pacemaker has a DC', async () => {
    return (await first.exec(['crmadmin', '--dc_lookup', '--timeout=2s'])).exitCode === 0;
  });
  await first.execOrThrow([
    'crm_attribute',
    '--name',
    'stonith-enabled',
    '--update',
    `${hasFencing}`,
  ]);
  const devices = lab.hosts.map(({ name }) =>
    primitive(`fence-${name}`, 'class="stonith" type="fence_lab"', {
      pcmk_host_list: name,
      password: 'sesame',
    }),
  );
  const sections = {
    resources: `${primitive('ip', 'class="ocf" provider="heartbeat" type="IPaddr2"', { ip: floatingIp, cidr_netmask: '24' })}
      ${primitive('web', 'class="systemd" type="nginx"', {})}${hasFencing ? devices.join('') : ''}`,
    constraints: `<rsc_colocation id="together" rsc="web" with-rsc="ip" score="INFINITY"/>
      <rsc_order id="ip-first" first="ip" then="web"/>`,
  };
  for (const [scope, xml] of Object.entries(sections)) {
    await first.execOrThrow([
      'cibadmin',
      '--replace',
      '--scope',
      scope,
      '--xml-text',
      `<${scope}>${xml}</${scope}>`,
    ]);
  }
}

function primitive(id: string, agent: string, values: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" ${agent}>
    <instance_attributes id="${id}-with">${pairs.join('')}</instance_attributes>
    <meta_attributes id="${id}-meta"><nvpair id="${id}-stays" name="resource-stickiness" value="100"/></meta_attributes>
    <operations><op id="${id}-monitor" name="monitor" interval="10s" timeout="60s"/></operations>
  </primitive>`;
}
