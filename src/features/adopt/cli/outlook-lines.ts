import { listText } from '../../../model/reason-text.ts';
import type { Outlook } from '../model.ts';

/** What the failure of each node means with either manager, and the choices if holdfast survives less. */
export function outlookLines(
  { losses, isOpen, remedies }: Outlook,
  title: string,
): readonly string[] {
  const ways = [
    ...(remedies.length > 0
      ? remedies
      : [{ text: 'other rules', command: 'holdfast config edit' }]),
    { text: 'accept this risk', command: 'holdfast adopt finish --accept-outage' },
  ];
  const choice = [
    `holdfast would survive less than ${title}. Choose one way, and type its command on a node:`,
    ...ways.map(({ text, command }) => `  - ${text}: ${command}`),
  ];
  return [
    'If a node fails:',
    ...losses.map(
      ({ node, former, stops }) =>
        `  ${node}: with ${title} ${fateText(former)}; with holdfast ${fateText(stops)}`,
    ),
    ...(isOpen ? choice : []),
  ];
}

function fateText(stops: readonly string[] | undefined): string {
  if (stops === undefined) return 'the effect is unknown';
  if (stops.length === 0) return 'all services continue';
  return `${listText(stops)} ${stops.length === 1 ? 'stops' : 'stop'}`;
}
