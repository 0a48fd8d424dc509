import { expect, test } from 'vitest';
import { mayOpen } from '../../../src/features/needs/host/ufw.ts';

test.each([
  ['-A ufw-user-input -p tcp --dport 8081 -j ACCEPT', true],
  ['-A ufw6-user-input -p tcp -m multiport --dports 80,8000:8100 -j ACCEPT', true],
  ['-A ufw-user-input -p tcp --dport 8081 -j ufw-user-limit-accept', true],
  ['-A ufw-user-input -s 192.0.2.0/24 -j ACCEPT', true],
  ['-A ufw-before-input -p tcp --dport tproxy -j ACCEPT', true],
  ['-A ufw-user-input -p udp --dport 8081 -j ACCEPT', false],
  ['-A ufw-user-input -p tcp --dport 80 -j ACCEPT', false],
  ['-A ufw-user-input -p tcp --dport 8081 -j DROP', false],
  ['-A ufw-user-forward -i net0 -o net1 -j ACCEPT', false],
  ['-A ufw-before-input -i lo -j ACCEPT', false],
  ['-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT', false],
])('%s may open 8081/tcp: %s', (rule, expected) => {
  expect(mayOpen(rule, { protocol: 'tcp', port: 8081 })).toBe(expected);
});
