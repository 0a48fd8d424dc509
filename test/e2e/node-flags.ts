import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from '../lab/project.ts';

const launcher = readFileSync(join(projectRoot, 'bin/holdfast'), 'utf8');
const [, variables, flags] =
  /export (.+)\n +exec "\$node" (.+) "\$root\/dist\/heart\.js"/.exec(launcher) ?? [];
if (variables === undefined || flags === undefined) {
  throw new Error('bin/holdfast starts the heart in another way than this file expects');
}

/** The flags of Node.js with which bin/holdfast starts the heart, which passes them on to the agent. */
export const nodeFlags: readonly string[] = flags.split(' ');

/** The same for the environment. */
export const nodeEnvironment: Readonly<Record<string, string>> = Object.fromEntries(
  variables.split(' ').map((variable) => variable.split('=')),
);
