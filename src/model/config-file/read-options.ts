import { type ClusterConfig, type ClusterOptions, defaultOptions } from '../config.ts';
import { hasShortTimes } from '../lease/short-times.ts';
import { readReachTargets } from '../network/reach-targets.ts';
import { readDisks } from '../nodes/load.ts';
import { readHttpNames } from '../security/http-guard.ts';
import { clusterSettings } from '../settings/cluster.ts';
import type { ValueOf } from '../settings/setting.ts';
import { durationText } from '../text/duration.ts';
import { unwrittenOptions, writtenDefaultsOf } from '../written.ts';
import { readSettings, shapeOf } from './declared-settings.ts';
import { readFields } from './fields.ts';
import type { Place } from './findings.ts';
import { type FencedConfig, twoNodeDefaults } from './two-node-defaults.ts';
import { usualPlacement } from './usual-placement.ts';

type Profile = ValueOf<typeof clusterSettings.profile>;

/** The settings of each `profile:`. */
export const profiles: Readonly<Record<Profile, Partial<ClusterOptions>>> = {
  default: {},
  fast: { detectMinMs: 150, selfStopMs: 150 },
  fastest: { detectMinMs: 40, selfStopMs: 150 },
};

const shape = shapeOf(clusterSettings);

/**
 * Defaults of which versions: `former` are those of the first release, which did not depend on the fence devices
 * (`readForCluster`).
 */
export type ConfigDefaults = 'present' | 'former';

/** Reads `options:`; refuses times that contradict each other. `config`: the rest of the file. */
export function readOptions(
  value: unknown,
  config: FencedConfig & Pick<ClusterConfig, 'tasks'>,
  defaults: ConfigDefaults,
  root: Place,
): ClusterOptions {
  const place = root.in('options');
  const fields = readFields(value, place, shape) ?? {};
  const read = readSettings(clusterSettings, fields, place);
  const { profile = 'default', ...written } = read;
  const options = {
    ...defaultOptions,
    placement: usualPlacement(config),
    ...(defaults === 'present' ? twoNodeDefaults(written, config) : {}),
    ...profiles[profile],
    ...written,
    ...writtenDefaultsOf(unwrittenOptions, written),
  };
  checkReach(options, place);
  const names = readHttpNames(options.httpNames);
  if (typeof names === 'string')
    place.in('http-names').add(names, 'such as status.example.org, *.dc1.example.org');
  const disks = readDisks(options.disks);
  if (typeof disks === 'string') place.in('disks').add(disks, 'such as /srv, /var/lib/postgresql');
  checkContradictions(options, written.detectMinMs === undefined ? 'max' : 'min', root);
  if (hasShortTimes(options) && (config.fencing?.devices.length ?? 0) > 0) {
    (written.detectMinMs === undefined ? place.in('profile') : place.in('detect', 'min')).add(
      `with fence devices, a pause of ${durationText(options.detectMinMs)} would switch a node off`,
      'use `profile: fast`, or a `detect.min` of at least 100ms',
    );
  }
  return options;
}

function checkReach({ reach }: ClusterOptions, place: Place): void {
  const targets = reach === undefined ? [] : readReachTargets(reach);
  if (typeof targets !== 'string') return;
  place.in('reach').add(targets, 'such as 192.0.2.1, or 192.0.2.1, 192.0.2.7:443');
}

function checkContradictions(
  options: ClusterOptions,
  wrongDetect: 'min' | 'max',
  root: Place,
): void {
  const { detectMinMs, detectMaxMs, onLeaseLost, takeover } = options;
  if (detectMinMs > detectMaxMs) {
    root
      .in('options', 'detect', wrongDetect)
      .add(
        `detect.min ≤ detect.max does not hold: ${durationText(detectMinMs)} > ` +
          durationText(detectMaxMs),
      );
  }
  if (options.twoNode && takeover !== 'fencing') {
    root
      .in('options', 'two-node')
      .add(
        'a node continues alone only after a confirmation that the other one is off, and so must its takeover',
        'set `takeover: fencing` with a fence device for each node, or add a third node as a witness',
      );
  }
  if (onLeaseLost === 'keep' && takeover !== 'fencing') {
    root
      .in('options', 'on-lease-lost')
      .add(
        '`keep` needs a confirmation that a lost node is off: otherwise its resources could run twice',
        'set `takeover: fencing`, or `on-lease-lost: stop`',
      );
  }
}
