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
const idle = (what: string, figure: string): Row => ({
  what,
  metric: `${figure} of a node (default, systemd:nginx, after 30 s)`,
});
const many = (what: string, figure: string): Row => ({
  what,
  metric: `plain 100, ${figure}`,
  beside: { '`ip` and `systemctl` alone': `floor 100, ${figure}` },
});

export const steps: readonly Step[] = [
  {
    title: "README's pair",
    argv: words('pair --machines --runs 3', 'only voter,keepalived'),
    rows: [
      { what: 'power-off', metric: nginx(voterOff), beside: advert('1') },
      { what: 'with `profile: fast`', metric: nginx(voterOff, 'fast'), beside: advert('0.1') },
    ],
  },
  {
    title: 'The fastest pair',
    argv: words('pair --profile fastest --runs 5', 'only voter'),
    rows: [{ what: 'power-off', metric: `${voterOff} (fastest)` }],
  },
  {
    title: 'Three nodes, nginx runs once',
    argv: words('failover --machines --runs 3', 'leader lost,killed'),
    rows: [
      { what: 'power-off of the leader with the service', metric: nginx('power-off, leader lost') },
      { what: 'with `profile: fast`', metric: nginx('power-off, leader lost', 'fast') },
      {
        what: 'nginx is killed',
        metric: nginx('resource killed'),
        beside: { 'systemd alone': nginx('resource killed, systemd alone') },
      },
      { what: 'the agent is killed', metric: nginx('agent killed') },
    ],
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
    title: 'PostgreSQL with two replicas',
    argv: words('database-power --runs 3'),
    rows: [{ what: 'power-off of the primary, until a commit', metric: 'without a commit' }],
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
    title: 'An idle node of three',
    argv: words('footprint --machines --profile default --after 30 --seconds 30'),
    rows: [idle('memory', 'memory'), idle('processor', 'idle processor time')],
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
