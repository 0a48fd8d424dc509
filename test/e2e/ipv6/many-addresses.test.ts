import { switchToIpv6 } from '../../lab/ip-family.ts';

switchToIpv6();
await import('../services/many-addresses.test.ts');
