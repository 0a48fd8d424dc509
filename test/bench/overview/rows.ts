/** A line of the table in docs/dev/benchmarks.md. Figures are named by their metrics. */
export interface Row {
  readonly what: string;
  readonly metric: string;
  /** The figures of other programs in the same run, by their labels. */
  readonly beside?: Readonly<Record<string, string>>;
}

export interface Step {
  readonly title: string;
  /** The arguments of `npm run bench`. */
  readonly argv: readonly string[];
  readonly rows: readonly Row[];
}

const words = (line: string, only?: string): readonly string[] => [
  ...line.split(' '),
  ...(only === undefined ? [] : ['--only', only]),
];
const nginx = (metric: string, profile = 'default'): string =>
  `${metric} (${profile}, systemd:nginx)`;
const voterOff = 'power-off of the active node, the only voter';
const advert = (seconds: string): Record<string, string> => ({
  [`keepalived with \`advert_int ${seconds}\``]: `power-off of the active node (keepalived, advert_int ${seconds})`,
});
const partial = (what: string, fault: string): Row => ({
  what,
  metric: `${fault}: no answer`,
  beside: { keepalived: `${fault}: no answer (keepalived)` },
});
const moves = (what: string, figure: string): Row => ({
  what,
  metric: `pair, moves: ${figure}`,
  beside: { keepalived: `keepalived, moves: ${figure}` },
});
const hiccup = (what: string, event: string): Row => ({
  what,
  metric: `application ${event}, checked: no answer`,
  beside: { 'systemd alone': `application ${event}, checked: no answer of the twin` },
});
const withNginx = (what: string, figure: string, own: string, others: readonly string[]): Row => ({
  what,
  metric: `${own}, nginx: ${figure}`,
  beside: Object.fromEntries(others.map((it) => [it, `${it}, nginx: ${figure}`])),
});
const faults = (own: string, other: string): readonly Row[] => [
  withNginx('power-off', 'power-off', own, [other]),
  withNginx('nginx is killed', 'kill', own, [other]),
  withNginx('a planned move', 'move', own, [other]),
];
const database = (what: string, event: string): Row => ({
  what,
  metric: `holdfast, PostgreSQL 15: ${event}`,
  beside: { Patroni: `patroni, PostgreSQL 15: ${event}` },
});
const many = (what: string, figure: string): Row => ({
  what,
  metric: `plain 100, ${figure}`,
  beside: { '`ip` and `systemctl` alone': `floor 100, ${figure}` },
});

export const steps: readonly Step[] = [
  {
    title: "README's pair",
    argv: words('side-by-side --set-up pair,keepalived'),
    rows: [
      ...faults('pair', 'keepalived'),
      withNginx('memory of an idle node', 'memory', 'pair', ['keepalived']),
      withNginx('its processor time', 'CPU', 'pair', ['keepalived']),
    ],
  },
  {
    title: 'Three nodes, nginx runs once',
    argv: words('side-by-side --set-up holdfast,Pacemaker'),
    rows: [
      ...faults('holdfast', 'Pacemaker'),
      withNginx('memory of an idle node', 'memory', 'holdfast', ['Pacemaker']),
      withNginx('its processor time', 'CPU', 'holdfast', ['Pacemaker']),
    ],
  },
  {
    title: 'PostgreSQL with two replicas',
    argv: words('postgresql --runs 3 --event switchover,kill,replica,power-off'),
    rows: [
      database('power-off of the primary', 'power-off'),
      database('power-off of a replica', 'replica'),
      database('the postmaster is killed', 'kill'),
      database('a switchover', 'switchover'),
    ],
  },
  {
    title: 'A replicated directory',
    argv: words('volumes --runs 3 --event power-off,secondary'),
    rows: [
      {
        what: 'power-off of the node with the service',
        metric: 'power-off: holdfast',
        beside: { Pacemaker: 'power-off: Pacemaker' },
      },
      { what: 'power-off of the node with the other copy', metric: 'secondary: holdfast' },
    ],
  },
  {
    title: 'A pair with `profile: fast`',
    argv: words('pair --machines --profile fast --runs 3', 'only voter,keepalived'),
    rows: [{ what: 'power-off', metric: nginx(voterOff, 'fast'), beside: advert('0.1') }],
  },
  {
    title: 'A pair with `profile: fastest`',
    argv: words('pair --profile fastest --runs 5', 'only voter'),
    rows: [{ what: 'power-off', metric: `${voterOff} (fastest)` }],
  },
  {
    title: 'Three nodes with `profile: fast`',
    argv: words('failover --machines --profile fast --runs 3', 'leader lost'),
    rows: [{ what: 'power-off of the leader', metric: nginx('power-off, leader lost', 'fast') }],
  },
  {
    title: '100 services on three nodes',
    argv: words('many --count 100 --set-up floor,plain --event apply,power-off'),
    rows: [
      many('apply, until all answer', 'apply: last answer'),
      many('power-off of the leader with a third of them', 'power-off: last answer'),
    ],
  },
  {
    title: 'A host that lives and serves nothing',
    argv: words('partial --runs 3', 'stopped process,dropped port with holdfast'),
    rows: [
      partial('nginx hangs', 'stopped process'),
      { what: 'a firewall drops its port', metric: 'dropped port: no answer' },
    ],
  },
  {
    title: '20 planned moves',
    argv: words('handover --runs 20', 'moves,10 000'),
    rows: [
      moves("README's pair: requests and connections", 'requests and connections'),
      moves('of which failed', 'failed'),
      moves('longest delay', 'longest delay'),
      {
        what: 'duration of a move with 10 000 connections',
        metric: 'pair, 10 000 connections: move with 10000',
        beside: { 'with one': 'pair, 10 000 connections: move with 1' },
      },
      { what: 'a farm with TLS: failed', metric: 'farm, moves: failed' },
      { what: 'longest delay', metric: 'farm, moves: longest delay' },
      { what: 'nginx runs once: refused', metric: 'exclusive, moves: refused' },
      { what: 'failed', metric: 'exclusive, moves: failed' },
      { what: 'longest delay', metric: 'exclusive, moves: longest delay' },
    ],
  },
  {
    title: 'An application that starts in 10 s',
    argv: words('hiccups --set-up application --event cut-all:8,freeze-owner:4,power-off'),
    rows: [
      hiccup('the switch drops everything for 8 s', 'cut-all:8'),
      hiccup('its host stands still for 4 s', 'freeze-owner:4'),
      { what: 'power-off', metric: 'application power-off, checked: no answer' },
    ],
  },
  {
    title: 'Routers',
    argv: words('routes --runs 3'),
    rows: [
      { what: 'power-off behind BGP with BFD', metric: 'BGP with BFD: power-off' },
      {
        what: 'power-off of a gateway: a download through NAT',
        metric: 'gateway: power-off, a download through NAT',
      },
    ],
  },
  {
    title: 'Coordination, three servers',
    argv: words('coordination --runs 1', 'writes'),
    rows: [1, 256].map((count) => {
      const of = (product: string): string => `writes, ${count} in flight: ${product}`;
      const beside = { ZooKeeper: of('ZooKeeper'), etcd: of('etcd') };
      return { what: `writes, ${count} in flight`, metric: of('holdfast'), beside };
    }),
  },
];
