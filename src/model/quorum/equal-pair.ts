/** From this feature level on, a node joins with what it has run alone, and the state remembers removed nodes. */
export const EQUALS_LEVEL = 20;

/** How long a node of a pair listens for the other one after a boot, before it starts anything without it. */
export const PARTNER_WAIT_MS = 3000;
