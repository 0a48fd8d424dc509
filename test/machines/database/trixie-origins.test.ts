import { vi } from 'vitest';

vi.stubEnv('HOLDFAST_DATABASE_RELEASE', 'trixie');
await import('./origins.test.ts');
