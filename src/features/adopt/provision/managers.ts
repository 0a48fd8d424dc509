import type { FormerManager, ManagerName } from './former-manager.ts';
import { keepalived } from './keepalived.ts';
import { pacemaker } from './pacemaker.ts';

export const managers: Readonly<Record<ManagerName, FormerManager>> = { keepalived, pacemaker };
