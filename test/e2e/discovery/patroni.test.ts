import { expect } from 'vitest';
import { admitPatroni } from '../services/patroni.ts';
import { testPatroniFaults } from './patroni-faults.ts';

// Patroni also registers its databases, so DNS names the primary.
testPatroniFaults({
  name: 'lookup-pg',
  section: "consul: { host: '127.0.0.1:8500', register_service: true }\n",
  discovery: '{}',
  prepare: admitPatroni,
  async check(primary): Promise<void> {
    const dig = ['dig', '+short', '@127.0.0.1', '-p', '8600', 'primary.shop.service.consul'];
    await expect.poll(async () => (await primary.exec(dig)).stdout.trim()).toBe(primary.address(0));
  },
});
