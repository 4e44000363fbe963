/** The script of a trace's page. It draws only the visible rows, so scrolling costs the same for a run of any length. */
import type { Arrow, Box, Diagram } from '../checker/diagram/diagram.ts';
import { byId, element } from './dom.ts';

const input = byId<HTMLInputElement>;
const diagram = JSON.parse(byId('data').textContent) as Diagram;
const { title, verdict, notes, lanes, nodes = [], boxes, arrows, focus } = diagram;
const [rowHeight, boxHeight, laneGap, gutter, margin] = [34, 24, 30, 52, 12];
const view = byId('view');
const inMessage = new Set(
  arrows.filter((arrow) => arrow.isMessage).flatMap((arrow) => [arrow.from, arrow.to]),
);
const searchTexts: string[] = [];
let rows: readonly number[] = [];
let rowByBox = new Map<number, number>();
let columnOf = new Map<number, number>();
let shownArrows: readonly Arrow[] = [];
let laneWidth = 0;
let selected = -1;

const laneSwitches = lanes.map((name) => {
  const box = element('input', { type: 'checkbox', checked: true });
  byId('processes').lastElementChild?.append(element('label', {}, box, name));
  return box;
});

const boxAt = (number: number): Box => boxes[number] as Box;
const switchOf = (number: number): HTMLInputElement => laneSwitches[boxAt(number).lane] as HTMLInputElement;
const rowOf = (number: number): number => rowByBox.get(number) ?? -1;
const nameOf = (number: number): string => `${lanes[boxAt(number).lane]} ${boxAt(number).label}`;
const laneOf = (number: number): number =>
  input('grouped').checked ? (nodes[boxAt(number).lane] ?? 0) : boxAt(number).lane;
const xOf = (number: number): number => ((columnOf.get(laneOf(number)) ?? 0) + 0.5) * laneWidth;
const yOf = (number: number): number => margin + rowOf(number) * rowHeight + boxHeight / 2;

function searchTextOf(number: number): string {
  const values = boxAt(number).details.filter(([name]) => name !== 'next label' && name !== 'time');
  return [nameOf(number), ...values.flat()].join(' ').toLowerCase();
}

function filter(): void {
  const query = input('search').value.trim().toLowerCase();
  const [showsAborted, onlyMessages] = [input('aborted').checked, input('messages').checked];
  const showsDependencies = input('dependencies').checked;
  rows = [...boxes.keys()].filter((number) => {
    const box = boxAt(number);
    if (!switchOf(number).checked || (onlyMessages && !inMessage.has(number))) return false;
    if (box.kind === 'aborted' && !showsAborted && !box.problem) return false;
    if (query === '') return true;
    return (searchTexts[number] ??= searchTextOf(number)).includes(query);
  });
  rowByBox = new Map(rows.map((number, row) => [number, row]));
  shownArrows = arrows.filter(
    ({ from, to, isMessage }) => (isMessage || showsDependencies) && rowByBox.has(from) && rowByBox.has(to),
  );
  byId('count').textContent =
    `${rows.length.toLocaleString('en')} of ${boxes.length.toLocaleString('en')} events`;
  layOut();
}

function heading(lane: number): string {
  const others = input('grouped').checked ? nodes.filter((node) => node === lane).length - 1 : 0;
  return `${lanes[lane]}${others > 0 ? ` and ${others} more` : ''}`;
}

function layOut(): void {
  const used = [...new Set(rows.map(laneOf))].sort((a, b) => a - b);
  columnOf = new Map(used.map((lane, column) => [lane, column]));
  laneWidth = Math.max(128, Math.min(210, Math.floor((view.clientWidth - gutter - 20) / used.length)));
  view.style.setProperty('--lane', laneWidth + 'px');
  view.style.setProperty('--gutter', gutter + 'px');
  const names = used.length === 0 ? ['No event matches the filters.'] : used.map(heading);
  byId('lanes').replaceChildren(...names.map((name) => element('div', {}, name)));
  byId('sheet').style.width = used.length * laneWidth + 'px';
  byId('sheet').style.height = 2 * margin + rows.length * rowHeight + 'px';
  if (rowByBox.has(selected)) reveal(selected);
  draw();
}

function draw(): void {
  const first = Math.max(0, Math.floor(view.scrollTop / rowHeight) - 5);
  const end = first + Math.ceil(view.clientHeight / rowHeight) + 10;
  byId('boxes').replaceChildren(...rows.slice(first, end).flatMap(drawBox));
  byId('arrows').replaceChildren(
    ...shownArrows.filter(({ from, to }) => rowOf(from) < end && rowOf(to) >= first).map(drawArrow),
  );
}

