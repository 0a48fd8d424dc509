import { Box, render, Text, useApp, useInput, useWindowSize } from 'ink';
import { createElement, type ReactNode, useEffect, useState } from 'react';

/** Columns and lines of the terminal. */
export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** A typed sign, or the name of a key. */
export type Key = string;

/** The result of a key: another state, and an action. */
export interface KeyResult<State> {
  readonly state: State;
  readonly isOver?: boolean;
  /** Gives the change of the state when it is done; never rejects. */
  readonly run?: () => Promise<(state: State) => State>;
}

/** A full screen whose content is a pure function of a state that changes by itself and by keys. */
export interface LiveScreen<State> {
  readonly initial: State;
  /** The screen has at most `rows` lines, none longer than `columns`. */
  readonly draw: (state: State, size: Size) => readonly string[];
  readonly key: (state: State, key: Key) => KeyResult<State>;
  /** Begins to hand over changes; gives how to end that. */
  readonly follow: (change: (next: (state: State) => State) => void) => () => void;
}

export interface Terminal {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
}

/** Shows the screen until a key ends it; the terminal is then as it was. */
export async function showLive<State>(screen: LiveScreen<State>, on: Terminal): Promise<void> {
  const { waitUntilExit } = render(createElement(View<State>, { screen }), {
    ...on,
    // The caller has checked that it is a terminal; a variable CI does not matter.
    interactive: true,
    alternateScreen: true,
    incrementalRendering: true,
    patchConsole: false,
    maxFps: 15,
  });
  await waitUntilExit();
}

function View<State>({ screen }: { readonly screen: LiveScreen<State> }): ReactNode {
  const [state, setState] = useState(screen.initial);
  const { columns, rows } = useWindowSize();
  const { exit } = useApp();
  useEffect(() => screen.follow((next) => setState(next)), [screen]);
  useInput((input, key) => {
    const name = keyName(input, key);
    if (name === undefined) return;
    const result = screen.key(state, name);
    setState(result.state);
    if (result.isOver === true) exit();
    void result.run?.().then((next) => setState(next));
  });
  // The last line stays free: a full one would scroll the others away.
  const lines = screen.draw(state, { columns, rows: rows - 1 });
  const texts = lines.map((line, i) =>
    createElement(Text, { key: `${i}`, wrap: 'truncate' }, line === '' ? ' ' : line),
  );
  return createElement(Box, { flexDirection: 'column' }, texts);
}

type InkKey = Parameters<Parameters<typeof useInput>[0]>[1];

function keyName(input: string, key: InkKey): Key | undefined {
  if (key.upArrow) return 'up';
  if (key.downArrow) return 'down';
  if (key.return) return 'enter';
  if (key.escape) return 'escape';
  if (key.tab) return 'tab';
  return input.length === 1 && !key.ctrl && !key.meta ? input : undefined;
}
