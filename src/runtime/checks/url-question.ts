import { isIpAddress } from '../../model/health/health-form.ts';
import type { Endpoint, HttpQuestion, TlsDemands } from '../../model/health/question.ts';

/** The question for a whole URL, whose host is the one to connect to. Throws if the URL is invalid. */
export function urlQuestion(
  url: string,
  trusts: TlsDemands['trusts'],
  timeoutMs: number,
): HttpQuestion & { readonly to: Endpoint } {
  const {
    protocol,
    hostname,
    host: authority,
    port,
    pathname,
    search,
    username,
    password,
  } = new URL(url);
  const isTls = protocol === 'https:';
  const host = hostname.replace(/^\[|\]$/g, '');
  return {
    kind: 'http',
    to: { host, port: port === '' ? (isTls ? 443 : 80) : Number(port) },
    path: `${pathname}${search}`,
    headers: { host: authority },
    login: username === '' && password === '' ? undefined : `${username}:${password}`,
    tls: isTls ? { name: isIpAddress(host) ? undefined : host, trusts } : undefined,
    timeoutMs,
  };
}
