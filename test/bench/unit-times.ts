import type { Host } from '../lab/host.ts';

/** The newest start of a systemd service; wall clock, ms. */
export interface UnitTimes {
  readonly beganMs: number;
  /** The end of its last `ExecStartPre`; undefined: it has none. */
  readonly preparedMs: number | undefined;
  readonly activeMs: number;
}

/** By D-Bus, because `systemctl show` rounds to seconds (org.freedesktop.systemd1(5)). */
export async function unitTimes(host: Host, service: string): Promise<UnitTimes> {
  const property = async (kind: 'Unit' | 'Service', name: string): Promise<unknown> => {
    const object = [
      'org.freedesktop.systemd1',
      `/org/freedesktop/systemd1/unit/${service}_2eservice`,
    ];
    const asked = [...object, `org.freedesktop.systemd1.${kind}`, name];
    return JSON.parse(await host.execOrThrow(['busctl', '--json=short', 'get-property', ...asked]))
      .data;
  };
  // Of each command: path, arguments, whether a failure is ignored, its start by both clocks, its end by both, ….
  const commands = (await property('Service', 'ExecStartPre')) as readonly (readonly unknown[])[];
  const preparedUs = commands.at(-1)?.[5];
  return {
    beganMs: Number(await property('Unit', 'InactiveExitTimestamp')) / 1000,
    preparedMs: preparedUs === undefined ? undefined : Number(preparedUs) / 1000,
    activeMs: Number(await property('Unit', 'ActiveEnterTimestamp')) / 1000,
  };
}
