import type { FeatureNode } from '../../core/node/feature-node.ts';
import { findingsOf, referenceOf } from './model/findings.ts';
import { files } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state, wallMs }) {
    const sets = state.sections.of(files);
    if (sets.size === 0) return {};
    const around = { members: state.members(), wallMs };
    const fileFindings = [...sets.values()].flatMap((set) => {
      const { resource } = set;
      const reference = referenceOf(set, around);
      return set.reports
        .filter(({ node }) => state.member(node)?.presence === 'joined')
        .flatMap((report) =>
          findingsOf(set, report, around, reference)
            .filter(({ isPassing }) => !isPassing)
            .map(({ code, text }) => {
              return { resource, node: report.node, code, text, serves: report.serves === true };
            }),
        );
    });
    return fileFindings.length === 0 ? {} : { fileFindings };
  },
};
