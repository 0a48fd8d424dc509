import { SAFE_DEFAULTS_LEVEL } from '../levels.ts';

/** The settings in `files:`. */
export const fileSettings = {
  paths: {
    type: 'list',
    maxLength: 100,
    otherwise: 'none',
    means:
      'absolute paths of files and directories that must be the same on all nodes. Only the role `admin` may change them',
  },
  exclude: {
    type: 'list',
    maxLength: 100,
    otherwise: 'none',
    means:
      'names or absolute paths, with `*` and `?`, that are neither compared nor copied: `local.conf`, `/etc/nginx/*.bak`',
  },
  test: {
    type: 'text',
    minLength: 1,
    maxLength: 10_000,
    means: 'line for `/bin/sh`, run as root on each node: exit code 0 says that it could start',
  },
  reload: {
    type: 'word',
    otherwise: '`systemctl reload` for a unit',
    means:
      'line for `/bin/sh` that makes the running service read its files after a push; or `off`',
  },
  allowOutdated: {
    key: 'allow-outdated',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means: '`true`: the resource may start on a node that has missed a push',
  },
  everyMs: {
    key: 'every',
    duration: ['1s', '1d'],
    default: '20s',
    means: 'time between two checks',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['1s', '20s'],
    default: '10s',
    means: 'time limit of `test` and of `reload`',
  },
  certificateWarningMs: {
    key: 'certificate-warning',
    duration: ['1h', '365d'],
    words: ['off'],
    default: '14d',
    means:
      '`status` warns this long before a certificate in `paths` expires, but only in the last quarter of its lifetime; or `off`',
  },
} as const;
