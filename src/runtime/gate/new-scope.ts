import { basename, dirname } from 'node:path';

/**
 * The words before a command that runs in a new scope of systemd, whose control groups holdfast manages.
 * @param scope the path of its control group
 */
export function inNewScope(
  scope: string,
  description: string,
  properties: readonly string[],
): readonly string[] {
  return [
    'systemd-run',
    '--scope',
    '--quiet',
    '--collect',
    `--unit=${basename(scope)}`,
    `--slice=${basename(dirname(scope))}`,
    `--description=holdfast, ${description}`,
    ...['Delegate=yes', ...properties].map((property) => `--property=${property}`),
  ];
}
