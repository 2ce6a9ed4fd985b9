// SPDX-License-Identifier: Apache-2.0
// Builds and updates elements. A string always becomes a text node, never markup.

const SVG_TAGS = new Set(['svg', 'path', 'line', 'text', 'g', 'title']);
const HANDLERS = /** @type {const} */ (['onclick', 'onsubmit', 'oninput', 'onchange', 'onkeydown', 'onfocus']);

/** @type {WeakMap<Element, (canvas: HTMLCanvasElement) => void>} */
const painters = new WeakMap();

/**
 * @param {string} selector a tag and its classes, such as `p.muted`
 * @param {Record<string, string | number | boolean | undefined | ((event: never) => unknown)>} attributes
 * @param {Child[]} children
 */
export function h(selector, attributes = {}, ...children) {
  const [tag = '', ...classes] = selector.split('.');
  const element = SVG_TAGS.has(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  element.classList.add(...classes);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') Object.assign(element, { [name]: value });
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? '' : String(value));
  }
  element.append(...nodes(children));
  return element;
}

/**
 * A canvas that is painted after each update.
 * @param {Parameters<typeof h>[1]} attributes
 * @param {(canvas: HTMLCanvasElement) => void} paint
 */
export function canvas(attributes, paint) {
  const element = h('canvas', attributes);
  painters.set(element, paint);
  return element;
}

/** @param {Child} child @returns {Node[]} */
function nodes(child) {
  if (Array.isArray(child)) return child.flatMap(nodes);
  // An absent child keeps its position, so that its siblings are updated in place.
  return [child instanceof Node ? child : document.createTextNode(child === false ? '' : String(child ?? ''))];
}

/**
 * Changes only what differs, so that focus, selection and typed text survive live updates.
 * @param {Element} parent @param {Child} content
 */
export function render(parent, content) {
  patchChildren(parent, nodes(content));
  for (const element of parent.querySelectorAll('canvas')) painters.get(element)?.(element);
}

/** @param {Element} parent @param {Node[]} wanted */
function patchChildren(parent, wanted) {
  if (wanted.length > 0 && wanted.every(hasId)) return patchList(parent, wanted);
  const present = [...parent.childNodes];
  wanted.forEach((next, index) => {
    const old = present[index];
    if (!old) parent.append(next);
    else if (old.nodeName !== next.nodeName) old.replaceWith(next);
    else if (old instanceof Element && next instanceof Element) patch(old, next);
    else if (old.nodeValue !== next.nodeValue) old.nodeValue = next.nodeValue;
  });
  for (const old of present.slice(wanted.length)) old.remove();
}

/** @param {Node} node @returns {node is Element} */
const hasId = (node) => node instanceof Element && node.id !== '';

/** An item with an id keeps its element when others come or go, so that it stays open or selected. @param {Element} parent @param {Element[]} wanted */
function patchList(parent, wanted) {
  const ids = new Set(wanted.map(({ id }) => id));
  for (const old of [...parent.childNodes]) if (!hasId(old) || !ids.has(old.id)) old.remove();
  const present = new Map([...parent.children].map((old) => [old.id, old]));
  let position = parent.firstChild;
  for (const next of wanted) {
    const old = present.get(next.id);
    if (old) patch(old, next);
    if (old === position) position = old.nextSibling;
    else parent.insertBefore(old ?? next, position);
  }
}

/** @param {Element} old @param {Element} next */
function patch(old, next) {
  if (old.id !== next.id) return old.replaceWith(next);
  for (const name of old.getAttributeNames()) {
    if (!next.hasAttribute(name) && name !== 'open') old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  if (old instanceof HTMLElement && next instanceof HTMLElement) {
    for (const name of HANDLERS) Object.assign(old, { [name]: next[name] });
  }
  const paint = painters.get(next);
  if (paint) painters.set(old, paint);
  patchChildren(old, [...next.childNodes]);
}
