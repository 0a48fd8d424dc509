/**
 * The variables with which a program finds the commands of Pacemaker, and these find the agent of this node. Without HOLDFAST_RUN they
 * use the run directory of the package, so they also work for a program that has cleared its environment.
 * @param path the usual PATH of the program
 */
export function standInEnvironment(
  commandDirectory: string | undefined,
  path: string,
): Readonly<Record<string, string>> {
  if (commandDirectory === undefined) return { PATH: path };
  const { HOLDFAST_RUN } = process.env;
  return { PATH: `${commandDirectory}:${path}`, ...(HOLDFAST_RUN && { HOLDFAST_RUN }) };
}
