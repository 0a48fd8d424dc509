import { lastOf, optionSpecs, parseOptions, UsageError } from './options.ts';
import { exit, type StandIn, StandInError } from './stand-in.ts';

const specs = optionSpecs([
  'n name',
  'N: name-for-id',
  'i cluster-id',
  'l list',
  'p partition',
  'q quorum',
  'Q quiet',
  'R: remove',
  'f force',
  'V verbose',
]);

/** crm_node(8): names and numbers of nodes, and whether there is a quorum. The last question counts. */
export const crmNode: StandIn = async (argv, context) => {
  const { options } = parseOptions(argv, specs);
  const { facts, self, quorate } = await context.local();
  const { print, environment } = context;
  const members = facts.members.toSorted((a, b) => compareNames(a.node, b.node));
  switch (lastOf(options, 'nNilpqR')) {
    case 'n':
      print(environment.OCF_RESKEY_CRM_meta_on_node ?? self);
      return exit.ok;
    case 'i':
      print(String(members.find(({ node }) => node === self)?.number ?? 0));
      return exit.ok;
    case 'q':
      print(quorate ? '1' : '0');
      return quorate ? exit.ok : exit.noQuorum;
    case 'l':
      for (const { node, number, presence } of members) {
        print(`${number} ${node} ${presence === 'joined' ? 'member' : 'lost'}`);
      }
      return exit.ok;
    case 'p':
      print(
        members.map(({ node, presence }) => (presence === 'joined' ? `${node} ` : '')).join(''),
      );
      return exit.ok;
    case 'N': {
      const id = Number(options.get('N'));
      const found = members.find(({ number }) => number === id);
      if (found === undefined) throw new StandInError(exit.noHost, 'Node is not known to cluster');
      print(found.node);
      return exit.ok;
    }
    case 'R':
      if (!options.has('f')) throw new UsageError('--remove needs --force');
      throw new StandInError(exit.unimplemented, 'remove a node by: holdfast node remove NODE');
    default:
      throw new UsageError('one of these is needed: -n, -N, -i, -l, -p, -q');
  }
};

/** Compares as Pacemaker sorts nodes: `node2` before `node10`. */
function compareNames(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true, sensitivity: 'base' });
}
