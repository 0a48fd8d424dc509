import { basename } from 'node:path';
import type { LoggedChecks } from '../../api/host-check-up.ts';
import { featureModels } from '../../model/feature-model.ts';
import { listText } from '../../model/reason-text.ts';
import type { Examination, ExaminedHost, Finding } from './finding.ts';

const FILES_NAMED = 3;

/** What does no harm today, and adds up over months. */
export function ageingFindings(examination: Examination): readonly Finding[] {
  return [
    ...replacedFindings(examination),
    ...examination.hosts.flatMap(logFindings),
    ...examination.hosts.flatMap(mountFindings),
  ];
}

/** One for each resource, because its restart covers all nodes. */
function replacedFindings({ hosts, config }: Examination): readonly Finding[] {
  const all = hosts.flatMap(({ node, checkUp }) =>
    (checkUp.replacedCode ?? []).map((item) => ({ ...item, node })),
  );
  const nameOf = (resource: string): string =>
    featureModels.flatMap((it) => (config && it.ownerOf?.(config, resource)?.name) ?? [])[0] ??
    resource;
  return [...Map.groupBy(all, ({ resource }) => nameOf(resource))].map(([name, items]) => {
    const nodes = listText([...new Set(items.map(({ node }) => node))]);
    const files = [...new Set(items.flatMap((item) => item.files.map((it) => basename(it))))];
    const more = files.length > FILES_NAMED ? [`${files.length - FILES_NAMED} more`] : [];
    return {
      severity: 'note',
      topic: 'versions',
      node: undefined,
      text: `${name} on ${nodes} still runs the old ${listText([...files.slice(0, FILES_NAMED), ...more])} after an upgrade; a restart of holdfast does not restart it`,
      fix: `holdfast resource restart ${name}`,
    };
  });
}

function logFindings({ node, checkUp }: ExaminedHost): readonly Finding[] {
  return (checkUp.loggedChecks ?? []).map((log) => ({
    severity: 'note',
    topic: 'disk',
    node,
    text: `${log.resource} writes a line to ${log.file} for each health check`,
    fix:
      log.nginxFiles.length === 0
        ? 'set the server to log no request with the User-Agent holdfast-health'
        : `on ${node}: ${nginxFilter(log)}`,
  }));
}

/** No space follows a semicolon, because the screen would break the line there. A condition needs the name of a format. */
function nginxFilter({ file, nginxFiles }: LoggedChecks): string {
  const map = 'map $http_user_agent $holdfast_logs {holdfast-health 0;default 1;}';
  const edit = `\\#access_log\\s+${file}[[:space:];]#{/if=/b;s#(${file})\\s*;#\\1 combined;#;s#(${file}[^;]*);#\\1 if=$holdfast_logs;#}`;
  return `echo '${map}' >/etc/nginx/conf.d/holdfast.conf && sed -Ei '${edit}' ${nginxFiles.join(' ')} && nginx -s reload`;
}

function mountFindings({ node, checkUp: { disk } }: ExaminedHost): readonly Finding[] {
  if (disk.eagerMount === undefined) return [];
  const text = `the check of the disk writes about 60 GB a year to its flash memory, most of it for time stamps`;
  const fix = `add lazytime to the options of ${disk.eagerMount} in /etc/fstab, and on ${node}: mount -o remount,lazytime ${disk.eagerMount}`;
  return [{ severity: 'note', topic: 'disk', node, text, fix }];
}
