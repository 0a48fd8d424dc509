import type { AgentSpecs } from '../agents/agent-spec.ts';
import type { ResourceKind } from './kind.ts';
import { demandParameters, publicCheck, shellParameter, userParameter } from './parameters.ts';
import { programOf, wanted } from './wanted.ts';

export const process: ResourceKind<AgentSpecs['process']> = {
  name: 'process',
  seesOnlyOwn: true,
  summary: 'Starts and supervises a command',
  parameters: [
    {
      name: 'command',
      summary: 'Command line; must stay in the foreground',
      requiredLike: "nginx -g 'daemon off;'",
    },
    shellParameter,
    userParameter,
    { name: 'directory', summary: 'Working directory of the command', default: '/', public: true },
    { name: 'environment', summary: 'NAME=VALUE, separated by blanks' },
    {
      name: 'ready',
      summary:
        'Port, HOST:PORT, path, URL, unix:SOCKET (HTTP) or command that shows when it is ready',
      public: publicCheck,
    },
    ...demandParameters('ready'),
    { name: 'stop-signal', summary: 'Signal that stops it', default: 'SIGTERM', public: true },
    {
      name: 'limits',
      summary: 'Limits such as nofile=65536 core=unlimited memlock=64M',
      public: true,
    },
  ],
  hintNames: 'command user directory environment ready stop-signal shell limits'.split(' '),
  needs(parameters) {
    const { directory, ready = '' } = parameters;
    return [
      ...wanted('program', programOf(parameters)),
      ...wanted('directory', directory),
      ...wanted('port', /^\d+$/.test(ready) ? `127.0.0.1:${ready}` : undefined),
    ];
  },
  checkParameter: { name: 'ready', where: 'on its node' },
  hasLightMonitor: () => true,
  command: ({ command }) => command,
  writesOnHost: true,
  startsUnproven: true,
};
