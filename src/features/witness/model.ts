/** Where the shared witness of this machine keeps its files. */
export interface WitnessPlace {
  readonly stateDirectory: string;
  readonly runDirectory: string;
}

/** The directories that systemd has created for the service, or those that the environment names. */
export function witnessPlace(
  environment: Readonly<Record<string, string | undefined>>,
): WitnessPlace {
  const { HOLDFAST_WITNESS_STATE, HOLDFAST_WITNESS_RUN } = environment;
  return {
    stateDirectory:
      HOLDFAST_WITNESS_STATE ?? environment.STATE_DIRECTORY ?? '/var/lib/holdfast-witness',
    runDirectory: HOLDFAST_WITNESS_RUN ?? environment.RUNTIME_DIRECTORY ?? '/run/holdfast-witness',
  };
}
