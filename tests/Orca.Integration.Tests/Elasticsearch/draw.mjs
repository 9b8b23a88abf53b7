// Draws specs of Vega and Vega-Lite as the dashboards do, and prints the texts and the data of each picture.
import { readFileSync } from 'node:fs';
import * as vega from 'vega';
import { expressionInterpreter } from 'vega-interpreter';
import { compile } from 'vega-lite';

for (const product of ['kibana', 'opensearchDashboards']) vega.expressionFunction(`${product}SetTimeFilter`, () => {});

const marksOf = group => group.items.flatMap(mark => mark.marktype === 'group' ? mark.items.flatMap(marksOf) : [mark]);

async function draw(spec) {
  const warnings = [];
  const note = (...words) => warnings.push(words.join(' '));
  const logger = { level: () => vega.Warn, error: note, warn: note, info() {}, debug() {} };
  const sized = { ...spec, width: 800, height: 200 };
  const whole = spec.$schema.includes('vega-lite') ? compile(sized, { logger }).spec : sized;
  const view = new vega.View(vega.parse(whole, null, { ast: true }), { expr: expressionInterpreter, renderer: 'none', logger });
  const svg = await view.toSVG();
  const marks = marksOf(view.scenegraph().root.items[0]);
  const points = marks.filter(mark => mark.name?.startsWith('values')).flatMap(mark => mark.items);
  return {
    warnings,
    texts: [...svg.matchAll(/>([^<]+)<\/text>/g)].map(match => match[1]),
    points: points.map(({ datum }) => ({ label: datum.label, value: datum.value })),
  };
}

const pictures = {};
for (const [id, spec] of Object.entries(JSON.parse(readFileSync(process.argv[2], 'utf8')))) pictures[id] = await draw(spec);
console.log(JSON.stringify(pictures));
