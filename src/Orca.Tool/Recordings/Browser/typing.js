// Runs in each page of a recording, and reports what a person types.
(() => {
  /** @type {WeakMap<HTMLElement, { id: string, type: string, text: string }>} */
  const fields = new WeakMap();

  /** @param {Event} event */
  function report(event) {
    const element = event.composedPath()[0];
    const isField = element instanceof HTMLInputElement || element instanceof HTMLTextAreaElement;
    if (!(element instanceof HTMLElement) || !(isField ? event.type === 'input' : element.isContentEditable)) return;

    // A text with another beginning is a new one: the application has cleared the field, or the person has replaced it.
    const text = isField ? element.value : element.innerText;
    const last = fields.get(element);
    const goesOn = last && last.text[0] === text[0] && (text.length > 1 || last.text.length <= 2);
    const type = isField ? element.type : 'editor';
    const field = { id: goesOn ? last.id : String(Math.random()), type: last?.type ?? type, text };
    fields.set(element, field);
    Reflect.get(window, 'orcaTyped')?.(JSON.stringify(field));
  }

  // Some editors handle keys themselves, and raise no input event.
  addEventListener('input', report, true);
  addEventListener('keyup', report, true);
})();
