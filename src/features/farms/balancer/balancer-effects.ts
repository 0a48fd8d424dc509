import { mkdirSync } from 'node:fs';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import type { FarmEffect, FarmInput } from '../core/farm-controller.ts';
import type { FarmPlace } from '../model.ts';
import { askBalancer } from './balancer-socket.ts';

/** Does what the controller of a balancer wants, and feeds it the answers. */
export function performEffect(
  effect: FarmEffect,
  place: FarmPlace,
  feed: (input: FarmInput) => void,
): void {
  switch (effect.kind) {
    case 'ask':
      void askBalancer(place.admin, effect.commands).then((text) =>
        feed({ kind: 'answer', id: effect.id, text }),
      );
      return;
    case 'ask-main':
      void askBalancer(place.main, effect.commands, effect.only).then((text) =>
        feed({ kind: 'main-answer', text }),
      );
      return;
    case 'save-states':
      saveStates(place, effect.text);
      return;
    case 'reload':
      void askBalancer(place.main, ['reload']);
  }
}

/** This also makes the directory of the sockets, which each boot removes. */
export function saveStates({ socketDirectory, serverStates }: FarmPlace, text: string): void {
  try {
    mkdirSync(socketDirectory, { recursive: true, mode: 0o700 });
    replaceFile(serverStates, text);
  } catch (error) {
    journal('error', `agent: cannot write ${serverStates}: ${(error as Error).message}`);
  }
}
