import type { Values } from '../../model/arguments/argument.ts';
import type { Section } from '../../sections/section.ts';
import type { Declaration } from './declaration.ts';

/** Gives the requests that a section declares their names and routes in the control API. */
export function declaredBySection({
  name: section,
  requests,
}: Section): readonly (readonly [name: string, Declaration])[] {
  return Object.entries(requests).map(([request, spec]): readonly [string, Declaration] => {
    const name = `${section}.${request}`;
    const path = `/v1/sections/${section}/${request}` as const;
    if (spec.kind === 'read') {
      const args = { ...spec.args, ...watchArguments };
      const means = ['`version`, `value`', spec.means].filter(Boolean).join(': ');
      const ask = ({ after, wait: _, ...body }: Values) => {
        return { kind: 'read-section', section, request, body, after };
      };
      return [name, { ...spec, ...watched, route: `GET ${path}`, args, request: ask, means }];
    }
    if (spec.route !== undefined) return [request, { ...spec, route: spec.route }];
    const change = (body: Values, by: string) => {
      return { kind: 'change-section', section, request, body, what: spec.text(body) ?? '', by };
    };
    return [name, { ...spec, route: `POST ${path}`, request: change }];
  });
}

const watchArguments = {
  after: { type: 'number', optional: true, means: 'version that the client has' },
  wait: { whole: [0, 60_000], default: 0, means: 'how long to wait for the next version' },
} as const;

const watched = { watch: 'sections', answer: 'section' } as const;
