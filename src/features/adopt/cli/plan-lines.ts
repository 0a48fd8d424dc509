import { safeText } from '../../../screen/safe-text.ts';
import type { Adoption } from '../model.ts';
import type { FormerManager } from '../provision/former-manager.ts';

/** What `adopt finish` is going to do. Interruptions come first. */
export function finishLines({ found, actions }: Adoption, title: string): readonly string[] {
  const place = ({ instance, node, role }: Adoption['found'][number]): string =>
    `${instance} on ${node}${role === 'promoted' ? ', promoted' : ''}`;
  const restarted = found.filter(({ obstacle }) => obstacle !== undefined);
  const kept = found.filter(({ obstacle }) => obstacle === undefined);
  return [
    ...section(
      'Cannot be taken over without a restart:',
      restarted.map((it) => `${place(it)}: ${it.obstacle}`),
    ),
    ...section('Taken over as it runs:', kept.map(place)),
    ...(found.length === 0 ? ['No resource runs that holdfast could take over.'] : []),
    ...section(
      'Then holdfast will:',
      actions.map(({ action, instance, node }) => `${action} ${instance} on ${node}`),
    ),
    `${title} ends on all nodes without stopping anything, and does not start at a boot. Its files stay as they are.`,
    `Unprotected: from the suspension of ${title} until holdfast has probed all nodes, usually 2 s, no manager recovers a service.`,
    `If a host fails then, this command lets ${title} continue, or says what to do. If the command itself fails, repeat it.`,
  ].map((line) => safeText(line));
}

/** What `adopt finish` does about a service that does not survive the takeover. */
export function aftermathLines({ title, automaticReturnNote }: FormerManager): readonly string[] {
  return [
    `Afterwards it watches the services. If one fails or stops, it gives all back to ${title} without a further question.`,
    automaticReturnNote,
  ];
}

/** What `adopt undo` is going to do. */
export function undoLines(
  { bound }: Adoption,
  { title, returnNotes }: Pick<FormerManager, 'title' | 'returnNotes'>,
  lost: readonly string[],
): readonly string[] {
  return [
    ...section(
      'Cannot be given back, and stays with holdfast:',
      bound.map(({ instance, node }) => `${instance} on ${node}`),
    ),
    `holdfast releases the running services, and ${title} takes them over with its former configuration.`,
    'Changes that you have made in holdfast are not copied there.',
    ...returnNotes,
    ...lost.map(
      (node) =>
        `${node} is off. ${title} does not start there before you repeat this command; keep holdfast running until then.`,
    ),
    `If a host fails then, this command starts ${title} on the others, or says what to do. If the command itself fails, repeat it.`,
  ].map((line) => safeText(line));
}

export function section(head: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [head, ...items.map((item) => `  ${item}`)];
}
