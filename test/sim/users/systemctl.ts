import { primitiveOf } from '../../../src/model/ids.ts';
import { isInMaintenance } from '../../../src/model/lease/outside.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { allRunning, type Running } from '../checkers/change-checker.ts';
import { exponential } from '../random-streams.ts';
import type { World } from '../world.ts';
import type { Client } from './client.ts';

/** A person stops a unit on its owner, outside maintenance. Most people start it again, whatever has happened meanwhile. */
export function stopUnitByHand({ simulation, prng }: Client): void {
  const { world, queue } = simulation;
  const [unit] = prng.shuffle(allRunning(simulation).filter((it) => wouldHold(world, it)));
  if (unit === undefined) return;
  const { host, instance } = unit;
  const type = (verb: 'stop' | 'start'): void => {
    simulation.tell(`user on ${host.id}: systemctl ${verb} for ${instance}`);
    world.systemctl(host.index, verb, instance);
  };
  type('stop');
  if (prng.chance(0.75))
    queue.after(exponential(prng, prng.pick([50, 1000, 5000])), () => type('start'));
}

/** Any other stop is a crash for the cluster (docs/dev/adr/0158), and the faults have those. */
function wouldHold(world: World, { host, instance }: Running): boolean {
  const thing = world.kernel(host.index).things.get(instance);
  const { config, disarmed } = host.agent?.state ?? {};
  if (thing?.controlGroup === undefined || thing.isOutside || config === undefined) return false;
  if (disarmed !== undefined || isInMaintenance(config, instance, host.id)) return false;
  const { managed, onManualStop } = settingsOf(config, primitiveOf(instance));
  return (
    managed && onManualStop !== 'restart' && host.agent?.runner.watched.includes(instance) === true
  );
}
