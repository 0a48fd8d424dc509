import { checkDemands, readListCheck } from '../../../model/config-file/checks/check-health.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { durationText } from '../../../model/text/duration.ts';
import { checkedPath, type FarmConfig, isCheckedBySilence } from '../model.ts';

/** The request by which the balancers check their back ends. */
export function checkProbes(farm: FarmConfig, place: Place): void {
  const { http, https, host, status, ca, smtp } = farm.check;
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
  const kind = path === undefined ? 'port' : https === undefined ? 'http' : 'https';
  checkDemands({ status, ca }, kind, (key) => place.in(key));
}

/** The check with the keys for which its line stands. Balancers know only these, and outlast an upgrade of their node. */
export function withoutLine(
  { check: line, ...keys }: FarmConfig['check'],
  place: Place,
): FarmConfig['check'] {
  const form = line === undefined ? undefined : readListCheck(line, place);
  if (form === undefined) return keys;
  const other = (['http', 'https', 'port', 'dns', 'smtp'] as const).find((key) => key in keys);
  if (other !== undefined)
    place.in(other).addKey('cannot be combined with `check`', 'remove one of them');
  else if (form === 'off')
    place.add('cannot be off: balancers always check their back ends', 'remove it');
  else if (form.kind === 'port') return { ...keys, port: form.port };
  else if (form.kind !== 'dns') {
    const { kind, path, host, port } = form;
    return { [kind]: path, ...(host && { host }), ...(port > 0 && { port }), ...keys };
  } else if (form.name && !form.host && !form.port && !line?.includes('?'))
    return { ...keys, dns: form.name };
  else place.add('needs a domain, without server, port or type', 'such as dns://example.org');
  return keys;
}

export function probeSentence({ name, check, mode }: FarmConfig): string {
  const { http, https, dns, smtp, port, ca, everyMs } = check;
  const what =
    (http && `GET ${http}`) ??
    (https && `GET ${https} by HTTPS, with ${ca ? `the CA in ${ca}` : 'any certificate'},`) ??
    (dns && `the domain ${dns}`) ??
    (smtp && 'HELO') ??
    (mode === 'udp' && isCheckedBySilence({ check })
      ? 'a ping and an empty datagram'
      : 'a TCP connection');
  const at = port === undefined ? '' : `port ${port} of `;
  return `check of farm ${name}: balancers try ${what} at ${at}each back end every ${durationText(everyMs)}`;
}
