// Finds the sections of the manual. DocFX's own search finds only pages, and fails on --rate, Orca:Redis, and "log in".
import MiniSearch from './minisearch/index.js';

/** @typedef {{ href: string, page: string, heading: string, passages: string[] }} Section */
/** @typedef {{ href: string, title: string, text: string, passages: string[] }} Entry */

const MOST_RESULTS = 30;
const WEIGHTS = [['guide/', 1.2], ['reference/', 1], ['', 0.6]];
const FILLERS = new Set('a an and are can do does for from how i is it my of on or the to what when why with'.split(' '));
const PHRASE = /["“]([^"”]+)["”]?/g;

// Punctuation belongs to a word only inside it, or as the dashes of an option.
const WORD = /(?:--?|\.)?[\p{L}\p{N}_]+(?:[-.:/'][\p{L}\p{N}_]+)*[#%]?/gu;

// People search with the words of the tool that they know.
const SYNONYMS = [
  ['drone', 'worker', 'agent', 'injector', 'load generator'],
  ['leader', 'controller', 'master'],
  ['swarm', 'distributed', 'cluster'],
  ['virtual user', 'vu', 'vus', 'vuser'],
  ['check', 'assert', 'assertion', 'validate', 'verify'],
  ['threshold', 'sla', 'slo'],
  ['think', 'sleep', 'delay'],
  ['rate', 'throughput', 'rps', 'tps', 'qps'],
  ['log in', 'login', 'sign in', 'authenticate'],
  ['leave out', 'exclude', 'ignore', 'skip'],
  ['turn off', 'disable'],
  ['stop', 'abort', 'cancel'],
  ['several', 'multiple'],
  ['raise', 'increase'],
  ['remove', 'delete', 'clear'],
  ['during', 'while'],
  ['location', 'region'],
  ['latency', 'response time'],
  ['target', 'server', 'backend'],
  ['the mean', 'average', 'avg'],
  ['chart', 'plot', 'graph'],
  ['feed', 'feeder'],
  ['retry', 'retries'],
];

// A synonym of two words counts as one.
const PAIRS = SYNONYMS.flat().filter(one => one.includes(' '));
const WORD_OR_SYNONYM = new RegExp(`\\b(?:${PAIRS.join('|')})s?\\b|${WORD.source}`, 'giu');

// The synonyms of a group share one term, which no text has.
const GROUPS = new Map(SYNONYMS.flatMap((group, i) => group.flatMap(one => [[one, `~${i}`], [`${one}s`, `~${i}`]])));

// Between the parts of an option, a key, or a name in code.
const JOINT = /[-.:/]|(?<=\p{Ll})(?=\p{Lu})/u;

/** @type {(word: string) => string[]} Returns the terms of a word: itself, its parts, and the group of its synonyms. */
const toTerms = word => {
  const terms = [word, ...word.split(JOINT)].map(term => term.toLowerCase());
  return [...new Set([...terms, GROUPS.get(terms[0])])].filter(term => term && !FILLERS.has(term));
};

/** @type {(text: string) => string[]} */
const toWords = text => text.replaceAll('’', "'").match(WORD_OR_SYNONYM) ?? [];

/** @type {(term: string) => boolean} Such a word also finds those that begin with it, or differ by a letter or two. */
const isLongWord = term => /^[a-z]{4,}$/.test(term);

const index = new MiniSearch({
  fields: ['title', 'text'],
  tokenize: text => toWords(text).flatMap(word => word.includes(' ') ? [word, ...word.split(' ')] : word),
  processTerm: toTerms,
  searchOptions: { tokenize: toWords, boost: { title: 2 }, prefix: isLongWord, fuzzy: term => isLongWord(term) && 0.2 },
});

/** @type {(name: string) => Promise<any>} */
const load = name => fetch(`../${name}`).then(response => response.json());

/** @type {(page: { href: string, title: string, summary?: string }) => Section} */
const fromApi = ({ href, title, summary = '' }) => {
  const name = title.replace(/ \| Orca$/, '');
  return { href, page: name, heading: name, passages: [summary] };
};

/** @type {(section: Section) => Entry} */
const toEntry = ({ href, page, heading, passages }) => {
  const title = page === heading ? page : `${page} › ${heading}`;
  return { href, title, text: [heading, ...passages].join('\n'), passages };
};

/** @type {Promise<Entry[]>} DocFX writes the pages of the API into index.json. */
const loading = Promise.all([load('sections.json'), load('index.json')]).then(([manual, api]) => {
  const entries = [...manual, ...Object.values(api).map(fromApi)].map(toEntry);
  index.addAll(entries.map((entry, id) => ({ ...entry, id })));
  return entries;
});

/** @type {(passages: string[], terms: string[]) => string} Returns the first of the passages that have the most terms. */
const quote = (passages, terms) => {
  const counts = passages.map(passage => new Set(toWords(passage).flatMap(toTerms).filter(term => terms.includes(term))).size);
  return passages[counts.indexOf(Math.max(...counts))] ?? '';
};

self.onmessage = async ({ data }) => {
  const entries = await loading;
  if (data.init) return postMessage({ e: 'index-ready' });

  // DocFX puts a plus sign before each word. A phrase in quotes must match.
  const query = data.q.split(' ').map(word => word.slice(1)).join(' ');
  const phrases = [...query.matchAll(PHRASE)].map(([, phrase]) => phrase.toLowerCase());
  const found = index.search(query, {
    boostDocument: id => WEIGHTS.find(([start]) => entries[id].href.startsWith(start))[1],
    filter: ({ id }) => phrases.every(phrase => entries[id].text.toLowerCase().includes(phrase)),
  });
  const results = found.slice(0, MOST_RESULTS).map(({ id, terms }) => {
    const { href, title, passages } = entries[id];
    return { href, title, summary: quote(passages, terms) };
  });
  postMessage({ e: 'query-ready', d: results });
};
