/**
 * Runs in the browser: gets the page again every few seconds and changes only what differs, so that nothing flickers, and
 * selected text and opened parts remain.
 */
export const refreshScript: string = `
'use strict';
const everyMs = 3000;
const offline = document.getElementById('offline');
let lastAnswer = new Date();
let isAsking = false;

/** The first node from here on that has the place of another one. Text has it only between the same elements. */
function counterpart(node, other) {
  if (other.nodeType !== Node.ELEMENT_NODE) return node && node.nodeName === other.nodeName ? node : null;
  while (node && (node.nodeName !== other.nodeName || node.id !== other.id)) node = node.nextSibling;
  return node;
}

function removeFrom(node, end) {
  while (node !== end) {
    const gone = node;
    node = node.nextSibling;
    gone.remove();
  }
  return end;
}

function follow(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeType !== Node.ELEMENT_NODE) return void (old.data = fresh.data);
  for (const { name, value } of [...fresh.attributes]) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const { name } of [...old.attributes]) {
    if (name !== 'open' && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  let next = old.firstChild;
  for (const child of [...fresh.childNodes]) {
    const same = counterpart(next, child);
    if (!same) {
      old.insertBefore(child, next);
      continue;
    }
    next = removeFrom(next, same).nextSibling;
    follow(same, child);
  }
  removeFrom(next, null);
}

async function refresh() {
  if (document.hidden || isAsking) return;
  isAsking = true;
  try {
    const response = await fetch(location.pathname, { signal: AbortSignal.timeout(5000) });
    if (!response.ok) throw new Error(String(response.status));
    const fresh = new DOMParser().parseFromString(await response.text(), 'text/html');
    const text = (from) => from.querySelector('style').textContent + from.querySelector('script').textContent;
    if (text(fresh) !== text(document)) location.reload();
    document.title = fresh.title;
    follow(document.querySelector('link'), fresh.querySelector('link'));
    follow(document.querySelector('main'), fresh.querySelector('main'));
    lastAnswer = new Date();
    offline.hidden = true;
  } catch {
    const time = lastAnswer.toISOString().slice(11, 19);
    const text = location.host + ' has not answered since ' + time + ' UTC: this page is old.';
    if (offline.textContent !== text) offline.textContent = text;
    offline.hidden = false;
  }
  isAsking = false;
}

setInterval(refresh, everyMs);
document.addEventListener('visibilitychange', refresh);
`;
