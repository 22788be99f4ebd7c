// A timeline shows the view that is selected. The pointer and the arrow keys move a cursor, and each chart says its value there.
for (const timeline of document.querySelectorAll('.timeline')) {
  const select = timeline.querySelector('select'), lanes = timeline.querySelector('.lanes');
  const cursor = timeline.querySelector('.cursor'), time = timeline.querySelector('output');
  const dataOf = element => JSON.parse(element.querySelector(':scope > script').textContent);
  const knots = dataOf(timeline);
  const charts = [...timeline.querySelectorAll('.chart')].map(chart => {
    const { from, width, values } = dataOf(chart), label = chart.querySelector('p span');
    // "3*5" stands for 5 5 5.
    const numbers = values.split(' ').flatMap(word => word.includes('*') ? Array(parseInt(word)).fill(+word.split('*')[1]) : [+word]);
    return { from, width, numbers, label, usual: label.textContent };
  });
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
    for (const { from, width, numbers, label } of charts) {
      label.textContent = numbers[Math.min(Math.max(Math.floor((at - from) / width), 0), numbers.length - 1)].toLocaleString('en');
    }
    cursor.hidden = false;
    cursor.style.left = position + '%';
    const tenths = Math.round(10 * at);
    time.textContent = 'at ' + (tenths >= 600 ? Math.floor(tenths / 600) + 'm' : '') + (tenths % 600 / 10).toFixed(1) + 's';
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
