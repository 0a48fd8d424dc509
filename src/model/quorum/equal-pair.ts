/** How long a node of a pair listens for the other one after a boot, before it starts anything without it. */
export const PARTNER_WAIT_MS = 3000;
