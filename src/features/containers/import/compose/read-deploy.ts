import type { Place } from '../../../../import/notes.ts';
import { readLimits } from '../../model/limits.ts';
import type { Value } from './value.ts';

/** Each parameter with its key in a service, and its key under `deploy.resources.limits`. */
const limitKeys = [
  ['memory', 'mem_limit', 'memory'],
  ['cpus', 'cpus', 'cpus'],
  ['processes', 'pids_limit', 'pids'],
] as const;

/** The number of containers that Compose starts for a service. */
export function replicasOf(service: Value): number {
  const scale = service.take('scale');
  const value = service.take('deploy')?.take('replicas') ?? scale;
  if (value === undefined) return 1;
  if (!/^\d{1,9}$/.test(value.text())) throw value.mistake('must be a whole number');
  return Number(value.text());
}

/** The limits of a service as parameters. It also names the rest of `deploy`, so its restart policy is read before. */
export function readDeploy(service: Value, place: Place): Readonly<Record<string, string>> {
  const deploy = service.take('deploy');
  const resources = deploy?.take('resources');
  const limits = resources?.take('limits');
  const parameters = limitKeys.flatMap(([name, own, deployed]) => {
    const written = service.take(own);
    const value = limits?.take(deployed) ?? written;
    const text = value?.text().trim() ?? '';
    // Docker takes these as "no limit".
    if (value === undefined || /^(?:|-1|0+(?:\.0+)?[a-z]*)$/i.test(text)) return [];
    const [problem] = readLimits({ [name]: text }).problems;
    if (problem !== undefined) throw value.mistake(problem.message);
    return [[name, text]];
  });
  const replicas = replicasOf(service);
  if (replicas > 1) {
    const text = `${replicas} replicas: one container runs; for more, see clones`;
    place.from(deploy ?? service.take('scale')).decide(text, 'left-out');
  }
  deploy?.noteRest(place, () => 'it is for Docker Swarm');
  for (const part of [resources, limits]) part?.noteRest(place);
  const why = 'the cluster restarts it after each failure, with growing pauses';
  deploy?.take('restart_policy')?.noteRest(place, () => why);
  return Object.fromEntries(parameters);
}
