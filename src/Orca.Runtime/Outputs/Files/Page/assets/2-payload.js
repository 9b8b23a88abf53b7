// The page contains the chart data as compressed blocks. Each block is decompressed when it's first needed.
const opened = new Map();

const unzip = async text => {
  const characters = atob(text), packed = new Uint8Array(characters.length);
  for (let i = 0; i < packed.length; i++) packed[i] = characters.charCodeAt(i);
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
};

// Most blocks come after this script, so wait until the page has loaded them.
const parsed = document.readyState === 'loading' ? new Promise(done => addEventListener('DOMContentLoaded', done)) : null;
const block = id => {
  if (!opened.has(id)) opened.set(id, (async () => {
    if (!byId('block-' + id)) await parsed;
    return unzip(byId('block-' + id).textContent);
  })());
  return opened.get(id);
};
