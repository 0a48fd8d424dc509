import type { Place } from '../../../model/config-file/findings.ts';
import { readStatuses } from '../../../model/health/health-form.ts';
import { checkedPath, type FarmConfig } from '../model.ts';

/** The request by which the balancers check their back ends. */
export function checkProbes(farm: FarmConfig, place: Place): void {
  const { http, https, host, status, smtp } = farm.check;
  const path = checkedPath(farm);
  if (http !== undefined && https !== undefined) {
    place.in('https').addKey('cannot be combined with `http`', 'remove one of them');
  } else if (path !== undefined && !/^\/[\x21-\x7e]{0,1000}$/.test(path)) {
    place.in(http === undefined ? 'https' : 'http').add('must be a path such as /health');
  }
  if (host !== undefined && !/^[\w.-]{1,255}(?::\d{1,5})?$/.test(host)) {
    place.in('host').add('must be a host name');
  } else if (host !== undefined && path === undefined) {
    place.in('host').addKey('has no effect without `http` or `https`');
  }
  if (smtp !== undefined && (path !== undefined || farm.mode !== 'tcp')) {
    place.in('smtp').addKey('needs `mode: tcp`, and neither `http` nor `https`');
  } else if (smtp !== undefined && !/^[\w.-]{1,255}$/.test(smtp)) {
    place.in('smtp').add('must be a host name');
  }
  if (status !== undefined && readStatuses(status) === undefined) {
    place.in('status').add('must be statuses of HTTP', 'such as 200, or "200-299, 401"');
  } else if (status !== undefined && path === undefined) {
    place.in('status').addKey('has no effect without `http` or `https`');
  }
}
