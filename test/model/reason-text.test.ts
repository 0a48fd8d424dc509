import { describe, expect, test } from 'vitest';
import { INFINITY_SCORE } from '../../src/model/config.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { nextStep } from '../../src/model/next-step.ts';
import { reasonText } from '../../src/model/reason-text.ts';
import { reasonExamples } from './reason-examples.ts';

const alpha = nodeId('alpha');
const web = resourceId('web');
const ip = resourceId('ip');

describe('reasons in words', () => {
  test.each(Object.entries(reasonExamples))(
    '%s is said in a plain fragment',
    (_rule, [reason, text]) => {
      expect(reasonText(reason)).toBe(text);
    },
  );

  test('a score says how strong a rule is', () => {
    const location = { rule: 'location', id: 'l', node: alpha } as const;
    expect(reasonText({ ...location, score: 100 })).toBe('rule l prefers alpha');
    expect(reasonText({ ...location, role: 'promoted', score: -INFINITY_SCORE })).toBe(
      'rule l forbids promoted on alpha',
    );
    expect(reasonText({ ...location, condition: 'disk is red', score: -INFINITY_SCORE })).toBe(
      'rule l forbids alpha (disk is red)',
    );
    expect(reasonText({ ...location, score: -5 })).toBe('rule l avoids alpha');
    const apart = { rule: 'colocation', id: 'c', dependent: web, primary: ip, score: -5 } as const;
    expect(reasonText(apart)).toBe('web would be apart from ip (rule c)');
  });

  test('what waits for a proof says so, and where to see how far that is', () => {
    const lost = { rule: 'waits-for-lost-node', resource: web, node: alpha } as const;
    const unproven = { ...lost, needsProof: true } as const;
    expect(reasonText(unproven)).toBe(
      'alpha is lost and may still be running web until fencing is confirmed',
    );
    expect(nextStep(unproven, web)?.command).toBe('holdfast fence status');
    expect(nextStep(lost, web)?.command).toBe('holdfast status alpha');
  });

  test('of many nodes a few are named', () => {
    const nodes = Array.from({ length: 32 }, (_, index) => nodeId(`n${index}`));
    expect(reasonText({ rule: 'waits-for-probe', resource: web, nodes })).toBe(
      'the probe of web on n0, n1, n2 and 29 others has not finished yet',
    );
    const refusals = nodes.map((node) => ({
      node,
      because: { rule: 'node-standby', node } as const,
    }));
    expect(reasonText({ rule: 'no-node', resource: web, refusals })).toBe(
      'no node can run web: n0, n1, n10 and 29 others are on standby',
    );
  });

  test('a command for what a person can change, and none for what needs no change', () => {
    const [standby] = reasonExamples['node-standby'];
    const [nowhere] = reasonExamples['no-node'];
    const [calm] = reasonExamples.stickiness;
    expect(nextStep(standby, web)?.command).toBe('holdfast node online alpha');
    expect(nextStep(nowhere, web)?.command).toBe('holdfast node online bravo');
    expect(nextStep(calm, web)).toBeUndefined();
  });

  test('the rule that a farm makes of its nodes is not to be deleted', () => {
    const rule = {
      rule: 'location',
      id: 'farm-shop-on',
      node: alpha,
      score: -INFINITY_SCORE,
    } as const;
    const commands = ['shop', 'shop-balancer', 'shop-192.0.2.101', 'web'].map(
      (name) => nextStep(rule, resourceId(name))?.command,
    );
    expect(commands).toEqual([
      ...Array(3).fill('holdfast config show'),
      'holdfast rule delete farm-shop-on',
    ]);
  });
});
