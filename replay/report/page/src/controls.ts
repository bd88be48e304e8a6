// The page's controls: tabs, checkbox menus and the theme button.

import {h} from './dom';

let made = 0;

export class Tabs {
  readonly bar: HTMLElement;
  readonly body: HTMLElement;
  private readonly buttons = new Map<string, HTMLButtonElement>();
  private readonly panels = new Map<string, HTMLElement>();
  private chosen = '';

  constructor(label: string, items: {name: string; title: string; panel: HTMLElement}[]) {
    const id = `tabs${++made}`;
    this.bar = h('div', {class: 'tabs', role: 'tablist', 'aria-label': label});
    this.body = h('div', {class: 'tab-body'});
    for (const {name, title, panel} of items) {
      const button = h('button', {role: 'tab', id: `${id}-${name}`, 'aria-controls': `${id}-${name}-panel`, click: () => this.show(name)}, title);
      const holder = h('div', {class: `tab-panel tab-${name}`, role: 'tabpanel', id: `${id}-${name}-panel`, 'aria-labelledby': `${id}-${name}`, tabindex: 0}, panel);
      this.buttons.set(name, button);
      this.panels.set(name, holder);
      this.bar.append(button);
      this.body.append(holder);
    }
    this.bar.addEventListener('keydown', (event) => this.key(event));
    this.show(items[0].name);
  }

  show(name: string): void {
    if (!this.panels.has(name)) return;
    this.chosen = name;
    for (const [own, panel] of this.panels) panel.hidden = own !== name;
    for (const [own, button] of this.buttons) {
      button.setAttribute('aria-selected', String(own === name));
      button.tabIndex = own === name ? 0 : -1;
    }
  }

  private key(event: KeyboardEvent): void {
    const way = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
    if (way === 0) return;
    event.preventDefault();
    event.stopPropagation();
    const names = [...this.panels.keys()];
    const next = names[(names.indexOf(this.chosen) + way + names.length) % names.length];
    this.show(next);
    this.buttons.get(next)?.focus();
  }
}

// --- A drop-down menu of checkboxes.

export interface Menu {
  element: HTMLElement;
  update: () => void;  // call it after changing `hidden`
}

export function menu(title: string, items: {name: string; value: number}[], hidden: Set<number>, changed: () => void): Menu {
  const summary = h('summary', {}, title);
  const boxes: HTMLInputElement[] = [];
  const update = (): void => {
    summary.textContent = hidden.size > 0 ? `${title}: ${items.length - hidden.size} of ${items.length}` : title;
    for (const box of boxes) box.checked = !hidden.has(Number(box.value));
  };
  const set = (all: boolean): void => {
    hidden.clear();
    if (!all) for (const item of items) hidden.add(item.value);
    update();
    changed();
  };
  const list = items.map((item) => {
    const box = h('input', {type: 'checkbox', value: item.value});
    boxes.push(box);
    box.addEventListener('change', () => {
      if (box.checked) hidden.delete(item.value);
      else hidden.add(item.value);
      update();
      changed();
    });
    return h('label', {}, box, item.name);
  });
  update();
  const all = h('button', {class: 'small', click: () => set(true)}, 'All');
  const none = h('button', {class: 'small', click: () => set(false)}, 'None');
  return {element: dropDown('menu', summary, h('div', {class: 'menu-items'}, h('p', {}, all, none), ...list)), update};
}

// Opens `items` below `summary`, and within the window wherever the toolbar has wrapped.
export function dropDown(classes: string, summary: HTMLElement, items: HTMLElement): HTMLElement {
  const fold = h('details', {class: classes}, summary, items);
  const place = (): void => {
    if (!fold.open) return;
    const {left, bottom} = fold.getBoundingClientRect();
    const {clientWidth, clientHeight} = document.documentElement;
    items.style.maxHeight = `${Math.max(clientHeight - bottom - 16, 160)}px`;
    items.style.left = `${Math.min(clientWidth - 8 - items.offsetWidth - left, 0)}px`;
  };
  fold.addEventListener('toggle', place);
  addEventListener('resize', place);
  document.addEventListener('click', (event) => {
    if (!fold.contains(event.target as Node)) fold.open = false;
  });
  fold.addEventListener('keydown', (event) => {
    if (event.key !== 'Escape') return;
    fold.open = false;
    summary.focus();
  });
  return fold;
}

// --- The light or dark theme. The reader's choice overrides the system's preference.

const KEY = 'stampede-report-theme';

function kept(): string | null {
  try {
    return localStorage.getItem(KEY);
  } catch {
    return null; // a page from disk may have no storage
  }
}

function keep(theme: string): void {
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // Without storage, the theme lasts only until the page is closed.
  }
}

export function themeButton(): HTMLElement {
  const root = document.documentElement;
  const before = kept();
  if (before === 'dark' || before === 'light') root.dataset.theme = before;
  const isDark = (): boolean => (root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches);
  const button = h('button', {class: 'small theme'});
  const label = (): void => {
    button.textContent = isDark() ? 'Light' : 'Dark';
    button.setAttribute('aria-label', isDark() ? 'Light colours' : 'Dark colours');
  };
  button.addEventListener('click', () => {
    root.dataset.theme = isDark() ? 'light' : 'dark';
    keep(root.dataset.theme);
    label();
  });
  label();
  return button;
}
