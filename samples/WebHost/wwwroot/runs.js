document.querySelector('#start').addEventListener('click', async () => {
  const row = document.querySelector('#runs').appendChild(document.createElement('li'));
  const status = row.appendChild(document.createElement('span'));
  status.textContent = 'Starting… ';
  const response = await fetch('/runs', { method: 'POST' });
  const { id, detail } = await response.json();
  if (!response.ok) {
    status.textContent = detail;
    return;
  }

  const stop = row.appendChild(document.createElement('button'));
  stop.textContent = 'Stop';
  stop.addEventListener('click', () => fetch(`/runs/${id}`, { method: 'DELETE' }));

  const intervals = new EventSource(`/runs/${id}/intervals`);
  intervals.addEventListener('message', (message) => {
    const { totalSeconds, ok, failed } = JSON.parse(message.data);
    status.textContent = `${id}, second ${Math.round(totalSeconds)}: ${ok} passed, ${failed} failed `;
  });

  // The stream ends with the run.
  intervals.addEventListener('error', async () => {
    intervals.close();
    const { verdict, text } = await (await fetch(`/runs/${id}`)).json();
    row.textContent = `${id}: ${verdict}. ${text}`;
  });
});
