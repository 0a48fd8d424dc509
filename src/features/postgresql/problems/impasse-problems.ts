import { lacksPrimary } from '../../../api/primary-problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { isJoined } from '../../copies/model/hosts.ts';
import { partId } from '../model/database.ts';
import type { DatabaseReport } from '../model/database-report.ts';

/** Whether a database runs, should have a primary, and has none. In maintenance that has another reason than its data. */
export function needsPrimary({ name }: DatabaseReport, status: StatusReport): boolean {
  const clone = resourceById(status, name);
  return clone !== undefined && isTended(name, status) && lacksPrimary(status, clone);
}

/** Whether the cluster acts on a database. */
export function isTended(name: ResourceId, status: StatusReport): boolean {
  const { managed, maintenance } = settingsOf(status, name);
  return managed && !maintenance && !status.options.maintenance;
}

/** The running copies with data, among which a person can choose. */
export function choicesOf({ copies }: DatabaseReport): readonly NodeId[] {
  return copies.filter(({ isStarted, hasData }) => isStarted && hasData).map(({ node }) => node);
}

/** Why the data allows no primary. A warning passes by itself, and a critical problem needs a person. */
export function impasseProblem(
  database: DatabaseReport,
  status: StatusReport,
): StatusProblem | undefined {
  const { name, impasse, copies } = database;
  if (impasse === undefined || !needsPrimary(database, status)) return undefined;
  const { kind, nodes } = impasse;
  const [only, second] = choicesOf(database);
  const node = only !== undefined && second === undefined ? only : 'NODE';
  const force = `holdfast resource force-promote ${name} ${node}`;
  const resting = nodes.find(
    (it) => status.nodes[it]?.standby && isJoined(it, { status: status.facts }),
  );
  const online = resting && `holdfast node online ${resting}`;
  const places = nodes.join(kind === 'away' ? ' or ' : ' and ');
  const areAway = !nodes.some((it) => isJoined(it, { status: status.facts }));
  const start = areAway ? `bring ${places} back` : `start ${name} on ${places}`;
  const isComing = (it: NodeId): boolean =>
    status.assignments.some(
      (own) => own.node === it && own.resource === partId(database, 'server'),
    ) && copies.some((copy) => copy.node === it && copy.trouble === undefined);
  const head = `${name} has no primary`;
  switch (kind) {
    case 'unheard': {
      const text = `${head} yet: it is not known whether there is data on ${listText(nodes)}`;
      if (nodes.every(isComing)) return problem('warning', 'data-unchosen', name, text);
      return problem(
        'critical',
        'data-unchosen',
        name,
        text,
        online ?? `${start}; or choose the data now: ${force}`,
      );
    }
    case 'rivals': {
      const text = `${head}: ${listText(nodes)} each have data of their own. Which one should it use? The others keep their data until you replace it`;
      return problem('critical', 'data-unchosen', name, text, force);
    }
    case 'no-origin': {
      if (nodes.length === 0) {
        const text = `${head}: no node has its data directory. Compare \`cluster\` with pg_lsclusters, or create the server on one node with pg_createcluster`;
        return problem('critical', 'data-unchosen', name, text);
      }
      const text = `${head}: the data on ${listText(nodes)} is that of a replica, and its primary may still run elsewhere`;
      return problem(
        'critical',
        'data-unchosen',
        name,
        text,
        `once that primary is stopped: ${force}`,
      );
    }
    case 'away': {
      const where =
        nodes.length === 0 ? 'missing on each running copy' : `only on ${listText(nodes)}`;
      const text = `${head}: confirmed commits may be ${where}`;
      const next =
        nodes.length === 0
          ? `if you accept their loss: ${force}`
          : `${start}; or, to accept their loss: ${force}`;
      return problem('critical', 'commits-missing', name, text, online ?? next);
    }
  }
}
