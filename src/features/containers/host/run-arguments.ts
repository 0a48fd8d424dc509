import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { journalName } from '../../../runtime/resources/service-command.ts';
import { type ContainerSpec, isNamedNetwork } from '../model/container.ts';
import type { ContainerFiles } from './container-files.ts';
import { containerName, podmanEnvironment } from './podman.ts';
import type { RunSettings } from './process-limit.ts';

/** A container with the values of its secrets. */
export interface RunSpec extends Omit<ContainerSpec, 'secrets'> {
  readonly secrets: Readonly<Record<string, string | Buffer>>;
}

export interface RunRequest {
  readonly instance: InstanceId;
  readonly node: string;
  readonly spec: RunSpec;
  readonly files: ContainerFiles;
  /** The file for its output on a host without a journal. */
  readonly logPath: string;
  /** Those for a container without a limit of processes. */
  readonly unlimited: RunSettings;
}

/** podman reads lines of at most 64 KiB from a file of variables. */
const lineCharsMax = 16_000;

/**
 * Writes the files that `podman run` needs, and returns its command. No value of a variable or a secret is among the
 * arguments, which every user of the host can read.
 */
export function prepareRun({ instance, node, spec, files, logPath, unlimited }: RunRequest): {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
} {
  const own = { HOLDFAST_NODE: node, HOLDFAST_RESOURCE: primitiveOf(instance) };
  const variables = Object.entries({ ...own, ...spec.variables });
  // The others go through the environment of podman itself, where a `PATH` or a proxy would also affect podman.
  const inFile = variables.filter(([, text]) => !/[\r\n]/.test(text) && text.length < lineCharsMax);
  const inherited = variables.filter((variable) => !inFile.includes(variable));
  const variablesPath = join(files.directory, 'variables');
  writeFileSync(variablesPath, inFile.map(([name, text]) => `${name}=${text}\n`).join(''));
  const secrets = Object.entries(spec.secrets).map(([name, content]) => {
    const path = join(files.directory, `secret-${name}`);
    writeFileSync(path, content);
    // For any user in the container. On the host only root can enter the directory.
    chmodSync(path, 0o444);
    return `${path}:/run/secrets/${name}:ro,Z`;
  });
  const aliases = isNamedNetwork(spec.network) ? [primitiveOf(instance), ...spec.aliases] : [];
  const argv = [
    ...['podman', 'run', '--detach', '--replace', '--quiet'],
    // `Finishes` may have to ask podman for the exit code.
    ...(spec.finish === 'never' ? ['--rm'] : []),
    // Both conmon and the container stay below the cell.
    '--cgroups=split',
    // The last value of an option counts.
    ...unlimited.options,
    ...spec.limits.map(({ option }) => option),
    ...flag('name', containerName(instance)),
    ...flag('pidfile', files.mainPidPath),
    ...flag('conmon-pidfile', files.conmonPidPath),
    ...logFlags(instance, logPath),
    ...(spec.health === 'image' ? [] : ['--no-healthcheck']),
    ...flag('pull', spec.pull),
    ...flag('env-file', variablesPath),
    ...flag('env', ...inherited.map(([name]) => name)),
    ...flag('volume', ...spec.volumes, ...secrets),
    ...flag('publish', ...spec.ports.map(({ text }) => text)),
    ...flag('network', spec.network),
    ...flag('network-alias', ...new Set(aliases)),
    ...flag('user', spec.user),
    ...flag('workdir', spec.workdir),
    ...flag('stop-signal', spec.stopSignal),
    ...flag('entrypoint', spec.entrypoint && JSON.stringify(spec.entrypoint)),
    ...spec.options,
    ...['--', spec.image, ...spec.command],
  ];
  const environment = {
    ...Object.fromEntries(inherited),
    ...podmanEnvironment,
    ...unlimited.environment,
  };
  return { argv, environment };
}

function logFlags(instance: InstanceId, logPath: string): readonly string[] {
  const name = journalName(instance);
  return name === undefined
    ? ['--log-driver=k8s-file', ...flag('log-opt', `path=${logPath}`, 'max-size=1mb')]
    : ['--log-driver=journald', ...flag('log-opt', `tag=${name}`)];
}

function flag(name: string, ...values: readonly (string | undefined)[]): readonly string[] {
  return values.flatMap((value) => (value === undefined ? [] : [`--${name}=${value}`]));
}
