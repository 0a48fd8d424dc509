import type { FeatureNode } from '../../core/node/feature-node.ts';
import { stopOf } from './model.ts';
import { patch } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state, wallMs }) {
    const { newest } = state.sections.of(patch);
    const node = newest?.pending[0];
    if (newest === undefined || node === undefined) return {};
    const { step, done, pending } = newest;
    const stopped = stopOf(newest, wallMs)?.reason;
    const total = done.length + pending.length;
    return { patch: { node, step, done: done.length, total, ...(stopped && { stopped }) } };
  },
};
