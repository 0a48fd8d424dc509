import type { FeatureNode } from '../../core/node/feature-node.ts';
import { ReportedAttribute } from '../../core/node/reported-attribute.ts';
import { attributeOf } from '../../model/readiness/lacks.ts';
import { echoAttribute, isSilence, pingProtocol } from './model.ts';
import { echoesOf, targetsIn } from './node/targets.ts';

export const featureNode: FeatureNode = {
  part: ({ attributes }) =>
    new ReportedAttribute(attributes, echoAttribute, (input) => {
      const news = pingProtocol.answerIn(input);
      return news && { value: attributeOf(news.reports) };
    }),
  report({ state }) {
    if (state.members().every((it) => it.attributes?.[echoAttribute] === undefined)) return {};
    const silentAddresses = targetsIn(state).flatMap((target) => {
      const { resource, address, holder } = target;
      const echoes = echoesOf(target, state);
      const cause = echoes.find(isSilence);
      // The fault may be that of one observer, so all must have asked.
      if (cause === undefined || echoes.includes(undefined) || echoes.includes('answers'))
        return [];
      const observers = target.observers.filter((_, at) => isSilence(echoes[at]));
      return { resource, address, holder, observers, cause };
    });
    return { silentAddresses };
  },
};
