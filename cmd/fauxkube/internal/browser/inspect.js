// Functions that the test calls in a page.
const inspect = {
  name: element => `<${element.localName}${element.getAttribute('class') ? '.' + element.getAttribute('class') : ''}> ${JSON.stringify(element.textContent.trim().slice(0, 50))}`,

  // texts returns a box for each line of each visible text.
  texts() {
    const all = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = document.createRange();
    while (walker.nextNode()) {
      const node = walker.currentNode, element = node.parentElement;
      if (!node.data.trim() || element.closest('option, title') || !element.checkVisibility({ visibilityProperty: true })) continue;
      range.selectNodeContents(node);
      for (const { left, right, top, bottom } of range.getClientRects()) {
        if (right - left > 1) all.push({ node, element, left, right, top, bottom });
      }
    }
    return all;
  },

  // firstScreen returns the text that can be read without scrolling.
  firstScreen() {
    const texts = this.texts(), below = new Set(texts.filter(t => t.bottom > innerHeight).map(t => t.node));
    return [...new Set(texts.map(t => t.node))].filter(node => !below.has(node)).map(node => node.data).join(' ').replace(/\s+/g, ' ');
  },

  // confine reports a text that its surroundings cut off, and reduces its box to what can be seen of it.
  confine(text, report) {
    const slack = (text.bottom - text.top) / 4; // A line's box is higher than its letters.
    for (let e = text.element; e; e = e.parentElement) {
      const style = getComputedStyle(e), root = e === document.documentElement;
      const clips = style.overflowX !== 'visible' && (!(e instanceof SVGElement) || e instanceof SVGSVGElement && !e.ownerSVGElement);
      if (!root && !clips && !e.matches('figure, .panel')) continue;
      const box = e.getBoundingClientRect();
      const scrolls = /auto|scroll/.test(style.overflowX), abridged = style.textOverflow === 'ellipsis' && e.closest('[title], [aria-label]');
      if (!scrolls && !abridged && (text.left < box.left - 1 || text.right > box.right + 1 || text.top < box.top - slack || text.bottom > box.bottom + slack)) {
        report(`${this.name(text.element)} is cut off by <${e.localName}>, or sticks out of it`);
      }
      Object.assign(text, { left: Math.max(text.left, box.left), right: Math.min(text.right, box.right), top: Math.max(text.top, box.top), bottom: Math.min(text.bottom, box.bottom) });
      if (text.left >= text.right || text.top >= text.bottom) return false;
    }
    return true;
  },

  // contrast is WCAG's ratio between the colour of a text and the nearest opaque background.
  contrast(element) {
    const luminance = color => color.match(/[\d.]+/g).slice(0, 3).map(c => c / 255).map(c => c <= .04045 ? c / 12.92 : ((c + .055) / 1.055) ** 2.4)
      .reduce((sum, c, i) => sum + c * [.2126, .7152, .0722][i], .05);
    const style = getComputedStyle(element), ink = element instanceof SVGElement ? style.fill : style.color;
    for (let e = element; e && ink.startsWith('rgb'); e = e.parentElement) {
      const paper = getComputedStyle(e).backgroundColor;
      if (paper.startsWith('rgb(')) return Math.max(luminance(ink) / luminance(paper), luminance(paper) / luminance(ink));
    }
    return Infinity;
  },

  // layout returns what is wrong with the page as it is shown.
  layout() {
    const problems = new Set(), report = text => problems.add(text), root = document.documentElement;
    document.body.querySelectorAll('*').forEach(e => e.scrollTop && e.scrollTo(0, 0)); // Rows pass under a header that sticks.
    if (root.scrollWidth > root.clientWidth) report(`the page scrolls sideways: it is ${root.scrollWidth} pixels wide`);
    const texts = this.texts().filter(text => this.confine(text, report)).sort((a, b) => a.top - b.top);
    for (const element of new Set(texts.map(t => t.element))) {
      const size = parseFloat(getComputedStyle(element).fontSize) * (element instanceof SVGElement ? element.getScreenCTM().a : 1);
      if (size < 9) report(`${this.name(element)} is too small: ${size.toFixed(1)} pixels`);
      if (this.contrast(element) < 3) report(`${this.name(element)} has too little contrast`);
    }
    texts.forEach((a, i) => {
      for (let j = i + 1; j < texts.length && texts[j].top < a.bottom - (a.bottom - a.top) / 2; j++) {
        const b = texts[j];
        if (a.node !== b.node && Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1) report(`${this.name(a.element)} overlaps ${this.name(b.element)}`);
      }
    });
    for (const e of document.body.querySelectorAll('*')) {
      const scrolls = (e.scrollWidth > e.clientWidth + 1 || e.scrollHeight > e.clientHeight + 1) && /auto|scroll/.test(getComputedStyle(e).overflowX);
      if (scrolls && e.tabIndex < 0) report(`${this.name(e)} scrolls, but cannot have the focus`);
    }
    return [...problems];
  },

  // saved presses the button of each figure, and returns the files with what is wrong with them. Nothing is downloaded.
  async saved() {
    const files = [], problems = [], texts = this.texts(), letters = text => text.replace(/\s/g, '');
    let blob, name;
    URL.createObjectURL = content => { blob = content; return ''; };
    HTMLAnchorElement.prototype.click = function () { name = this.download; };
    for (const figure of [...document.querySelectorAll('figure')].filter(e => e.checkVisibility())) {
      blob = name = undefined;
      figure.querySelector('.save')?.click();
      if (!blob || !name?.endsWith('.svg')) {
        problems.push(`${this.name(figure)} cannot be saved`);
        continue;
      }
      const file = await blob.text(), svg = new DOMParser().parseFromString(file, 'image/svg+xml');
      files.push(file);
      if (svg.querySelector('parsererror, foreignObject, script') || /var\(--|="(NaN|undefined|currentcolor)/i.test(file)) problems.push(`${name} is not plain SVG`);
      const written = letters([...svg.querySelectorAll('text')].map(e => e.textContent).join(''));
      for (const { node, element } of texts.filter(t => figure.contains(t.node) && !t.element.matches('.save'))) {
        if (!written.includes(letters(node.data))) problems.push(`${name} lacks the text ${this.name(element)}`);
      }
      for (const e of [...figure.querySelectorAll(':not(select, option, .save)')].filter(e => e.checkVisibility({ visibilityProperty: true }))) {
        const style = getComputedStyle(e);
        const colors = e instanceof SVGGeometryElement ? [style.fill, style.stroke] : [style.backgroundColor, parseFloat(style.borderTopWidth) ? style.borderTopColor : ''];
        if (colors.some(c => c.startsWith('rgb(') && !file.includes(c))) problems.push(`${name} lacks the colour of ${this.name(e)}`);
        const outline = e.getAttribute('d') ?? e.getAttribute('points');
        if (outline && !file.includes(outline)) problems.push(`${name} lacks the shape ${this.name(e)}`);
      }
    }
    return { files, problems };
  },

  unfold() { document.querySelectorAll('details').forEach(d => d.open = true); },

  // controls are the elements that Tab has to reach. Of a group whose members the arrow keys reach, one is enough.
  controls: () => [...document.querySelectorAll('a[href], button, input, select, summary, [tabindex], [onclick]')]
    .filter(e => e.checkVisibility() && !e.disabled && !(e.tabIndex < 0 && e.closest('[role=group]')?.querySelector('[tabindex="0"]'))),

  // watchFocus notes from now on which elements get the focus, and whether that can be seen. It returns the number of controls.
  watchFocus() {
    this.focused = new Map();
    addEventListener('focusin', ({ target }) => this.focused.set(target, getComputedStyle(target).outlineStyle !== 'none'));
    return this.controls().length;
  },

  unreached() {
    return this.controls().filter(e => !this.focused.get(e)).map(e => this.name(e) + (this.focused.has(e) ? ' does not show the focus' : ' cannot be reached with Tab'));
  },

  // focus gives the focus to the first visible element that matches, and reports whether there is one.
  focus(selector) {
    const element = [...document.querySelectorAll(selector)].find(e => e.checkVisibility());
    element?.focus();
    return Boolean(element);
  },

  // state changes when a key has a visible effect.
  state() { return this.controls().indexOf(document.activeElement) + this.name(document.activeElement) + document.body.innerText; },
};