function drawBox(number: number): readonly HTMLElement[] {
  const { label, kind, problem } = boxAt(number);
  const button = element(
    'button',
    { className: 'box ' + kind, title: nameOf(number), onclick: () => select(number) },
    label,
  );
  button.classList.toggle('failed', problem !== undefined);
  button.classList.toggle('selected', number === selected);
  const counter = element('span', { className: 'number' }, String(number + 1));
  button.style.top = counter.style.top = yOf(number) - boxHeight / 2 + 'px';
  button.style.left = xOf(number) - (laneWidth - laneGap) / 2 + 'px';
  button.style.width = laneWidth - laneGap + 'px';
  return [counter, button];
}

function drawArrow({ from, to, isMessage }: Arrow): Element {
  const line = document.createElementNS(byId('arrows').namespaceURI, 'line');
  const across = (Math.sign(xOf(to) - xOf(from)) * (laneWidth - laneGap)) / 2;
  const down = across === 0 ? boxHeight / 2 : 0;
  const ends = { x1: xOf(from) + across, y1: yOf(from) + down, x2: xOf(to) - across, y2: yOf(to) - down };
  for (const [name, value] of Object.entries(ends)) line.setAttribute(name, String(value));
  line.classList.add(isMessage ? 'message' : 'dependency');
  line.classList.toggle('selected', from === selected || to === selected);
  return line;
}

function reveal(number: number): void {
  const [x, y] = [xOf(number) + gutter - view.scrollLeft, yOf(number) - view.scrollTop];
  if (x < laneWidth / 2 || x > view.clientWidth - laneWidth / 2) view.scrollLeft += x - view.clientWidth / 2;
  if (y < boxHeight || y > view.clientHeight - 2 * rowHeight) view.scrollTop += y - view.clientHeight / 2;
}

function select(number: number): void {
  selected = number;
  if (!rowByBox.has(number)) {
    input('search').value = '';
    input('messages').checked = false;
    input('aborted').checked ||= boxAt(number).kind === 'aborted';
    switchOf(number).checked = true;
    filter();
  }
  reveal(number);
  draw();
  describe(number);
  view.focus({ preventScroll: true });
}

function describe(number: number): void {
  const { kind, place, problem, details } = boxAt(number);
  const link = (words: string, other: number): HTMLElement =>
    element('button', { onclick: () => select(other) }, `${words}${nameOf(other)} (${other + 1})`);
  byId('details').replaceChildren(
    element('h2', {}, `${number + 1}. ${nameOf(number)}${kind === 'aborted' ? ' (aborted)' : ''}`),
    element('p', { className: 'place' }, place),
    ...(problem === undefined ? [] : [element('pre', {}, problem)]),
    ...arrows
      .filter(({ to }) => to === number)
      .map(({ from, isMessage }) => link(isMessage ? 'Message from ' : 'After ', from)),
    ...arrows
      .filter(({ from, isMessage }) => from === number && isMessage)
      .map(({ to }) => link('Message to ', to)),
    element(
      'dl',
      {},
      ...details.flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, value)]),
    ),
  );
}

function showLanes(isShown: boolean): void {
  for (const box of laneSwitches) box.checked = isShown;
  filter();
}

function offerFilter(id: string, isUseful: boolean): void {
  byId(id).parentElement?.toggleAttribute('hidden', !isUseful);
}

view.addEventListener('keydown', (event) => {
  const row = rowOf(selected);
  const next = rows[{ ArrowDown: row + 1, ArrowUp: row - 1, Home: 0, End: rows.length - 1 }[event.key] ?? -1];
  if (next === undefined) return;
  event.preventDefault();
  select(next);
});
view.addEventListener('scroll', draw);
view.addEventListener('click', () => (byId<HTMLDetailsElement>('processes').open = false));
addEventListener('resize', layOut);
byId('filters').addEventListener('input', filter);
byId('all').onclick = () => showLanes(true);
byId('none').onclick = () => showLanes(false);
byId('failure').onclick = () => select(focus ?? 0);

document.title = byId('title').textContent = title;
byId('verdict').textContent = verdict;
byId('verdict').classList.toggle('failed', focus !== undefined);
byId('failure').hidden = focus === undefined;
byId('notes').hidden = notes.length === 0;
byId('notes').firstElementChild?.append(`Notes (${notes.length})`);
byId('notes').lastElementChild?.append(...notes.map((note) => element('li', {}, note)));
const hasNodes = new Set(nodes).size > 1 && new Set(nodes).size < lanes.length;
offerFilter('grouped', hasNodes);
input('grouped').checked = hasNodes && lanes.length > 12;
const hasAborted = boxes.some(({ kind }) => kind === 'aborted');
offerFilter('aborted', hasAborted);
offerFilter('messages', inMessage.size > 0);
offerFilter('dependencies', !arrows.every(({ isMessage }) => isMessage));
input('dependencies').checked = inMessage.size === 0;
filter();
if (focus === undefined) view.focus();
else select(focus);
