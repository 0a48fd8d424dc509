import type { FeatureNode } from '../../core/node/feature-node.ts';
import { ReportedAttribute } from '../../core/node/reported-attribute.ts';
import { syncProtocol, troubleAttribute } from './model.ts';

export const featureNode: FeatureNode = {
  part: ({ attributes }) =>
    new ReportedAttribute(attributes, troubleAttribute, (input) => {
      const news = syncProtocol.answerIn(input);
      return news && { value: news.trouble };
    }),
};
