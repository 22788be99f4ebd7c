// A timeline shows the view that is selected. The pointer and the arrow keys move a cursor, and each chart says its value there.
for (const timeline of document.querySelectorAll('.timeline')) {
  const select = timeline.querySelector('select'), lanes = timeline.querySelector('.lanes');
  const cursor = timeline.querySelector('.cursor'), time = timeline.querySelector('output');
  const dataOf = element => JSON.parse(element.querySelector(':scope > script').textContent);
  const knots = dataOf(timeline);
  const charts = [...timeline.querySelectorAll('.chart')].map(chart => {
    const data = dataOf(chart), label = chart.querySelector('p span');
    // "3*5" stands for 5 5 5.
    const expand = word => word.includes('*') ? Array(parseInt(word)).fill(+word.split('*')[1]) : [+word];
    return { ...data, tracks: data.values.map(text => text.split(' ').flatMap(expand)), label, usual: label.textContent };
  });
  const write = value => value.toLocaleString('en', value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });
  const showView = () => ['.view', '.constant'].forEach(kind => timeline.querySelectorAll(kind).forEach((e, i) => e.hidden = i !== select.selectedIndex));
  if (select) {
    select.addEventListener('change', showView);
    addEventListener('pageshow', showView); // A browser restores the selection when it goes back to the page.
  }
  let position = 0;
  const show = x => {
    position = Math.min(Math.max(x, 0), 100);
    const i = Math.max(knots.findIndex(knot => knot.x >= position), 1), a = knots[i - 1], b = knots[i];
    const at = a.seconds + (b.seconds - a.seconds) * (position - a.x) / (b.x - a.x);
    for (const { from, width, factor, unit, names, tracks, label } of charts) {
      const interval = Math.min(Math.max(Math.floor((at - from) / width), 0), tracks[0].length - 1);
      const texts = tracks.map((numbers, j) => numbers[interval] < 0 ? '' : `${names[j]} ${write(numbers[interval] * factor)}${unit}`.trim());
      label.textContent = texts.filter(Boolean).join(', ') || 'no value';
    }
    cursor.hidden = false;
    cursor.style.left = position + '%';
    const tenths = Math.round(10 * at), hours = Math.floor(tenths / 36000), minutes = Math.floor(tenths / 600) % 60;
    time.textContent = 'at ' + (hours ? hours + 'h' : '') + (hours || minutes ? minutes + 'm' : '') + (tenths % 600 / 10).toFixed(1) + 's';
  };
  const hide = () => {
    cursor.hidden = true;
    time.textContent = '';
    charts.forEach(chart => chart.label.textContent = chart.usual);
  };
  lanes.addEventListener('pointermove', event => {
    const box = lanes.getBoundingClientRect();
    show(100 * (event.clientX - box.left) / box.width);
  });
  lanes.addEventListener('pointerleave', hide);
  lanes.addEventListener('blur', hide);
  lanes.addEventListener('keydown', event => {
    const step = event.shiftKey ? 5 : .5;
    const x = { ArrowLeft: position - step, ArrowRight: position + step, Home: 0, End: 100 }[event.key];
    if (x !== undefined) {
      show(x);
      event.preventDefault();
    }
  });
}
