/** Debian's WordPress on one server, as an administrator has set it up, and a visitor. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { script } from '../kernels/script.ts';
import { runOrThrow } from '../lab/command.ts';
import { downloadRepository } from '../lab/debian-package.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';

export const wordpressPackages = [
  'wordpress',
  'wordpress-theme-twentytwentythree',
  'php',
  'php8.2-fpm',
  'php-redis',
  'php-xml',
  'mariadb-server',
  'redis-server',
];
export const wordpressUnits = 'mariadb redis-server php8.2-fpm nginx';
export const blogAddress = '10.77.0.130';

/** The file of the tutorial, with the address of the lab. */
export function blogFile(): string {
  const page = readFileSync(join(projectRoot, 'docs/start/application.md'), 'utf8');
  return (/^```yaml\n(.*?)^```$/ms.exec(page)?.[1] ?? '').replace('192.0.2.', '10.77.0.');
}

/** Gives all hosts a repository with what `host` needs to install these packages. */
export async function offerPackages(lab: Lab, host: Host, names: readonly string[]): Promise<void> {
  const directory = join(lab.directory, 'apt');
  mkdirSync(directory);
  writeFileSync(join(directory, 'status'), await host.readFile('/var/lib/dpkg/status'));
  await downloadRepository('bookworm', names, directory, join(directory, 'status'));
  await runOrThrow(['tar', '-C', directory, '-cf', join(directory, 'all.tar'), 'archives']);
  for (const each of lab.hosts) {
    await each.copyIn(join(directory, 'all.tar'), '/srv/archives.tar');
    await script(
      each,
      `tar -C /srv -xf /srv/archives.tar; rm /srv/archives.tar; echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/lab
      echo 'deb [trusted=yes] file:/srv/archives ./' >/etc/apt/sources.list`,
    );
  }
}

const files = {
  '/etc/nginx/sites-available/blog': `server {
  listen 80 default_server;
  root /usr/share/wordpress;
  index index.php;
  location /wp-content/ { root /var/lib/wordpress; }
  location ~ \\.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php8.2-fpm.sock; }
}\n`,
  '/etc/wordpress/config-default.php': `<?php
define('DB_NAME', 'blog'); define('DB_USER', 'blog'); define('DB_PASSWORD', 'blog'); define('DB_HOST', 'localhost');
define('WP_CONTENT_DIR', '/var/lib/wordpress/wp-content');
define('WP_HOME', 'http://' . ($_SERVER['HTTP_HOST'] ?? 'localhost')); define('WP_SITEURL', WP_HOME);
define('DISABLE_WP_CRON', true); define('WP_HTTP_BLOCK_EXTERNAL', true); define('COOKIEHASH', 'blog');\n`,
  '/var/lib/wordpress/wp-content/mu-plugins/blog.php': `<?php
$redis = new Redis(); $redis->connect('127.0.0.1'); $redis->incr('visits');
if (defined('DOING_CRON')) file_put_contents(WP_CONTENT_DIR . '/uploads/cron', getenv('HOLDFAST_DUE') . "\\n", FILE_APPEND);\n`,
  '/etc/cron.d/blog': '*/5 * * * * www-data php /usr/share/wordpress/wp-cron.php\n',
};

/** The packages must be installed. */
export async function setUpWordpress(host: Host): Promise<void> {
  await script(host, 'mkdir -p /etc/cron.d /var/lib/wordpress/wp-content/mu-plugins');
  for (const [path, text] of Object.entries(files)) await host.writeFile(path, text);
  const form =
    'weblog_title=Blog&user_name=ann&admin_password=secret&admin_password2=secret&pw_weak=1&admin_email=ann@example.org';
  await script(
    host,
    `ln -sf ../sites-available/blog /etc/nginx/sites-enabled/blog; rm -f /etc/nginx/sites-enabled/default
    chmod -R a+rX /etc/wordpress /var/lib/wordpress; systemctl enable -q ${wordpressUnits}; systemctl restart ${wordpressUnits}
    mariadb -e "create database blog; grant all on blog.* to blog@localhost identified by 'blog'"
    curl -sSf -d '${form}' 'localhost/wp-admin/install.php?step=2' | grep -q Success`,
  );
}

/** Logs in, writes posts with an upload, and finds all of that again. */
export class Visitor {
  readonly #lab: Lab;
  readonly #pages = new Map<string, string>();
  address: string;

  constructor(lab: Lab, address: string) {
    this.#lab = lab;
    this.address = address;
  }

  /** Undefined: there was no good answer. */
  async get(path: string, seconds = 10, ...more: readonly string[]): Promise<string | undefined> {
    const jar = join(this.#lab.directory, 'cookies');
    const flags = ['-sf', '-m', String(seconds * this.#lab.slow), '-b', jar, '-c', jar, ...more];
    const to = ['--resolve', `blog.example:80:${this.address}`, `http://blog.example${path}`];
    const { exitCode, stdout } = await this.#lab.execOutside(
      ['curl', '--noproxy', '*', ...flags, ...to],
      { timeoutMs: 600_000 },
    );
    return exitCode === 0 ? stdout : undefined;
  }

  async isServed(seconds = 10): Promise<boolean> {
    return (await this.get('/wp-login.php', seconds))?.includes('loginform') === true;
  }

  async logIn(): Promise<void> {
    expect(
      await this.get('/wp-login.php', 60, '-d', 'log=ann&pwd=secret&rememberme=1'),
    ).toBeDefined();
  }

  async publish(): Promise<void> {
    const word = `post-${this.#pages.size}`;
    const member = (name: string, type: string, value: string) =>
      `<member><name>${name}</name><value><${type}>${value}</${type}></value></member>`;
    const post = await this.#call(
      'wp.newPost',
      member('post_title', 'string', word) + member('post_status', 'string', 'publish'),
    );
    this.#pages.set(`/xmlrpc.php ${/<string>(\d+)</.exec(post)?.[1]}`, word);
    const upload = await this.#call(
      'wp.uploadFile',
      member('name', 'string', `${word}.txt`) + member('bits', 'base64', btoa(word)),
    );
    this.#pages.set(/\/wp-content\/uploads\/[^<]+/.exec(upload)?.[0] ?? expect.fail(upload), word);
  }

  async expectAll(): Promise<void> {
    const feed = await this.get('/?feed=rss2', 60);
    for (const [path, word] of this.#pages)
      expect(path.startsWith('/xmlrpc') ? feed : await this.get(path), path).toContain(word);
    expect(await this.get('/wp-admin/admin-ajax.php?action=rest-nonce', 60), 'the login').toMatch(
      /^\w{10}$/,
    );
  }

  async #call(method: string, members: string): Promise<string> {
    const values = ['<int>1</int>', 'ann', 'secret', `<struct>${members}</struct>`];
    const body = `<?xml version="1.0"?><methodCall><methodName>${method}</methodName><params>${values.map((it) => `<param><value>${it}</value></param>`).join('')}</params></methodCall>`;
    const answer = await this.get('/xmlrpc.php', 60, '--data-binary', body);
    expect(answer).toContain('<params>');
    return answer ?? '';
  }
}

export function mainProcesses(host: Host, units = wordpressUnits): Promise<string> {
  return script(host, `systemctl show -p MainPID --value ${units}`);
}
