/**
 * Runs holdfast as the user who is logged in, never with the administrative access of Cockpit: so the role of that user
 * decides, and the audit has the name. Resolves to `{ isGood, text }`; `err` says what becomes of the standard error.
 */
export function holdfast(words, err = 'out') {
  return new Promise((resolve) => {
    cockpit
      .spawn(['holdfast', ...words], { err })
      .done((text) => resolve({ isGood: true, text }))
      .fail((error, text) => resolve({ isGood: false, text: text || error.message }));
  });
}

/** The JSON answer of a command. Rejects with its message and hint. */
export async function ask(...words) {
  const { isGood, text } = await holdfast([...words, '--json'], 'message');
  if (!isGood && !text.startsWith('{')) throw new Error(text);
  const { error, ...answer } = JSON.parse(text);
  if (error !== undefined) throw new Error([error.message, error.hint ?? ''].join('\n').trim());
  return answer;
}
