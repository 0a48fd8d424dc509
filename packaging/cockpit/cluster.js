import { ask } from './command.js';
import { propose } from './dialog.js';

const REFRESH_MS = 5000;

const byId = (id) => document.getElementById(id);

/** Texts become text nodes: nothing that the cluster says is read as HTML. */
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

function button(label, name, words, nodes) {
  const onclick = () => propose(words, nodes, refresh);
  return element('button', { type: 'button', ariaLabel: `${label} ${name}`, onclick }, label);
}

function row(className, texts, buttons) {
  const cells = texts.map((text) => element('td', {}, text));
  return element('tr', { className }, ...cells, element('td', {}, ...buttons));
}

function problemItem({ severity, text, next }) {
  const remedy = next === undefined ? [] : [element('code', {}, next)];
  return element('li', { className: severity }, `${severity}: ${text}`, ...remedy);
}

function resourceRow({ name, depth, kind, state, nodes, promoted, managed }, targets) {
  const others = targets.filter((node) => kind === 'clone' || !nodes.includes(node));
  const isMovable = depth === 0 && (kind !== 'clone' || promoted.length > 0);
  const places = nodes.map((node) => (promoted.includes(node) ? `${node} (promoted)` : node));
  return row(
    depth === 0 ? '' : 'member',
    [name, managed ? state : `${state}, not managed`, places.join(', ')],
    [
      ...(isMovable ? [button('Move', name, ['resource', 'move', name], others)] : []),
      managed
        ? button('Pause', name, ['resource', 'maintenance', name])
        : button('Resume', name, ['resource', 'maintenance', name, '--off']),
      button('Clean up', name, ['resource', 'cleanup', name]),
    ],
  );
}

function nodeRow({ node, state, vote }) {
  const standby = button('Standby', node, ['node', 'standby', node]);
  const online = button('Online', node, ['node', 'online', node]);
  // The state of a node that is away does not say whether it is on standby.
  const buttons = { online: [standby], standby: [online] }[state] ?? [standby, online];
  return row('', [node, state, vote], vote === 'witness' ? [] : buttons);
}

/** Leaves equal rows alone, so that they keep the focus and selected text. */
function fill(id, children, more = '') {
  const shown = children.map((child) => child.outerHTML).join('') + more;
  const parent = byId(id);
  if (parent.shown !== shown) parent.replaceChildren(...children);
  parent.shown = shown;
}

function render({ status, problems, quorate }, { resources }, { nodes }) {
  const urgent = problems.filter(({ severity }) => severity !== 'note').length;
  const count = ['no problems', '1 problem'][urgent] ?? `${urgent} problems`;
  const state = quorate ? count : `no quorum on ${status.self}, the data may be old`;
  byId('headline').textContent = `${status.cluster}: ${state}`;
  const targets = nodes
    .filter((it) => it.state === 'online' && it.vote !== 'witness')
    .map((it) => it.node);
  fill('problems', problems.map(problemItem));
  fill('resources', resources.map((it) => resourceRow(it, targets)), targets.join());
  fill('nodes', nodes.map(nodeRow));
}

let timer;
let isAsking = false;

async function refresh() {
  clearTimeout(timer);
  if (isAsking || cockpit.hidden) return;
  isAsking = true;
  let failure = '';
  try {
    render(...(await Promise.all([ask('status'), ask('resource', 'list'), ask('node', 'list')])));
  } catch (error) {
    byId('headline').textContent = 'Cluster: no data';
    failure = error.message || 'holdfast does not answer';
  }
  byId('failure').textContent = failure;
  byId('failure').hidden = failure === '';
  // Old tables would look like the present state.
  document.querySelector('main').hidden = failure !== '';
  isAsking = false;
  timer = setTimeout(refresh, REFRESH_MS);
}

function followStyle() {
  document.documentElement.dataset.style = localStorage.getItem('shell:style') ?? 'auto';
}

followStyle();
window.addEventListener('storage', followStyle);
cockpit.addEventListener('visibilitychange', refresh);
cockpit.transport.wait(refresh);
