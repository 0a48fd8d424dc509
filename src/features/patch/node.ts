import type { FeatureNode } from '../../core/node/feature-node.ts';
import { stopOf } from './model.ts';
import { patch } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state, wallMs }) {
    const { newest } = state.sections.of(patch);
    const node = newest?.pending[0];
    if (newest === undefined || node === undefined) return {};
    const { step, done, pending } = newest;
    const presence = state.members().find((member) => member.node === node)?.presence;
    const isDown = presence === 'lost' || presence === 'down';
    const reason = stopOf(newest, wallMs)?.reason;
    const isSilent = reason !== undefined && newest.stop === undefined;
    const stopped = isSilent && isDown ? `it is down, and ${reason}` : reason;
    const total = done.length + pending.length;
    const trouble = { ...(stopped && { stopped }), ...(isDown && { isDown }) };
    return { patch: { node, step, done: done.length, total, ...trouble } };
  },
};
