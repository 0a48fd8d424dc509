import { expect, it } from 'vitest';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { dataNotices } from '../../src/model/local-data/data-notices.ts';
import { newCluster } from '../../src/model/local-data/data-users.ts';
import { withLocalData } from '../../src/model/quorum/without-failover.ts';
import { accountFaults } from '../../src/provision/remote/origin/accounts.ts';
import { takeoverText } from '../../src/provision/remote/origin/application.ts';
import {
  extensionsOf,
  packagesToAdd,
  parseInstalled,
} from '../../src/provision/remote/origin/packages.ts';
import { takeOver } from '../../src/provision/remote/origin/take-over.ts';

/** Each line has the name, what it provides, its dependencies, and what it recommends. */
const installed = (...lines: string[]) =>
  parseInstalled(lines.map((line) => `installed;${line.replace(/^([^;]*;[^;]*);/, '$1;;')}`));

it("names the first server's choice among alternatives, and leaves the rest to apt", () => {
  const first = installed(
    'blog;;apache2 | httpd, php (>= 7), libpng:any, mail-transport-agent;theme, cache',
    'nginx;httpd;libpng;',
    'php;;libapache2-mod-php | php-fpm;manual',
    'postfix;mail-transport-agent;;',
    ...['php-fpm;;;', 'libpng;;;', 'theme;;;', 'manual;;;'],
  );
  const second = installed('exim;mail-transport-agent;;');
  expect(packagesToAdd(['blog', 'libpng'], first, second)).toEqual([
    'blog',
    'nginx',
    'php-fpm',
    'theme',
  ]);
  expect(packagesToAdd(['blog'], first, first)).toEqual([]);
});

it('finds the packages that extend a server, but not those that any such server satisfies', () => {
  const all = installed(
    'nginx;httpd, nginx-abi;;',
    'geoip;;nginx-abi;',
    'full;;libc6, nginx (= 1.22);',
    'blog;;apache2 | httpd;',
  );
  expect(extensionsOf(['nginx'], all)).toEqual(['geoip', 'full']);
});

it('frees an id before it gives it to the account that needs it', () => {
  const user = (name: string, id: number) => ({ kind: 'user', name, id });
  const faults = (...present) => accountFaults([user('mysql', 101)], present, 'bravo', 'alpha');
  expect([faults(), faults(user('mysql', 101))]).toEqual([[], []]);
  expect(faults(user('sshd', 101), user('mysql', 102))[0].fix).toMatch(
    /usermod -u 899 sshd.*usermod -u 101 mysql/,
  );
});

it('takes the services over without replication, and with the new address behind them', () => {
  const text = `cluster: shop
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  db: { agent: "systemd:mariadb" }
  mail: { agent: "systemd:dovecot", replicate: [/var/mail] }
groups:
  site: { members: [ip, db], replicate: [/var/lib/mysql] }
`;
  const { resources } = readConfig(takeoverText(text, readConfig(text).config)).config;
  expect(JSON.stringify(resources)).not.toContain('replicate');
  expect(resources.find(({ id }) => id === 'site').members.map(({ id }) => id)).toEqual([
    'db',
    'ip',
  ]);
});

it('shows what the takeover waits for, and applies a corrected file before it pushes', async () => {
  const text = (keys: string) =>
    `cluster: shop\nresources:\n  web: { agent: "systemd:nginx", ${keys} }\n`;
  const corrected = text('files: { paths: [/etc/nginx] }, replicate: [/srv]');
  const stepsFrom = async (present: string) => {
    const steps = [];
    const side = {
      host: 'alpha',
      config: async () => readConfig(present).config,
      pushFiles: async (resource) => steps.push(`push ${resource}`),
      apply: async (applied, onProgress) => {
        present = applied;
        onProgress('waiting for web');
      },
    };
    const config = { text: corrected, parsed: readConfig(corrected).config };
    await takeOver({ node: 'alpha' }, side, [], config, (it) => steps.push(it.text));
    return steps.filter((it) => /^(?:push|waiting) /.test(it));
  };
  expect(await stepsFrom(text('health: http'))).toEqual(['waiting for web', 'push web']);
  expect(await stepsFrom(corrected)).toEqual(['push web']);
});

it('names only the directories that `replicate` lacks', () => {
  const { config } = readConfig(`cluster: shop
resources: { imap: { agent: "systemd:dovecot", replicate: [/home/ann] } }`);
  expect(dataNotices(config, newCluster)[0].text).toContain('imap writes to /var/mail, which');
});

it('does not say of a file with `replicate` that its site stops with one node', () => {
  const said = (keys: string) => {
    const { config } = readConfig(
      `cluster: shop\nresources: { db: { agent: "systemd:mariadb", ${keys} } }`,
    );
    return withLocalData({ pointsOfFailure: [] }, config, newCluster).text;
  };
  expect(said('replicate: [/var/lib/mysql]')).toContain(
    'db fails over only once its data is replicated',
  );
  expect(said('replicate: [/srv/dumps]')).toContain('db stops with the node that has its data');
});
