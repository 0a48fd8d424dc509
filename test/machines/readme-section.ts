import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from '../lab/project.ts';

/** The code of one section of README.md. */
export interface ReadmeSection {
  /** Each line of its blocks of commands, with its comment. */
  readonly commands: readonly string[];
  /** Empty if it has no configuration. */
  readonly yaml: string;
}

export const headings = {
  webServer: 'A web server on two machines',
  adoption: 'If you run keepalived or Pacemaker',
} as const;

const fenced = /^```(\w*)\n(.*?)^```$/gms;

/** Throws if the page has no such heading. */
export function readmeSection(
  heading: string,
  page: string = readFileSync(join(projectRoot, 'README.md'), 'utf8'),
): ReadmeSection {
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`README.md has no section "${heading}"`);
  let yaml = '';
  const indented = section.replaceAll(fenced, (_, language: string, code: string) => {
    if (language !== 'yaml') return code.replaceAll(/^/gm, '    ');
    yaml += code;
    return '';
  });
  return { commands: indented.match(/(?<=^ {4,})\S.*$/gm) ?? [], yaml };
}
