import type { KindParameter } from '../../../model/kinds/parameters.ts';

export const databaseParameters: readonly KindParameter[] = [
  {
    name: 'address',
    summary: 'Floating address of the primary, as ADDRESS/PREFIX',
    public: true,
  },
  {
    name: 'readers',
    summary: 'Floating address of a fit replica, or of the primary if there is none',
    public: true,
  },
  {
    name: 'cluster',
    summary: 'Version and name in pg_lsclusters, such as 15/main; needed if a host has several',
    public: true,
  },
  {
    name: 'clients',
    summary:
      'Networks that may log in with a password and TLS, with commas, or none; for a new database, by default the network of address',
    public: true,
  },
  {
    name: 'without-replica',
    summary: 'Whether commits continue or wait while the primary has no replica',
    type: 'select',
    values: ['continue', 'wait'],
    default: 'continue',
    public: true,
  },
  { name: 'settings.NAME', summary: 'Setting of PostgreSQL for all copies' },
];
