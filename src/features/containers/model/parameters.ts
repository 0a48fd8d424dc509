import {
  demandParameters,
  type KindParameter,
  publicCheck,
} from '../../../model/kinds/parameters.ts';
import { CONTAINER_LEVEL, LIMITS_LEVEL } from '../../../model/levels.ts';
import { finishWords, pullPolicies, secretPrefix, variablePrefix } from './container.ts';

/** The parameters of the agent `container`. `readContainer` reads their values. */
export const containerParameters: readonly KindParameter[] = [
  {
    name: 'image',
    summary: 'Image, such as docker.io/library/nginx:1.27',
    requiredLike: 'docker.io/library/nginx:1.27',
    level: CONTAINER_LEVEL,
    public: true,
  },
  {
    name: 'pull',
    summary: 'When a start downloads the image',
    type: 'select',
    values: pullPolicies,
    default: 'missing',
    public: true,
  },
  { name: 'command', summary: 'Command line, instead of that of the image' },
  { name: 'entrypoint', summary: 'Program and first arguments, instead of those of the image' },
  { name: 'user', summary: 'User in the container, also as USER:GROUP', public: true },
  { name: 'workdir', summary: 'Working directory in the container', public: true },
  {
    name: 'ports',
    summary: 'Published ports such as 80 8080:80 192.0.2.10:53:53/udp',
    public: true,
  },
  { name: 'volumes', summary: 'Volumes such as /srv/www:/var/www:ro NAME:/data', public: true },
  { name: `${variablePrefix}NAME`, summary: 'Value of the variable NAME, or secret://SECRET' },
  {
    name: `${secretPrefix}NAME`,
    summary: 'Content of the file /run/secrets/NAME, usually secret://SECRET',
  },
  {
    name: 'network',
    summary: 'host, none, or the name of a network of podman on this node',
    public: true,
  },
  { name: 'aliases', summary: 'More names of the container in that network', public: true },
  {
    name: 'health',
    summary:
      'Port or URL on the host, command in the container, or `image` for the check of the image',
    public: publicCheck,
  },
  ...demandParameters('health'),
  {
    name: 'fall',
    summary: 'Number of consecutive failed health checks that count as a failure',
    type: 'integer',
    default: '3',
    public: true,
  },
  {
    name: 'finish',
    summary:
      'Whether it may end with exit code 0 (allowed), and its start waits for that (required)',
    type: 'select',
    values: finishWords,
    default: 'never',
    level: 15,
    public: true,
  },
  {
    name: 'stop-signal',
    summary: 'Signal that stops it, instead of that of the image',
    public: true,
  },
  { name: 'memory', summary: 'Most memory, such as 512m or 2g', level: LIMITS_LEVEL, public: true },
  {
    name: 'cpus',
    summary: 'Most processor time, in processors: 0.5, 2',
    level: LIMITS_LEVEL,
    public: true,
  },
  {
    name: 'processes',
    summary: 'Most processes and threads',
    type: 'integer',
    level: LIMITS_LEVEL,
    public: true,
  },
  { name: 'options', summary: 'More options of podman run' },
];
