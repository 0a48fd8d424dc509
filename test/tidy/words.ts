/** A word that the project does not use, and the one that it uses. */
export interface ForbiddenWord {
  readonly pattern: RegExp;
  readonly instead: string;
}

/**
 * One word per thing. Each pattern is tried on whole words, of prose and of the parts of identifiers
 * (`ringNumber` is `ring Number`).
 */
export const forbiddenWords: readonly ForbiddenWord[] = [
  { pattern: /\brings?\b/i, instead: 'link' },
  { pattern: /\bDC\b/, instead: 'leader' },
  { pattern: /\bstonith\b/i, instead: 'fence' },
  { pattern: /\bsuicide\b/i, instead: 'self-fence' },
  { pattern: /\bmasters?\b/i, instead: 'promoted' },
  { pattern: /\bslaves?\b/i, instead: 'unpromoted' },
  { pattern: /\bznodes?\b/i, instead: 'tree node' },
  { pattern: /\b(?:re|pre)?allocat(?:e[ds]?|ing|ions?)\b/i, instead: 'assign' },
  { pattern: /\bweight(?:s|ed)?\b/i, instead: 'score' },
];

/** Words of others, where they speak. */
export const quotes: readonly { readonly file: RegExp; readonly text: RegExp }[] = [
  // A key of Zabbix.
  { file: /zabbix-template\.yml$/, text: /master_item/ },
  // ip(8): how a port is put into a bridge.
  { file: /^test\/(?:lab|e2e\/handover)\//, text: /link set \S+ master / },
  // ip-route(8): the share of a next hop.
  { file: /\/kernel(?:\/|\.test)/, text: /weight/ },
  // Linux: the ports of a bond.
  { file: /^test\/kernels\//, text: / master bond0|bonding\/active_slave/ },
  // sysfs: the devices below a block device.
  { file: /^(?:src|test)\/features\/data\//, text: /[/']slaves[/`]/ },
  // mount_namespaces(7): a kind of propagation.
  { file: /^test\/lab\/(?:namespaces\.ts|machine\.sh)$/, text: /--propagation'?,? '?slave/ },
  // fast-check: how often a branch is taken.
  { file: /^test\/(?:core|e2e\/imports)\//, text: /\bweight: \w/ },
  // ip-route(8): the share of a next hop.
  { file: /routes\/route\.ts$|address-routes\.test\.ts$/, text: /weight/ },
  // An attribute of SVG.
  { file: /^test\/pictures\//, text: /font-weight/ },
  // What alarm clocks do.
  { file: /^test\/driver\//, text: /\bring\(\)|\brings\b/ },
  // Pacemaker: names in its configurations.
  {
    file: /^(?:src|test)\/import\/pacemaker\//,
    text: /stonith|suicide|masters?\b|'Slave'/i,
  },
  // DRBD: the name of a fencing policy.
  { file: /drbd/, text: /resource-and-stonith/ },
  // SAP HANA: a role of its name server.
  { file: /^test\/e2e\/sap-hana\/programs\.sh$/, text: /=master\b/ },
  // pcs: its word for fencing, for whom it is in the fingers.
  { file: /^src\/cli\/command-table\.ts$/, text: /\['stonith / },
  // OCF 1.0: names that agents of before its 1.1 ask for, and commands that agents call.
  {
    file: /^(?:(?:src|test)\/(?:runtime\/resources\/ocf|stand-in|daemon\/stand-ins)|docs\/\w+\/resource-agents|bin\/holdfast$)/,
    text: /'(?:master|slave)'|crm_master|:master\||master-|_(?:master|slave)_|stonith|Current DC/,
  },
  {
    file: /^docs\/\w+\/(?:coming-from-pacemaker|glossary|conformance)\.md$/,
    text: /`[^`]*stonith[^`]*`/,
  },
  {
    file: /^test\/bench\/(?:scheduler\/cibs|peers|volumes\/baselines)\.ts$/,
    text: /'stonith-enabled(?:=false)?'/,
  },
  // keepalived: a state, and settings.
  { file: /^test\/e2e\/ipv6\/link-local/, text: /'MASTER/ },
  { file: /^docs\/\w+\/glossary\.md$/, text: /`MASTER`|`garp_master_/ },
  {
    file: /^(?:(?:src|test)\/(?:import\/keepalived|features\/notify)\/|test\/(?:e2e|bench)\/(?:imports\/(?:debian-)?)?keepalived|docs\/\w+\/coming-from-keepalived|docs\/dev\/adr\/0127)/,
    text: /(?:is|notify_|_)?master(?:_|\b)|weight(?:ed)?/i,
  },
  // keepalived and Pacemaker: their states and settings, where the cluster takes over from them.
  {
    file: /^(?:(?:src|test)\/features\/adopt\/|test\/machines\/former-(?:managers|pairs)|test\/bench\/side-by-side\/|docs\/\w+\/adopt\.md)/,
    text: /master|stonith|\bDC\b/i,
  },
  // ocf:heartbeat:pgsql: a parameter.
  { file: /^(?:test\/e2e|examples)\/postgresql/, text: /master_ip:|_slave:/ },
  { file: /^docs\/\w+\/tutorials\.md$/, text: /with\.master_ip=/ },
  { file: /(?:pgsql-agent|former-primary\.test)\.ts$/, text: /master_ip:/ },
  // MariaDB and Redis: statements, settings and fields.
  {
    file: /^(?:docs\/\w+\/fit\.md|test\/e2e\/fit-scripts\.test\.ts)$/,
    text: /master_\w+|show master status|replication slave|role:slave/,
  },
  {
    file: /^(?:examples\/mariadb\/|test\/e2e\/data\/mariadb|docs\/dev\/adr\/0095)/,
    text: /(?:master|slave)[_-]|_(?:master|slave)|(?:replication|stop) slave|role=(?:master|slave)|change master/i,
  },
  // ZooKeeper: names that monitoring tools read.
  { file: /^(?:src\/features|test)\/coordination\//, text: /'znode_count'|zk_znode_count/ },
  // RFC 2253: a component of a domain in the subject of a certificate.
  { file: /\/subject-names(?:\.test)?\.ts$/, text: /'DC'|DC: / },
  // nginx: the title of its first process.
  { file: /^test\/chaos\/process-watch\.ts$/, text: /nginx: master / },
  // nginx: a directive.
  { file: /^test\/runtime\/checks\/real-servers\.ts$/, text: /master_process/ },
  // What releases have offered.
  { file: /^test\/compatibility\/testdata\//, text: /(?:^|")stonith |weight|notify \.master/ },
  // Load balancers, DNS (SRV) and Consul: the share of the clients that an instance gets.
  {
    file: /^(?:src|test)\/.*(?:service|catalog|registration|discovery|farm)|^docs\/\w+\/(?:services|farms|configuration|api|commands)\.md$/,
    text: /weight/i,
  },
  // The list itself.
  { file: /^test\/tidy\/words\.ts$/, text: /pattern: |`ringNumber`|text: \// },
];

/** Cuts identifiers into their words: `takeoverDelayMs` to `takeover Delay Ms`. */
export function splitIdentifiers(line: string): string {
  return line.replaceAll(/([a-z0-9])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
}
