import { type Declaration, placeOf } from '../../src/api/declared/declaration.ts';
import type { Argument } from '../../src/model/arguments/argument.ts';

/** The rows of docs/reference/api.md for some requests. */
export function requestRows(requests: readonly Declaration[]): readonly string[] {
  return requests.map((request) => {
    const { route, role, args = {}, means = '`done`' } = request;
    const keys = Object.entries(args).flatMap(([name, argument]) => {
      const place = placeOf(request, name);
      if (place === 'path') return [];
      if (place === 'text') return [argument.means ?? 'text'];
      return [keyText(argument.key ?? name, argument, place === 'query')];
    });
    const cells = [`\`${route.replaceAll(/\{\w+\}/g, '*')}\``, role, keys.join('; '), means];
    return `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |');
  });
}

function keyText(key: string, argument: Argument, isQuery: boolean): string {
  const { default: value, optional = false, means } = argument;
  const isPlain = value !== '' && ['string', 'number'].includes(typeof value);
  const words = 'choice' in argument ? argument.choice.map((word) => `\`${word}\``).join(', ') : '';
  const meaning = [words, means ?? ''].filter((text) => text !== '').join('; ');
  const mark = value === undefined && !optional ? ' *required*' : '';
  return `\`${isQuery ? '?' : ''}${key}${isPlain ? `=${value}` : ''}\`${mark}${meaning === '' ? '' : `: ${meaning}`}`;
}
