// The form that starts a run. Its button is never disabled: it leads to the first wrong field.
const starting = {
  asked: 0,
  built: '',
  /** @type {object | null} Stands for the start that is on its way. It is withdrawn once the dialog was closed. */
  attempt: null,
  /** @type {string[]} The parameters that an earlier run had, and whose values its report lacks. */
  missing: [],
};

/** @type {(field: HTMLInputElement | HTMLTextAreaElement) => string[]} */
const readLines = field => field.value.split(/\r?\n/).filter(text => text.trim());

const readTypedParameters = () => readLines(input('start-parameters'));

const moreFields = () => [...one('#start-more').querySelectorAll('textarea')];

const parameterFields = () => [...one('#start-fields').querySelectorAll('input')];

/** @typedef {{ name: string, value?: string, isSecret: boolean }} Parameter */

/** @type {(parameters: Parameter[]) => void} Gives each parameter of the plan a field. What the user has typed there stays. */
const offerParameters = parameters => {
  const typed = readTypedParameters().map(pair => pair.split('=')[0]), fresh = element('span');
  /** @type {Parameter[]} */
  const missing = starting.missing.map(name => ({ name, isSecret: true }));
  const all = [...missing, ...parameters.filter(({ name }) => !starting.missing.includes(name))];
  for (const { name, value, isSecret } of all.filter(parameter => !typed.includes(parameter.name))) {
    const id = `start-parameter-${encodeURIComponent(name)}`;
    const hint = starting.missing.includes(name) ? { placeholder: 'enter it again', required: '' } : { placeholder: 'secret, as planned' };
    const kind = isSecret ? { type: 'password', autocomplete: 'new-password', ...hint } : { placeholder: value ?? 'as in the file' };
    const label = Object.assign(element('label', { for: id, 'data-key': id }), { textContent: name });
    fresh.append(label, element('input', { id, 'data-name': name, ...kind }), element('output', { id: `${id}-note` }));
  }
  morph(one('#start-fields'), fresh);
};

const readStartForm = () => {
  const fields = Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (one('#start form'))));
  if (fields.file) Object.assign(fields, { package: '', version: '' });
  const filled = parameterFields().filter(field => field.value).map(field => `${field.dataset.name}=${field.value}`);
  const lists = Object.fromEntries(moreFields().map(field => [field.name, readLines(field)]));
  return { ...fields, ...lists, parameters: [...filled, ...readTypedParameters()] };
};

/** @type {(names: string[]) => void} Keeps the chosen file in the list, and leaves an unchanged list alone, because it may be open. */
const offerFiles = names => {
  const list = /** @type {HTMLSelectElement} */ (byId('start-file')), chosen = list.value, [none, ...shown] = list.options;
  const wanted = chosen && !names.includes(chosen) ? [...names, chosen] : names;
  if (shown.map(option => option.value).join('/') === wanted.join('/')) return;
  list.replaceChildren(none, ...wanted.map(name => new Option(name, name, false, name === chosen)));
};

/** @type {(check: { problems?: Note[], warnings?: Note[], notes?: Note[], choices?: Record<string, string[]>, preview?: string }) => void} */
const showCheck = ({ problems = [], warnings = [], notes = [], choices = {}, preview = '' }) => {
  for (const field of [...Object.keys(readStartForm()), 'form']) {
    const [tone, texts] = Object.entries({ failed: problems, invalid: warnings, passed: notes })
      .map(([name, all]) => [name, all.filter(note => (note.field ?? 'form') === field).map(note => note.text).join(' ')])
      .find(([, text]) => text) ?? ['', ''];
    tell(`start-${field}`, texts, tone);
  }
  if (document.querySelector('#start-more [aria-invalid="true"]')) one('#start-more').toggleAttribute('open', true);
  const { file: files, ...lists } = choices;
  // Only the check of an empty form finds all packages of a team.
  if (input('start-package').value && one('#start-package-choices').firstChild) delete lists.package;
  for (const [field, values] of Object.entries(lists)) {
    one(`#start-${field}-choices`).replaceChildren(...values.map(value => new Option(value)));
  }
  if (files) offerFiles(files);
  morph(one('#preview'), parse(preview));
};

const checkStartForm = async () => {
  const file = input('start-file').value;
  if (/\.cs$/i.test(file) && file !== starting.built) tell('start-file', `Building ${file}…`);
  starting.built = file;
  const number = ++starting.asked, check = await send('check', readStartForm());
  if (number !== starting.asked) return;
  showCheck(file || input('start-package').value ? check : { choices: check.choices });
  if (check.parameters) offerParameters(check.parameters);
};

on('click', '[data-opens="start"]', button => {
  if (button.value) input('start-package').form?.reset();
  for (const [field, value] of Object.entries(JSON.parse(button.value || '{}'))) input(`start-${field}`).value = value;
  Object.assign(one('#start-lacks'), { textContent: button.dataset.lacks ?? '', hidden: !button.dataset.lacks });
  one('#start-more').toggleAttribute('open', moreFields().some(field => field.value));
  starting.attempt = null;
  starting.missing = JSON.parse(button.dataset.asks ?? '[]');
  if (button.value) offerParameters([]);
  checkStartForm();
});
// A value for one test, such as a password, must not go to another.
on('change', '#start-package, #start-file', () => {
  starting.missing = [];
  offerParameters([]);
});
on('change', '#start form', checkStartForm);
on('submit', '#start form', async (_, event) => {
  event.preventDefault();
  if (starting.attempt) return;
  const attempt = starting.attempt = {}, form = readStartForm();
  const isWithdrawn = () => starting.attempt !== attempt || !dialog('start').open;
  starting.asked++;
  tell('start-form', 'Starting the run…');

  // The check builds and fetches, which takes long, and starts nothing.
  const { choices, parameters } = await send('check', form);
  if (isWithdrawn()) return;
  const answer = await send('runs', form);
  if (isWithdrawn()) return answer.run && send(`runs/${answer.run}/stop`, { reason: 'its start was canceled' });
  starting.attempt = null;
  if (answer.run) {
    dialog('start').close();
    return location.assign(`${ROOT}runs/${answer.run}`);
  }
  showCheck({ choices, ...answer });
  if (parameters) offerParameters(parameters);
  one('#start [aria-invalid="true"]')?.focus();
});
