/** Loopback and the metadata services of clouds: through a proxy they would be those of another host. */
const ownHosts =
  'localhost,127.0.0.1,::1,169.254.169.254,169.254.170.2,fd00:ec2::254,100.100.100.200,metadata,metadata.google.internal';

/** The variables that give a program the proxy of holdfast.service. Programs differ in the case that they read, so they get both. */
export function proxyEnvironment(
  environment: NodeJS.ProcessEnv = process.env,
): Readonly<Record<string, string>> {
  const read = (name: string): string =>
    (environment[name] || environment[name.toUpperCase()] || '').trim();
  const proxies = ['http_proxy', 'https_proxy']
    .map((name) => [name, read(name)] as const)
    .filter(([, value]) => value !== '');
  const direct = read('no_proxy');
  if (proxies.length === 0 || direct === '*') return {};
  const all = [
    ...proxies,
    ['no_proxy', direct === '' ? ownHosts : `${direct},${ownHosts}`] as const,
  ];
  return Object.fromEntries(
    all.flatMap(([name, value]) => [
      [name, value],
      [name.toUpperCase(), value],
    ]),
  );
}
