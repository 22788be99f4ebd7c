// Each figure gets a button that saves it as SVG. Figures are partly HTML, which only browsers can show inside an SVG file. So the file is
// traced from the figure as it is laid out: backgrounds become rectangles, borders become lines, and each line of text becomes a text element.
(() => {
  const add = (parent, name, attributes) => set(parent.appendChild(document.createElementNS('http://www.w3.org/2000/svg', name)), attributes);
  const set = (element, attributes) => {
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, typeof value === 'number' ? +value.toFixed(2) : value);
    return element;
  };
  const pick = (style, names) => Object.fromEntries(names.map(name => [name, style.getPropertyValue(name)]));
  const font = ['font-family', 'font-size', 'font-weight', 'font-style'];
  const paint = ['fill', 'fill-opacity', 'stroke', 'stroke-opacity', 'stroke-width', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin',
    'vector-effect', 'opacity', 'display', 'visibility', 'overflow'];

  function svgOf(figure) {
    const frame = figure.getBoundingClientRect(), svg = add(document.createDocumentFragment(), 'svg', {});
    const size = { width: frame.width, height: frame.height }; // It grows with content that has to be scrolled to.
    const place = ({ left, top, width, height }) => {
      const x = left - frame.left, y = top - frame.top;
      Object.assign(size, { width: Math.max(size.width, x + width), height: Math.max(size.height, y + height) });
      return { x, y, width, height };
    };
    add(svg, 'title', {}).textContent = captionOf(figure);
    add(svg, 'rect', { width: '100%', height: '100%', fill: getComputedStyle(document.body).backgroundColor });
    const hatch = add(add(svg, 'defs', {}), 'pattern', { id: 'hatch', width: 6, height: 6, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(30)' });
    add(hatch, 'rect', { width: 1, height: 6, fill: getComputedStyle(figure).color });

    (function trace(element, parent) {
      const style = getComputedStyle(element);
      if (element.matches('.save') || style.display !== 'contents' && !element.checkVisibility({ visibilityProperty: true })) return;
      const box = place(element.getBoundingClientRect());
      if (element instanceof SVGElement) return set(parent.appendChild(styledCopy(element)), box);
      if (element.matches('select')) return write(parent, element.selectedOptions[0]?.text ?? '', box, style);
      if (style.opacity < 1) parent = add(parent, 'g', { opacity: style.opacity });
      for (const part of element.getClientRects()) drawBox(parent, place(part), style);
      for (const child of element.childNodes) {
        if (child instanceof Element) trace(child, parent);
        if (!(child instanceof Text)) continue;
        for (const line of linesOf(child)) { // The length is fixed, because a viewer may have other fonts.
          set(write(parent, line.text, place(line), style), { textLength: line.width, lengthAdjust: 'spacingAndGlyphs' });
        }
      }
    })(figure, svg);
    const width = Math.ceil(size.width), height = Math.ceil(size.height);
    return new XMLSerializer().serializeToString(set(svg, { width, height, viewBox: `0 0 ${width} ${height}` }));
  }

  // styledCopy copies a drawing, with attributes in place of the page's style sheet.
  function styledCopy(node) {
    const copy = node.cloneNode();
    if (node instanceof SVGGraphicsElement) {
      copy.removeAttribute('style');
      set(copy, pick(getComputedStyle(node), node instanceof SVGTextContentElement ? [...paint, ...font, 'text-anchor', 'dominant-baseline'] : paint));
    }
    node.childNodes.forEach(child => copy.append(styledCopy(child)));
    return copy;
  }

  function drawBox(parent, box, style) {
    const { x, y, width, height } = box, radius = style.borderTopLeftRadius;
    const rx = Math.min(parseFloat(radius) * (radius.endsWith('%') ? width / 100 : 1), height / 2);
    if (style.backgroundColor !== 'rgba(0, 0, 0, 0)') add(parent, 'rect', { ...box, rx, fill: style.backgroundColor });
    if (style.backgroundImage.startsWith('repeating-')) add(parent, 'rect', { ...box, rx, fill: 'url(#hatch)' });
    for (const side of ['Top', 'Right', 'Bottom', 'Left']) {
      const w = parseFloat(style[`border${side}Width`]);
      if (!w) continue;
      const pen = { fill: 'none', stroke: style[`border${side}Color`], 'stroke-width': w, 'stroke-dasharray': { dashed: 3 * w, dotted: w }[style[`border${side}Style`]] ?? 'none' };
      const left = x + w / 2, top = y + w / 2, right = x + width - w / 2, bottom = y + height - w / 2;
      if (style.border) return add(parent, 'rect', { x: left, y: top, width: width - w, height: height - w, rx, ...pen }); // All sides are alike.
      const [x1, y1, x2, y2] = { Top: [x, top, x + width, top], Right: [right, y, right, y + height], Bottom: [x, bottom, x + width, bottom], Left: [left, y, left, y + height] }[side];
      add(parent, 'line', { x1, y1, x2, y2, ...pen });
    }
  }

  // linesOf divides a text where the browser has wrapped it.
  function linesOf(node) {
    const lines = [], range = document.createRange();
    for (const { 0: letter, index } of node.data.matchAll(/\S/gu)) {
      range.setStart(node, index);
      range.setEnd(node, index + letter.length);
      const { left, right, top, height } = range.getBoundingClientRect();
      if (!height) continue;
      if (!lines.length || top > lines.at(-1).top + height / 2) lines.push({ index, left, top, height, width: 0 });
      const line = lines.at(-1);
      Object.assign(line, { text: node.data.slice(line.index, range.endOffset), width: Math.max(line.width, right - line.left) });
    }
    return lines;
  }

  function write(parent, textContent, { x, y, height }, style) {
    const baseline = y + height / 2 + .35 * parseFloat(style.fontSize);
    return Object.assign(add(parent, 'text', { x, y: baseline, fill: style.color, ...pick(style, font) }), { textContent });
  }

  const captionOf = figure => (figure.ariaLabel ?? figure.querySelector('figcaption')?.textContent ?? 'chart').trim();

  for (const figure of document.querySelectorAll('figure')) {
    const button = Object.assign(document.createElement('button'), { className: 'save', textContent: 'Save as SVG', ariaLabel: 'Save as SVG: ' + captionOf(figure) });
    figure.appendChild(button).addEventListener('click', () => {
      figure.querySelectorAll('*').forEach(e => (e.scrollLeft || e.scrollTop) && e.scrollTo(0, 0));
      const name = captionOf(figure).toLowerCase().match(/[\p{L}\d]+/gu)?.join('-').slice(0, 60) ?? 'chart';
      const href = URL.createObjectURL(new Blob([svgOf(figure)], { type: 'image/svg+xml' }));
      Object.assign(document.createElement('a'), { href, download: name + '.svg' }).click();
    });
  }
})();
