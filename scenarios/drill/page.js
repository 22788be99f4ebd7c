// Users' text reaches the document only through text nodes and attribute values.
'use strict';
const byId = id => document.getElementById(id);
const count = (n, thing) => `${n} ${thing}${n === 1 ? '' : 's'}`;

function element(tag, className, ...children) {
  const e = document.createElement(tag);
  if (className) e.className = className;
  e.append(...children.filter(Boolean));
  return e;
}

if (byId('data')) explore(JSON.parse(byId('data').textContent));

function explore({nodes, trials, texts, harms, compared}) {
  const denseFrom = 60, mostLines = 30, victimsAtOnce = 100;
  const map = byId('map'), chooser = byId('trial'), panel = byId('victims');
  const isHarmful = harm => harm !== 'none' && harm !== 'interrupted';
  const movesOf = victim => (victim.moves ?? []).map(([pod, from, to, milliCPU, mebibytes]) =>
    ({pod: texts[pod], from: texts[from], to: texts[to], milliCPU, memoryBytes: mebibytes * 2 ** 20}));
  const lossOf = new Map(); // node name -> index of the trial that stands for its loss
  let tiles = new Map(), trial, traced;

  // short drops a node's domain, unless that makes two names equal.
  const hosts = new Set(nodes.map(n => n.name.split('.')[0]));
  const short = name => hosts.size === nodes.length ? name.split('.')[0] : name;

  const groups = new Map();
  trials.forEach((t, i) => {
    if (t.kind === 'NodeLoss') for (const name of [t.target, ...t.equivalent ?? []]) lossOf.set(name, i);
    if (!groups.has(t.title)) groups.set(t.title, chooser.appendChild(Object.assign(element('optgroup'), {label: t.title})));
    const result = isHarmful(t.harm) ? ` (${harms[t.harm]})` : '';
    groups.get(t.title).append(new Option(`${t.title}: ${t.kind === 'NodeLoss' ? short(t.target) : t.target}${result}`, i));
  });

  function groupBy(items, key) {
    const result = new Map();
    for (const item of items) result.has(key(item)) ? result.get(key(item)).push(item) : result.set(key(item), [item]);
    return [...result].sort(([a], [b]) => a.localeCompare(b));
  }

  const percent = (part, whole) => whole > 0 ? Math.round(100 * part / whole) : 0;

  function bar(className, node, resource, change) {
    const part = (name, amount) => {
      const e = element('i', name);
      e.style.width = percent(amount, node.allocatable[resource]) + '%';
      return e;
    };
    return element('div', 'fill', part(className, node.requested[resource] + Math.min(change[resource], 0)), change[resource] > 0 && part('gain', change[resource]));
  }

  function describe(node, change, lost) {
    const share = resource => {
      const [before, after] = [0, change[resource]].map(more => percent(node.requested[resource] + more, node.allocatable[resource]));
      return before === after ? `${before}%` : `${before}% → ${after}%`;
    };
    const loss = trials[lossOf.get(node.name)];
    return [node.name, node.pool && `pool ${node.pool}`, node.instanceType, node.spot && 'spot', node.controlPlane && 'control plane', node.down && 'not Ready',
      node.cordoned && 'cordoned', lost && 'gone in this trial', node.added && 'added in this trial', count(node.requested.pods, 'pod'), change.pods > 0 && `${change.pods} more arrive`,
      `CPU ${share('milliCPU')} of ${+(node.allocatable.milliCPU / 1000).toFixed(1)}`, `memory ${share('memoryBytes')} of ${+(node.allocatable.memoryBytes / 2 ** 30).toFixed(1)} GiB`,
      !trial && loss && isHarmful(loss.harm) && `if it is lost, a workload is ${harms[loss.harm]}`].filter(Boolean).join(' · ');
  }

  function tile(node, change = {milliCPU: 0, memoryBytes: 0, pods: 0}, lost) {
    const loss = trials[lossOf.get(node.name)], arrivals = change.pods;
    if (node.added || lost) change = {milliCPU: 0, memoryBytes: 0, pods: 0}; // The requests of an added node include its arrivals.
    const classes = ['node', node.spot && 'spot', (node.down || node.cordoned) && 'off', lost && 'lost', !lost && (arrivals > 0 || node.added) && 'receives'];
    const e = element('button', classes.filter(Boolean).join(' '), element('span', '', element('bdi', '', short(node.name), node.added && ' (new)')),
      bar('cpu', node, 'milliCPU', change), bar('memory', node, 'memoryBytes', change),
      !lost && arrivals > 0 && element('em', '', `+${arrivals}`), !trial && loss && isHarmful(loss.harm) && element('i', `dot ${loss.harm}`));
    const text = describe(node, change, lost);
    Object.assign(e, {type: 'button', tabIndex: tiles.size ? -1 : 0, title: text});
    e.setAttribute('aria-label', text);
    e.onfocus = e.onmouseenter = () => { byId('node').textContent = text; };
    e.onclick = () => {
      if (!loss) return;
      choose(loss === trial ? '' : lossOf.get(node.name));
      focusTile(tiles.get(node.name));
    };
    tiles.set(node.name, e);
    return e;
  }

  function focusTile(target) {
    for (const e of tiles.values()) e.tabIndex = e === target ? 0 : -1;
    target.focus();
  }

  function drawMap(moves) {
    const changes = new Map(), lost = new Set(trial?.lost), all = [...nodes, ...(trial?.added ?? []).map(n => ({...n, added: true}))];
    for (const move of moves) {
      for (const [name, sign] of [[move.from, -1], [move.to, 1]]) {
        const c = changes.get(name) ?? {milliCPU: 0, memoryBytes: 0, pods: 0};
        changes.set(name, {milliCPU: c.milliCPU + sign * move.milliCPU, memoryBytes: c.memoryBytes + sign * move.memoryBytes, pods: c.pods + sign});
      }
    }
    tiles = new Map();
    map.className = nodes.length >= denseFrom ? 'dense' : '';
    map.replaceChildren(...groupBy(all, n => n.zone ?? '').map(([zone, inZone]) => element('div', 'zone',
      element('h3', '', zone || 'No zone', ' ', element('small', 'soft', count(inZone.filter(n => !n.added).length, 'node'))),
      ...groupBy(inZone, n => n.pool ?? '').map(([pool, members]) => {
        const types = new Set(members.map(n => n.instanceType)), spot = members.every(n => n.spot) && pool !== 'spot';
        return element('div', 'pool', element('p', 'soft', element('b', '', pool || 'no pool'), spot && ' · spot', types.size === 1 && members[0].instanceType && ` · ${members[0].instanceType}`),
          element('div', 'nodes', ...members.map(n => tile(n, changes.get(n.name), lost.has(n.name)))));
      }))));
    byId('node').textContent = '';
    trace(moves, false);
  }

  // trace draws a line for each move, unless they are too many to follow. If alone is true, it dims all other nodes.
  function trace(moves, alone) {
    traced = [moves, alone];
    map.querySelector('svg')?.remove();
    const involved = new Set(moves.flatMap(m => [m.from, m.to]));
    for (const [name, e] of tiles) e.classList.toggle('aside', alone && !involved.has(name));
    const pairs = new Map(moves.filter(m => m.from !== m.to && tiles.has(m.from) && tiles.has(m.to)).map(m => [`${m.from} ${m.to}`, m]));
    if (pairs.size > mostLines || !alone && trial?.kind !== 'NodeLoss') return;
    const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg'), origin = map.getBoundingClientRect();
    const add = (tag, attributes) => {
      const e = svg.appendChild(document.createElementNS(svg.namespaceURI, tag));
      for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
    };
    const anchor = name => {
      const box = tiles.get(name).getBoundingClientRect();
      return [box.left + box.width / 2 - origin.left, box.bottom - origin.top];
    };
    for (const move of pairs.values()) {
      const [x1, y1] = anchor(move.from), [x2, y2] = anchor(move.to);
      add('path', {d: `M${x1} ${y1}Q${(x1 + x2) / 2 + (x1 === x2 ? 80 : 0)} ${Math.max(y1, y2) + 24} ${x2} ${y2}`});
      add('circle', {cx: x2, cy: y2, r: 3});
    }
    map.append(svg);
  }

  function victimEntry(victim, allMoves) {
    const moves = movesOf(victim), stranded = moves.filter(m => !m.to).length;
    const e = element('details', '', element('summary', '', element('b', '', texts[victim.name]),
      element('span', '', element('i', `dot ${victim.harm}`), texts[victim.text], stranded > 0 && ` · ${count(stranded, 'pod')} not replaced`),
      victim.mark && element('span', 'soft', texts[victim.mark]), victim.reason && element('span', 'soft', texts[victim.reason])),
    element('ul', '', ...moves.map(m => element('li', '', m.pod, element('br'), `${short(m.from)} → `, m.to ? short(m.to) : element('b', 'failed', 'not replaced'))),
      !moves.length && element('li', 'soft', 'No pod moved.')));
    e.setAttribute('name', 'victim'); // Opening one closes the others.
    e.ontoggle = () => {
      if (e.open) trace(moves, moves.length > 0);
      else if (!panel.querySelector('details[open]')) trace(allMoves, false);
    };
    return e;
  }

  function drawPanel(moves) {
    panel.scrollTop = 0;
    if (!trial) {
      const share = resource => percent(...['requested', 'allocatable'].map(kind => nodes.reduce((sum, n) => sum + n[kind][resource], 0)));
      panel.replaceChildren(element('h3', '', 'Before the trials'),
        element('p', '', `${count(nodes.reduce((sum, n) => sum + n.requested.pods, 0), 'pod')} request ${share('milliCPU')}% of the CPU and ${share('memoryBytes')}% of the memory of ${count(nodes.length, 'node')}.`),
        element('p', 'soft', 'Choose a trial, or a node to see its loss. Then open a workload to see where its pods went.'));
      return;
    }
    const victims = [...trial.victims ?? []].sort((a, b) => compared ? !a.worse - !b.worse : 0), stranded = moves.filter(m => !m.to).length;
    const figures = [trial.lost && `${count(trial.lost.length, 'node')} ${trial.kind === 'PoolUpgrade' ? 'replaced' : 'lost'}`, trial.added && `${trial.added.length} added`,
      `${count(victims.length, 'workload')} affected`, moves.length > 0 && `${count(moves.length - stranded, 'pod')} moved`, stranded > 0 && `${stranded} not replaced`];
    const summary = element('p', '', figures.filter(Boolean).join(' · '));
    panel.replaceChildren(element('h3', '', `${trial.title}: ${trial.target}`), summary, ...(trial.remarks ?? []).map(text => element('p', '', text[0].toUpperCase() + text.slice(1) + '.')));
    if (victims.length) panel.append(element('p', 'soft', 'For each workload: the fewest replicas that served, and when all served again.'));
    if (trial.equivalent) panel.append(element('p', 'soft', `This trial also stands for ${count(trial.equivalent.length, 'equivalent node')}: ${trial.equivalent.map(short).join(', ')}.`));
    const showFrom = start => {
      const entries = victims.slice(start, start + victimsAtOnce).map(v => victimEntry(v, moves)), left = victims.length - start - entries.length;
      panel.append(...entries);
      if (start > 0) entries[0].firstChild.focus();
      if (left > 0) panel.appendChild(element('button', '', `Show more (${left} left)`)).onclick = event => { event.target.remove(); showFrom(start + victimsAtOnce); };
    };
    showFrom(0);
  }

  function show(index) {
    trial = trials[index];
    chooser.value = trial ? index : '';
    const moves = (trial?.victims ?? []).flatMap(movesOf);
    drawPanel(moves);
    drawMap(moves);
  }

  // choose shows a trial and puts it into the address, so that the address can be passed on.
  function choose(index) {
    show(index);
    history.replaceState(null, '', trial ? `#trial-${index}` : '#map-section');
  }

  function follow() {
    const index = /^#trial-(\d+)$/.exec(location.hash)?.[1];
    if (index === undefined) return;
    show(index);
    byId('map-section').scrollIntoView();
    chooser.focus({preventScroll: true});
  }

  const step = by => {
    chooser.selectedIndex = (chooser.selectedIndex + by + chooser.length) % chooser.length;
    choose(chooser.value);
  };
  chooser.onchange = () => choose(chooser.value);
  byId('previous').onclick = () => step(-1);
  byId('next').onclick = () => step(1);
  map.onkeydown = event => {
    const all = [...tiles.values()], at = all.indexOf(event.target), columns = getComputedStyle(event.target.parentNode).gridTemplateColumns.split(' ').length;
    const to = {ArrowLeft: at - 1, ArrowRight: at + 1, ArrowUp: at - columns, ArrowDown: at + columns, Home: 0, End: all.length - 1}[event.key];
    if (to === undefined) return;
    event.preventDefault();
    focusTile(all[Math.max(0, Math.min(to, all.length - 1))]);
  };
  addEventListener('hashchange', follow);
  addEventListener('click', event => { if (event.target.closest('a')?.hash === location.hash) follow(); }); // A link to the current address causes no hashchange.
  addEventListener('resize', () => trace(...traced));
  show('');
  follow();
}
