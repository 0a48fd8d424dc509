import { Prng } from '../../src/base/prng.ts';
import { declarations, drawArguments, userCommands } from '../sim/users/commands.ts';
import { chaosHosts, type Load, movable } from './chaos-config.ts';

/** The commands of the simulator's table that are not sent to real hosts, by the reason. */
export const leftOutRequests: Readonly<Record<string, readonly string[]>> = {
  'the fault left-and-back sends it': ['leave'],
  'the checks expect all hosts back, and any fault may switch a host on': [
    'remove-node',
    'fence-confirm',
    'override',
    'recover',
    'switch',
  ],
  'a patch needs systemd, which these hosts lack': [
    'patch.begin',
    'patch.postpone',
    'patch.resume',
    'patch.cancel',
  ],
  'the lab has one site': ['sites.grant', 'sites.move', 'sites.revoke', 'sites.seize'],
  'it is only the last step of a command': [
    'secrets.set',
    'secrets.remove',
    'files.push',
    'positions.save',
  ],
};

export const chaosRequests: readonly string[] = Object.keys(userCommands).filter(
  (name) => !Object.values(leftOutRequests).flat().includes(name),
);

export interface ChaosRequest {
  readonly name: string;
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** One of the commands as a POST to the control API. As in the simulator, each feature has the same share. */
export function requestOf(load: Load, draw: number): ChaosRequest {
  const prng = new Prng(draw);
  const byFeature = Map.groupBy(chaosRequests, (name) => userCommands[name]?.of[0]);
  const name = prng.pick(prng.pick([...byFeature.values()]));
  const resource = [...movable(load), 'copies', 'states'];
  const names = { node: chaosHosts(load.hosts), resource, task: ['chore'], service: ['api'] };
  const args = drawArguments(name, prng, names);
  const { route = '', args: declared = {} } = declarations.get(name) ?? {};
  const path = route.replace('POST ', '').replaceAll(/\{(\w+)\}/g, (_, key) => String(args[key]));
  const inBody = Object.entries(args).filter(([key]) => !route.includes(`{${key}}`));
  return {
    name,
    path,
    body: Object.fromEntries(inBody.map(([key, it]) => [declared[key]?.key ?? key, it])),
  };
}
