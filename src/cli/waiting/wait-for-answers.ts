import type { StatusReport } from '../../api/requests.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { healthOf } from '../../model/health/health-status.ts';
import type { ResourceId } from '../../model/ids.ts';
import { resourceById } from '../../model/resources/resources.ts';
import type { SettledChange } from '../feature-commands.ts';
import { UserError } from '../user-error.ts';
import { poll } from './wait-until-settled.ts';

type Check = NonNullable<StatusReport['checks']>[number];

/**
 * Waits until each running service whose `health` is new or changed has answered once. Rejects with `unsatisfied` and the cause
 * if the check fails, and with `timeout` if the service is still in its `start-period`.
 */
export async function waitForAnswers(
  client: Pick<ControlClient, 'status'>,
  { before, status, endsAt, waitMs }: SettledChange,
): Promise<void> {
  const isChanged = ({ resource }: Check): boolean =>
    healthIn(before, resource) !== healthIn(status, resource);
  const open = ({ checks = [], facts }: StatusReport): readonly Check[] =>
    checks.filter(
      (check) =>
        isChanged(check) &&
        !hasPassed(check, facts) &&
        (check.node ?? check.copies?.[0]) !== undefined,
    );
  if (open(status).length === 0) return;
  const look = (now: StatusReport | undefined): true | undefined => {
    if (now === undefined) return undefined;
    const failed = open(now).find(hasFailed);
    if (failed === undefined) return open(now).length === 0 || undefined;
    throw new UserError(
      'unsatisfied',
      `the change was made, but ${silenceText(failed)}`,
      hintOf(failed),
    );
  };
  await poll(client, endsAt - performance.now(), look, (now = status) => {
    const [check] = open(now);
    const head = `not finished within ${waitMs / 1000} s`;
    return new UserError(
      'timeout',
      check ? `${head}: ${silenceText(check)}` : head,
      check && hintOf(check),
    );
  });
}

function healthIn(status: StatusReport, id: ResourceId): string {
  return canonicalJson([resourceById(status, id)?.meta.health]);
}

/** A standby that answers at its loopback address says nothing about the floating one. */
function hasPassed({ resource, passed }: Check, facts: StatusReport['facts']): boolean {
  const isFloating = healthOf(facts, resource)?.address !== undefined;
  return passed.some((vantage) => !isFloating || vantage !== 'own');
}

/** The nodes of the servers have a result, and none of them expects a better one. */
function hasFailed({ node, copies = [], sightings }: Check): boolean {
  return (node === undefined ? copies : [node]).every((server) =>
    sightings.some(
      ({ by, node: at, result }) =>
        by === server && at === server && result !== 'passed' && result !== 'starting',
    ),
  );
}

function silenceText({ resource, target, node, sightings }: Check): string {
  const own = sightings.find(
    ({ by, node: at, result }) => by === at && at === (node ?? at) && result !== 'passed',
  );
  return `${resource} has not passed its health check${own ? ` on ${own.node}: ${target}: ${own.text}` : ''}`;
}

function hintOf({ resource }: Check): string {
  return `if the check is wrong: holdfast resource set ${resource} health=CHECK`;
}
