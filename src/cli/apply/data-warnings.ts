import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { LateProblem } from '../../model/config-file/problem-at.ts';
import type { DataFacts } from '../../model/local-data/data-facts.ts';
import { dataNotices, noticeHint, noticeLine } from '../../model/local-data/data-notices.ts';
import { dataTies } from '../../model/local-data/data-ties.ts';
import { dataUsers, newCluster } from '../../model/local-data/data-users.ts';
import { tieText } from '../../model/reason-text.ts';

/** The data in a configuration about which its author has not decided. `status`: of its cluster, if that runs. */
export function dataRemarks(
  config: ClusterConfig,
  status: StatusReport | undefined,
): readonly LateProblem[] {
  return dataNotices(config, status?.facts ?? newCluster).map((notice) => ({
    path: ['resources', notice.writers[0] ?? notice.unit],
    message: notice.text,
    hint: noticeHint(notice),
  }));
}

/** The resources that no longer stay with their data if the cluster returns to a feature level. */
export function untiedWarnings(status: StatusReport, level: number): readonly string[] {
  const former = dataUsers(status, { ...status.facts, level });
  return dataTies(status, status.facts)
    .filter(({ user }) => !former.get(user.id)?.tied.length)
    .map((tie) => `${tieText(tie)}, and at feature level ${level} it moves without that data`);
}

/** The notices with their commands, one line each. `only`: just those about this resource. */
export function dataWarnings(
  config: ClusterConfig,
  { facts }: { readonly facts: DataFacts },
  only?: string,
): readonly string[] {
  return dataNotices(config, facts)
    .filter(({ writers }) => only === undefined || writers.some((id) => id === only))
    .map(noticeLine);
}
