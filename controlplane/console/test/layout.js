// SPDX-License-Identifier: Apache-2.0
// Finds what a person cannot read or reach at the present width.

/** Runs in the page. @returns {string[]} */
export function layoutFaults() {
  /** Something longer, such as a key or an id, may not fit any line. */
  const TOKEN_CHARS_MAX = 28;
  const faults = [];
  const width = document.documentElement.clientWidth;
  for (const element of document.querySelectorAll('body *:not(svg *, .skip)')) {
    const { left, right } = element.getBoundingClientRect();
    const { overflowX } = getComputedStyle(element);
    const spills =
      overflowX !== 'hidden' && overflowX !== 'clip' && element.scrollWidth > element.clientWidth + 1 && element.clientWidth > 0;
    if ((left < -1 || right > width + 1 || spills) && element.checkVisibility())
      faults.push(
        `${spills ? 'too narrow for its content' : 'off screen'}: ${element.localName}.${element.classList} ${element.textContent.slice(0, 60)}`,
      );
  }
  const range = document.createRange();
  const isOnOneLine = () => new Set([...range.getClientRects()].map(({ top }) => Math.round(top))).size < 2;
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text; (text = texts.nextNode());) {
    range.selectNodeContents(text);
    if (isOnOneLine()) continue;
    for (const token of text.nodeValue?.matchAll(/\S+/g) ?? []) {
      if (token[0].length > TOKEN_CHARS_MAX) continue;
      // A line may end after a hyphen.
      for (const word of token[0].matchAll(/[\p{L}\p{N}_.:]{2,}/gu)) {
        range.setStart(text, token.index + word.index);
        range.setEnd(text, token.index + word.index + word[0].length);
        if (!isOnOneLine()) faults.push(`broken word: ${word[0]}`);
      }
    }
  }
  return faults;
}
