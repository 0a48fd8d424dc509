import { assert } from '../../../src/base/assert.ts';
import type { HeartEffect } from '../../../src/core/membership/heart-machine.ts';
import type { Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';

/** Present agents under hearts of feature level 12, which keep no deadlines and end at a message about them. */
export const olderHearts: Machines = {
  node: realMachines.node,
  heart(start) {
    const heart = realMachines.heart(start);
    return {
      deadline: () => heart.deadline(),
      step(input, now) {
        assert(input.kind !== 'agent' || input.message.kind !== 'deadlines', 'an unknown message');
        return heart.step(input, now).map(withoutDeadlines);
      },
    };
  },
};

function withoutDeadlines(effect: HeartEffect): HeartEffect {
  if (effect.kind !== 'agent' || effect.message.kind !== 'hello') return effect;
  const { deadlines: _, ...message } = effect.message;
  return { kind: 'agent', message };
}

/** A heart of feature level 13, which neither sends nor reads the progress of a node. */
export const silentHeart: Machines['heart'] = (start) => {
  const heart = realMachines.heart(start);
  return {
    deadline: () => heart.deadline(),
    step: (input, now) => heart.step(input, now).map(withoutProgress),
  };
};

function withoutProgress(effect: HeartEffect): HeartEffect {
  if (effect.kind === 'send' && effect.packet.kind === 'heartbeat') {
    const { progress: _, ...packet } = effect.packet;
    return { ...effect, packet };
  }
  if (effect.kind !== 'agent' || effect.message.kind !== 'view') return effect;
  const { view } = effect.message;
  const peers = view.peers.map((peer) => ({ ...peer, progress: undefined, ageLimitMs: undefined }));
  return {
    kind: 'agent',
    message: { kind: 'view', view: { ...view, peers, progress: undefined } },
  };
}
