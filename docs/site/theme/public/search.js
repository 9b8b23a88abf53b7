// Ranks the sections of the manual with BM25. DocFX's own search finds only pages, and fails on --rate, Orca:Redis, and "log in".
/** @typedef {{ href: string, page: string, heading: string, passages: string[] }} Section */
/** @typedef {{ pattern: RegExp, isRequired: boolean, rarity: number }} Term */

const MOST_RESULTS = 30;
const WEIGHTS = [['reference/questions', 1.3], ['guide/', 1.2], ['reference/', 1], ['', 0.6]];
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
];

// A synonym of two words counts as one.
const WORD_OR_SYNONYM = new RegExp(`\\b(?:${SYNONYMS.flat().filter(one => one.includes(' ')).join('|')})s?\\b|${WORD.source}`, 'gu');

/** @type {(name: string) => Promise<any>} */
const load = name => fetch(`../${name}`).then(response => response.json());

/** @type {(page: { href: string, title: string, summary?: string }) => Section} */
const fromApi = ({ href, title, summary = '' }) => {
  const name = title.replace(/ \| Orca$/, '');
  return { href, page: name, heading: name, passages: [summary] };
};

/** @type {Promise<(Section & { text: string })[]>} */
const loading = Promise.all([load('sections.json'), load('index.json')]).then(([manual, pages]) =>
  [...manual, ...Object.values(pages).filter(page => page.href.startsWith('api/')).map(fromApi)]
    .map(section => ({ ...section, text: [section.heading, ...section.passages].join('\n') })));

/** @type {(word: string) => string} A word finds all that begin with it, so "retries" finds "retry", and "stopped" finds "stops". */
const stem = word =>
  /^[a-z ]+$/.test(word) ? word.replace(/(?<=..([^ls]))\1(?:ing|ed)$|(?<=.{4})(?:ies|ing|ion|ed|es|e|s|y)$/, '') : word;

/** @type {(text: string) => string} */
const escape = text => text.replace(/[^\w\s]/g, '\\$&');

/** @type {(word: string) => string} Returns the pattern of a word and its synonyms, which must be whole words. */
const toPattern = word => {
  const synonyms = SYNONYMS.find(group => group.some(one => stem(one) === stem(word))) ?? [];
  const typed = (/^[a-z]/.test(word) ? '\\b' : '') + escape(stem(word));
  return `(?:${[typed, ...synonyms.map(one => `\\b${one}s?\\b`)].join('|')})`;
};

/** @type {(query: string, sections: { text: string }[]) => Term[]} A phrase in quotes must match. Neighbors also count as a pair. */
const readTerms = (query, sections) => {
  /** @type {(source: string, isRequired?: boolean) => Term & { having: number }} */
  const toTerm = (source, isRequired = false) => {
    const pattern = new RegExp(source, 'gi');
    const having = sections.filter(section => section.text.match(pattern)).length;
    return { pattern, isRequired, having, rarity: Math.log(1 + sections.length / (having + 1)) };
  };

  // An unknown word can be a class with its member, or the end of a longer name.
  /** @type {(word: string) => Term[]} */
  const readWord = word => {
    const whole = toTerm(toPattern(word));
    return whole.having > 0 ? [whole] : word.split(/[.:/]/).filter(part => part.length > 2).map(part => toTerm(escape(part)));
  };

  const phrases = [...query.matchAll(PHRASE)].map(([, phrase]) => toTerm(escape(phrase), true));
  const words = query.replace(PHRASE, ' ').replaceAll('’', "'").match(WORD_OR_SYNONYM) ?? [];
  const telling = words.filter(word => !FILLERS.has(word));
  const pairs = words.slice(1).map((word, i) => [words[i], word]).filter(pair => pair.every(word => telling.includes(word)));
  const ofPairs = pairs.map(pair => toTerm(pair.map(toPattern).join('\\w* '))).map(term => ({ ...term, rarity: term.rarity / 3 }));
  return [...phrases, ...(telling.length > 0 ? telling : words).flatMap(readWord), ...ofPairs];
};

/** @type {(text: string, terms: Term[], usualLength: number) => number} Repeats add less and less, and a long text needs more. */
const score = (text, terms, usualLength) => terms.reduce((sum, { pattern, rarity }) => {
  const count = text.match(pattern)?.length ?? 0;
  return sum + rarity * count / (count + 0.6 + 0.6 * text.length / usualLength);
}, 0);

/** @type {(section: Section & { text: string }, terms: Term[]) => { href: string, title: string, summary: string, score: number }} */
const toResult = ({ href, page, heading, passages, text }, terms) => {
  const [best] = passages.map(passage => ({ passage, score: score(passage, terms, 300) })).sort((a, b) => b.score - a.score);
  const title = page === heading ? page : `${page} › ${heading}`;
  const sum = score(text, terms, 1500) + 1.5 * score(title, terms, 80) + (best?.score ?? 0);
  const [, weight] = WEIGHTS.find(([start]) => href.startsWith(start));
  return { href, title, summary: best?.passage ?? '', score: sum * weight };
};

self.onmessage = async ({ data }) => {
  const sections = await loading;
  if (data.init) return postMessage({ e: 'index-ready' });

  // DocFX puts a plus sign before each word.
  const terms = readTerms(data.q.toLowerCase().split(' ').map(word => word.slice(1)).join(' '), sections);
  const results = sections
    .filter(({ text }) => terms.some(term => text.match(term.pattern)))
    .filter(({ text }) => terms.every(term => !term.isRequired || text.match(term.pattern)))
    .map(section => toResult(section, terms));
  postMessage({ e: 'query-ready', d: results.sort((a, b) => b.score - a.score).slice(0, MOST_RESULTS) });
};
