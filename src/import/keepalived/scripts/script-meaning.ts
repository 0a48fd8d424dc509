import { basename } from 'node:path';
import { splitWords } from '../../../model/text/words.ts';
import { relationToKeepalived } from './keepalived-itself.ts';
import type { NetworkProbe } from './network-probe.ts';
import { SCRIPT_BYTES_MAX, type ScriptFiles } from './script-files.ts';
import { knownForm } from './script-forms.ts';

/** What a check script does. Services and questions are known only of a script that has a known form. */
export interface ScriptMeaning {
  /** The processes and units that it tests or starts. */
  readonly services: readonly string[];
  /** A line that tests one of these processes and changes nothing. */
  readonly processTest: string | undefined;
  readonly probes: readonly NetworkProbe[];
  /** It ends keepalived to give the address up, and its exit code may say nothing. */
  readonly endsKeepalived: boolean;
  /** It looks at the process, the unit or the files of keepalived. */
  readonly needsKeepalived: boolean;
  /** It has a known form: it passes exactly while its services run and its questions are answered. */
  readonly isComplete: boolean;
  /** A script file that was not read. */
  readonly missing: string | undefined;
}

/** The text that a command runs. */
interface Source {
  /** Undefined: its file was not read. */
  readonly text: string | undefined;
  /** Undefined: it is in another language. */
  readonly shell: string | undefined;
  readonly path?: string;
  readonly values?: readonly string[];
}

export function scriptMeaning(command: string, files: ScriptFiles): ScriptMeaning {
  const { text, shell, path, values = [] } = sourceOf(command, files);
  const isShort = text !== undefined && text.length <= SCRIPT_BYTES_MAX;
  const form =
    isShort && shell !== undefined ? knownForm(text, values, shell === 'bash') : undefined;
  // In check_nginx.sh, `pgrep nginx` finds the script itself.
  const findsItself = form?.tests.some(
    ({ line = '', service = '' }) =>
      /grep(?! -x)|pkill -0(?! -x)/.test(line) && path?.includes(service),
  );
  const { tests = [], started = [] } = findsItself ? {} : (form ?? {});
  const relation = relationToKeepalived(`${values.join(' ')}\n${isShort ? text : ''}`);
  return {
    services: [...new Set([...tests.flatMap(({ service }) => service ?? []), ...started])],
    processTest: tests.find(({ line }) => line !== undefined)?.line,
    probes: tests.flatMap(({ probe }) => probe ?? []),
    endsKeepalived: relation === 'ends',
    needsKeepalived: relation === 'needs',
    isComplete: tests.length > 0,
    missing: text === undefined ? path : undefined,
  };
}

/** Follows `sh -c LINE`, `sh FILE` and `FILE`. Any other command is its own text. */
function sourceOf(command: string, files: ScriptFiles): Source {
  const words = splitWords(command) ?? [];
  const isOneCommand = !/[|&;<>`]|\$\(/.test(command.replaceAll(/'[^']*'|"[^"]*"/g, ''));
  const [named] = /^(?:ba|da)?sh$/.exec(basename(words[0] ?? '')) ?? [];
  const [path = '', ...values] = named === undefined ? words : words.slice(1);
  if (isOneCommand && named !== undefined && path === '-c' && values.length === 1)
    return { text: values[0], shell: named };
  const isFile = path.startsWith('/') && !/^(?:\/usr)?\/s?bin\/|^\/etc\/init\.d\//.test(path);
  if (!isFile) return { text: command, shell: 'sh' };
  const text = files.read(path);
  const [firstLine = '#!/bin/sh'] = /^#!.*/.exec(text ?? '') ?? [];
  const shell = named ?? /^#! ?\S*\/(?:env )?((?:ba|da)?sh)\s*$/.exec(firstLine)?.[1];
  return { text, shell: isOneCommand ? shell : undefined, path, values };
}
