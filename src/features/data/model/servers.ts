/** Where well-known servers write without keeping a file open. The names are those of `serverNames`. */

/** They share their user with the application behind them, whose files are not theirs. */
const fronts = /^(?:nginx|haproxy|varnish|squid|memcached)$/;
const webApplications = /^(?:php[\d.]*-fpm|php-fpm[\d.]*|apache2?|httpd|uwsgi|gunicorn|lighttpd)$/;
const fileServers = /^(?:smbd?|samba|vsftpd|proftpd|pure-ftpd|rsyncd?)$/;
const mailServers = /^(?:dovecot|postfix|exim4?)$/;

export function isFront(names: readonly string[]): boolean {
  return names.some((name) => fronts.test(name));
}

/** Whether it writes files under the accounts of its clients, which none of its present processes may have. */
export function writesForUsers(names: readonly string[]): boolean {
  return names.some((name) => mailServers.test(name) || fileServers.test(name));
}

/** The directories in which to look for its new files. */
export function likelyDirectories(names: readonly string[]): readonly string[] {
  return names.flatMap((name) => [
    ...['/var/lib', '/var/spool', '/var/opt', '/srv', '/opt'].map((top) => `${top}/${name}`),
    ...(webApplications.test(name) ? ['/var/www', '/srv'] : []),
    ...(fileServers.test(name) ? ['/srv', '/home'] : []),
    ...(mailServers.test(name) ? ['/var/mail', '/var/vmail', '/srv/mail', '/srv/vmail'] : []),
  ]);
}

/** Where mail servers keep mail in the homes of users, as patterns for find(1). */
export function homePatterns(names: readonly string[]): readonly string[] {
  return names.some((name) => mailServers.test(name)) ? ['/home/*/mail', '/home/*/Maildir'] : [];
}

/** Whether mail in a usual place is its data even if no new mail arrives. */
export function servesMailboxes(names: readonly string[]): boolean {
  return names.includes('dovecot');
}
