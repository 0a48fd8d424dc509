import type { StatusReport } from '../../../api/requests.ts';
import type { SettledChange } from '../../../cli/feature-commands.ts';
import { UserError } from '../../../cli/user-error.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { type ProviderAddress, waitText } from '../problems.ts';

/** Waits until the providers send each address to its node, unless it was waiting there before the change. */
export async function waitForProviders(
  client: Pick<ControlClient, 'status'>,
  { before, status, endsAt, waitMs }: SettledChange,
): Promise<void> {
  const waiting = ({ providerAddresses = [] }: StatusReport): readonly ProviderAddress[] =>
    providerAddresses.filter((it) => waitText(it) !== undefined);
  const firstNew = (now: StatusReport): ProviderAddress | undefined =>
    waiting(now).find(({ resource, holder }) =>
      waiting(before).every((it) => it.resource !== resource || it.holder?.node !== holder?.node),
    );
  await poll(
    client,
    endsAt - performance.now(),
    (now) => (now !== undefined && firstNew(now) === undefined) || undefined,
    (now = status) => {
      const address = firstNew(now);
      const text = (address && waitText(address)) ?? 'the cluster does not answer';
      return new UserError(
        'timeout',
        `not finished within ${waitMs / 1000} s: ${text}`,
        'holdfast doctor',
      );
    },
  );
}
