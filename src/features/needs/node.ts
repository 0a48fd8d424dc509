import type { FeatureNode } from '../../core/node/feature-node.ts';
import { ReportedAttribute } from '../../core/node/reported-attribute.ts';
import { unmetAttribute } from '../../model/readiness/host-needs.ts';
import { attributeOf } from '../../model/readiness/lacks.ts';
import { needsProtocol } from './model.ts';

export const featureNode: FeatureNode = {
  part: ({ attributes }) =>
    new ReportedAttribute(attributes, unmetAttribute, (input) => {
      const news = needsProtocol.answerIn(input);
      return news && { value: attributeOf(news.unmet) };
    }),
};
