// Copies the manual into a folder for DocFX, and makes its menu from docs/README.md. Run it in the root of the repository.
// A file outside docs that a page links to becomes a page too, so the site needs no hosted repository.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';
import { listSections } from './sections.mjs';

const [output] = process.argv.slice(2);
const CODE_OR_LINK = /^ *```[^]*?^ *```|`[^`\n]*`|(?<=\]\()(?<target>[^)#:\s]+)(?=[#)])/gm;

/** @type {(pattern: string) => string[]} */
const list = pattern => execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', pattern], { encoding: 'utf8' })
  .split('\n').filter(existsSync);

/** The files to copy. It grows while their links are followed. */
const files = new Set(list('docs/*.md'));

/** @type {(file: string) => boolean} */
const isImage = file => /\.(png|svg)$/.test(file);

/** @type {(file: string) => string} The path of a file in the site. DocFX skips names that begin with a dot. */
const place = file => {
  if (file === 'docs/README.md') return 'index.md';
  const name = file.startsWith('docs/') ? path.relative('docs', file) : `repository/${file}`.replaceAll('/.', '/');
  return name.endsWith('.md') || isImage(name) ? name : `${name}.md`;
};

/** @type {(from: string, target: string) => string} Returns the target of a link in the site. DocFX reports a missing one. */
const follow = (from, target) => {
  const linked = path.join(path.dirname(from), target).replace(/\/$/, '');
  const file = [`${linked}/README.md`, linked].find(existsSync);
  if (!file) return target;
  files.add(file);
  return path.relative(path.dirname(place(from)), place(file));
};

/** @type {(file: string) => string} Returns a file or a folder as Markdown. */
const read = file => {
  if (file.endsWith('.md')) return readFileSync(file, 'utf8');
  const body = statSync(file).isDirectory()
    ? list(file).map(entry => `- [${path.relative(file, entry)}](${path.relative(path.dirname(file), entry)})`).join('\n')
    : ['````' + (path.extname(file).slice(1) || 'text'), readFileSync(file, 'utf8').trimEnd(), '````'].join('\n');
  return `# ${file}\n\n${body}\n`;
};

/** @type {(file: string) => string} */
const convert = file => read(file).replace(CODE_OR_LINK, (code, target) => target ? follow(file, target) : code);

/** @type {(name: string, content: string | Buffer) => void} */
const write = (name, content) => {
  mkdirSync(path.join(output, path.dirname(name)), { recursive: true });
  writeFileSync(path.join(output, name), content);
};

for (const file of files) write(place(file), isImage(file) ? readFileSync(file) : convert(file));

// The search leaves out source code, the index, whose entries repeat the pages, and the design notes, which users don't need.
const UNSEARCHED = /^docs\/(README\.md|architecture\.md|design\/)/;
const searched = [...files].filter(file => file.endsWith('.md') && !UNSEARCHED.test(file));
write('sections.json', JSON.stringify(searched.flatMap(file => listSections(place(file).replace(/md$/, 'html'), read(file)))));

// A heading of the index begins a group, and the first link of a row or a list item is an entry.
const menu = [...convert('docs/README.md').matchAll(/^##+ (.+)|^(?:[-|]|\d+\.) \[(.+?)\]\((.+?)\)/gm)]
  .map(([, group, name, target]) => group ? { name: group } : { name: name.replaceAll('`', ''), href: `../${target}` });
write('menu/toc.yml', JSON.stringify([{ name: 'Contents', href: '../index.md' }, ...menu]));
write('toc.yml', JSON.stringify([{ name: 'Manual', href: 'menu/' }, { name: 'API', href: 'api/' }]));
