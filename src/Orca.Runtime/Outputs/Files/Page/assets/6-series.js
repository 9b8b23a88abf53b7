// Draws the named series: one chart for each group, with a list of its names.
/**
 * @typedef {object} SeriesLine
 * @property {string} id
 * @property {string} group
 * @property {string} name
 * @property {string | null} owner
 * @property {string | null} figure
 * @property {string} unit
 * @property {boolean} isRate
 * @property {boolean} isZeroIfMissing
 * @property {(number | null)[]} values
 */

/** @type {Record<string, (value: number) => string>} */
const UNIT_FORMATS = { ms: time, bytes, share: percent };

/** @type {Record<string, string>} */
const FIGURE_COLORS = { passed: 'accent', failed: 'bad', p50: 'p50', p95: 'p95', p99: 'p99' };

/** @type {(series: SeriesLine | undefined) => (value: number) => string} */
const seriesFormat = series => {
  const format = UNIT_FORMATS[series?.unit ?? ''] ?? number;
  return series?.isRate ? value => value == null ? '–' : `${format(value)}/s` : format;
};

/** @type {(list: HTMLSelectElement) => SeriesLine[]} Updates a list of names, and returns the lines of the chosen one. */
const chosenLines = list => {
  /** @type {SeriesLine[]} */
  const lines = (view.series?.lines ?? []).filter((/** @type {SeriesLine} */ series) => series.group === list.dataset.group);
  const all = [...new Set(lines.map(series => series.name))];
  const names = [...new Set([...(view.series?.first ?? []).filter((/** @type {string} */ name) => all.includes(name)), ...all])];
  if (JSON.stringify(names) !== JSON.stringify([...list.options].map(option => option.value))) {
    list.replaceChildren(...names.map(name => new Option(name || '(no name)', name)));
    list.value = list.dataset.chosen ?? names[Number(list.dataset.place)] ?? '';
  }
  return lines.filter(series => series.name === list.value);
};

/** @type {(list: HTMLSelectElement) => object} */
const describeSeries = list => {
  const lines = chosenLines(list), format = seriesFormat(lines[0]);
  const hasOwners = new Set(lines.map(series => series.owner)).size > 1;
  const values = lines.flatMap(series => series.values);
  return {
    format,
    height: list.closest('#time') ? 110 : 230,
    nothing: view.series ? 'Nothing was measured.' : '…',
    ...lines[0]?.unit === 'bytes' ? { incrs: Array.from({ length: 42 }, (_, i) => 2 ** i) } : {},
    ...values.some(value => value !== null && value < 0) ? { y: {} } : {},
    lines: lines.map((series, i) => line(
      [hasOwners || !series.figure ? series.owner : null, series.figure].filter(Boolean).join(' ') || series.name,
      // @ts-expect-error The type of this parameter is inferred from its default.
      series.isZeroIfMissing ? series.values.map(value => value ?? 0) : series.values,
      (hasOwners ? null : FIGURE_COLORS[series.figure ?? '']) ?? palette[i % palette.length],
      seriesFormat(series),
      { width: view.series.lost.includes(series.owner) ? 2.4 : 1.6 })),
  };
};

/** @type {() => void} Creates the charts that the page has by now. */
const setUpSeries = () => {
  for (const list of document.querySelectorAll('select[data-group]')) {
    if (!(list instanceof HTMLSelectElement)) continue;
    const made = chart(list.closest('figure')?.querySelector('.plot')?.id, () => describeSeries(list));
    if (!made) continue;
    list.addEventListener('change', () => {
      list.dataset.chosen = list.value;
      /** @type {any} */ (made).draw();
    });
  }
};
