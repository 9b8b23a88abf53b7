// Sorts tables by any column. Steps stay with their scenario.
const sortable = table => {
  const heads = [...table.tHead.rows[0].cells];
  heads.forEach((head, column) => {
    if (head.hasAttribute('data-still')) return;
    const button = element('button', { class: 'sort', type: 'button' }, ...head.childNodes);
    head.append(button);
    button.addEventListener('click', () => {
      const numeric = head.classList.contains('n');
      const descending = head.getAttribute('aria-sort') === (numeric ? 'none' : 'ascending') || !head.hasAttribute('aria-sort') && numeric || head.getAttribute('aria-sort') === 'ascending';
      heads.forEach(other => other.removeAttribute('aria-sort'));
      head.setAttribute('aria-sort', descending ? 'descending' : 'ascending');
      sort(table, column, descending ? -1 : 1);
    });
  });
};

const sort = (table, column, direction) => {
  const key = row => { const cell = row.cells[column]; return cell.dataset.v !== undefined ? (cell.dataset.v === '' ? -Infinity : Number(cell.dataset.v)) : cell.textContent.trim().toLowerCase(); };
  const compare = (a, b) => { const [x, y] = [key(a), key(b)]; return (typeof x === 'number' && typeof y === 'number' ? x - y : String(x).localeCompare(String(y), 'en', { numeric: true })) * direction; };
  const bodies = [...table.tBodies];
  for (const body of bodies) {
    const rows = [...body.rows], lead = rows.filter(row => row.classList.contains('scenario'));
    body.append(...lead, ...rows.filter(row => !row.classList.contains('scenario')).sort(compare));
  }
  if (bodies.length > 1) table.append(...bodies.sort((a, b) => compare(a.rows[0], b.rows[0])));
};

/** @type {Set<string | null>} The tables whose hidden columns the reader has asked for. */
const unfolded = new Set();

// The classes that hide the columns of a priority, the least important first.
const HIDING = ['without3', 'without2', 'without1'];

/** @type {(table: Element) => void} Hides columns until a table fits. Unfolded, or still too wide, it has a card for each row. */
const fitTable = table => {
  const frame = table.parentElement, button = frame.parentElement.querySelector(':scope > .unfold');
  const isTooWide = () => !view.paper && table.scrollWidth > frame.clientWidth;
  const isUnfolded = unfolded.has(table.getAttribute('aria-labelledby'));
  table.classList.remove('cards', ...HIDING);
  const canUnfold = isTooWide() && table.querySelector('.hide1, .hide2, .hide3') !== null;
  for (const hiding of isUnfolded ? [] : HIDING) if (isTooWide()) table.classList.add(hiding);
  table.classList.toggle('cards', isTooWide());
  button?.toggleAttribute('hidden', !canUnfold);
  button?.setAttribute('aria-pressed', String(isUnfolded));
};

// On paper, all tables fit.
const fit = () => document.querySelectorAll('main > :not(#time, #more) .scroll > table').forEach(fitTable);

document.addEventListener('click', ({ target }) => {
  if (!(target instanceof Element && target.matches('.unfold'))) return;
  const name = target.getAttribute('aria-describedby');
  if (!unfolded.delete(name)) unfolded.add(name);
  fit();
});

// A folded table has no width until it opens.
document.addEventListener('toggle', ({ target }) => { if (target instanceof Element && target.matches('.fold')) fit(); }, true);

const prepareTables = main => {
  main.querySelectorAll('table').forEach(nameCells);
  main.querySelectorAll('table.sortable').forEach(sortable);
  main.querySelectorAll('.sortable tbody th').forEach(breakAtSlashes);
};
/** @type {(cell: Element) => void} Lets a narrow column break a path between its parts, not within a word. */
const breakAtSlashes = cell => [...cell.childNodes].filter(node => node instanceof Text).forEach(text =>
  text.replaceWith(...text.data.split(/(?<=\w)(?=\/)/).flatMap((part, i) => i ? [element('wbr', {}), part] : [part])));
// A card has the name of each column.
const nameCells = table => {
  const names = [...table.tHead.rows[0].cells].map(head => head.textContent);
  for (const body of table.tBodies) for (const row of body.rows) [...row.cells].forEach((cell, i) => { cell.dataset.name = names[i]; });
};
