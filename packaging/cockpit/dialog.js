import { holdfast } from './command.js';

const dialog = document.querySelector('dialog');
const select = dialog.querySelector('select');
const [title, target, answer, confirm, close] = ['command', 'target', 'answer', 'confirm', 'close'].map(
  (id) => document.getElementById(id),
);

/** Counts the commands, so that a late answer is not shown for another one. */
let turn = 0;

close.onclick = () => dialog.close();

/** Shows what a command would do, and runs it after a confirmation. `nodes` are choices for its last argument. */
export function propose(words, nodes, onDone) {
  const choices = (nodes ?? []).map((node) => new Option(node));
  select.replaceChildren(new Option('the best other node', ''), ...choices);
  select.disabled = false;
  target.hidden = nodes === undefined;
  const chosen = () => (select.value === '' ? words : [...words, select.value]);
  const preview = async () => {
    title.textContent = ['holdfast', ...chosen()].join(' ');
    if (await show([...chosen(), '--dry-run'], 'Asking what would happen…')) confirm.disabled = false;
  };
  select.onchange = preview;
  confirm.onclick = async () => {
    select.disabled = true;
    await show([...chosen(), '--wait'], 'Waiting for the result…');
    onDone();
  };
  dialog.showModal();
  preview();
}

/** Resolves to whether the command succeeded and is still the one in the dialog. */
async function show(words, meanwhile) {
  turn += 1;
  const own = turn;
  confirm.disabled = true;
  answer.className = '';
  answer.textContent = meanwhile;
  dialog.ariaBusy = 'true';
  const { isGood, text } = await holdfast(words);
  if (own !== turn) return false;
  answer.className = isGood ? '' : 'critical';
  answer.textContent = text;
  dialog.ariaBusy = 'false';
  return isGood;
}
