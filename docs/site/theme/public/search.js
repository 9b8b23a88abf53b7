// Finds the pages that contain all words as typed. DocFX's own search fails on --rate, Orca:Redis, http.errors, and "log in".
/** @typedef {{ href: string, title: string, summary?: string }} Page */

/** @type {Promise<Page[]>} */
const pages = fetch('../index.json').then(response => response.json()).then(Object.values);

/** @type {(page: Page, words: string[]) => number} Titles and the whole phrase count most, and the guide comes before the API. */
const score = ({ href, title, summary = '' }, words) => {
  const text = summary.toLowerCase();
  if (!words.every(word => text.includes(word))) return 0;

  /** @type {(part: string) => number} */
  const weigh = part => part.length * (Math.log(text.split(part).length) + (title.toLowerCase().includes(part) ? 3 : 0));
  const weight = { guide: 3, reference: 2 }[href.split('/')[0]] ?? 1;
  return weight * [...words, words.join(' ')].reduce((sum, part) => sum + weigh(part), 0);
};

/** @type {(query: string) => string[]} A phrase in quotes is one word. Each word also finds longer ones, so a final * changes nothing. */
const splitQuery = query => [...query.matchAll(/["“]([^"”]+)["”]?|\S+/g)]
  .map(([word, phrase]) => phrase ?? word.replace(/(?<=.)\*$/, ''));

self.onmessage = async ({ data }) => {
  const all = await pages;
  if (data.init) return postMessage({ e: 'index-ready' });

  // DocFX puts a plus sign before each word.
  const words = splitQuery(data.q.toLowerCase().split(' ').map(word => word.slice(1)).join(' '));
  const hits = all.map(page => ({ page, score: score(page, words) })).filter(hit => hit.score > 0);
  postMessage({ e: 'query-ready', d: hits.sort((a, b) => b.score - a.score).map(hit => hit.page) });
};
