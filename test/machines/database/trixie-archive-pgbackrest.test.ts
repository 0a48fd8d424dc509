import { vi } from 'vitest';

vi.stubEnv('HOLDFAST_DATABASE_RELEASE', 'trixie');
await import('./archive-pgbackrest.test.ts');
