// SPDX-License-Identifier: Apache-2.0
// Paints the 16,384 slots as a square of 128 by 128 cells.
import { SLOT_COUNT } from './cluster.js';
import { canvas } from './dom.js';

const SIDE = 128;
const CELL = 10;
/** The colours of owners and the steps of heat are in console.css. */
export const OWNER_COLOURS = 7;
export const HEAT_STEPS = 6;

/** Slots without a working owner have stripes, which no owner has. @param {number} slot */
export const stripeOf = (slot) => (((slot % SIDE) + Math.floor(slot / SIDE)) % 6 < 3 ? 'bad' : 'bad-back');

/**
 * @param {object} map
 * @param {(slot: number) => string} map.colourOf the name of a CSS variable
 * @param {Int32Array} map.owners a line is drawn where the owner changes from one row to the next
 * @param {Set<number>} map.moving
 * @param {number} map.selected
 * @param {(slot: number) => void} map.select
 */
export function slotMap({ colourOf, owners, moving, selected, select }) {
  /** @param {MouseEvent} event */
  const onclick = (event) => {
    const size = /** @type {Element} */ (event.target).clientWidth / SIDE;
    select(Math.min(SLOT_COUNT - 1, Math.floor(event.offsetY / size) * SIDE + Math.floor(event.offsetX / size)));
  };
  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -SIDE, ArrowDown: SIDE }[event.key];
    if (!step) return;
    event.preventDefault();
    select((selected + step + SLOT_COUNT) % SLOT_COUNT);
  };
  const label = 'Map of all slots. The arrow keys select a slot.';
  return canvas(
    { width: SIDE * CELL, height: SIDE * CELL, tabindex: 0, role: 'application', 'aria-label': label, onclick, onkeydown },
    (element) => {
      const pen = element.getContext('2d');
      if (!pen) return;
      const style = getComputedStyle(element);
      /** @type {Record<string, string>} */
      const colours = {};
      /** @param {string} name */
      const colour = (name) => (colours[name] ??= style.getPropertyValue(`--${name}`));
      pen.clearRect(0, 0, element.width, element.height);
      for (let slot = 0; slot < SLOT_COUNT; slot++) {
        const [x, y] = corner(slot);
        pen.fillStyle = colour(colourOf(slot));
        pen.fillRect(x, y, CELL, CELL);
        if (
          slot >= SIDE &&
          owners[slot] !== owners[slot - SIDE] &&
          owners[slot] === owners[slot + 1] &&
          owners[slot - SIDE] === owners[slot - SIDE + 1]
        ) {
          pen.clearRect(x, y, CELL, 3);
        }
        if (moving.has(slot)) {
          pen.fillStyle = colour('text');
          pen.fillRect(x + 2, y + 2, CELL - 4, CELL - 4);
        }
      }
      const [x, y] = corner(selected);
      for (const [name, width] of /** @type {const} */ ([
        ['surface', 9],
        ['text', 4],
      ])) {
        pen.strokeStyle = colour(name);
        pen.lineWidth = width;
        pen.beginPath();
        pen.arc(x + CELL / 2, y + CELL / 2, CELL * 2, 0, 2 * Math.PI);
        pen.stroke();
      }
    },
  );
}

/** @param {number} slot @returns {[number, number]} */
const corner = (slot) => [(slot % SIDE) * CELL, Math.floor(slot / SIDE) * CELL];
