/** The script of the page. It draws only the visible rows, so scrolling costs the same for a run of any length. */
export const pageScript = `
const byId = (id) => document.getElementById(id);
const { title, verdict, notes, lanes, nodes = [], boxes, arrows, focus } = JSON.parse(byId('data').textContent);
const [rowHeight, boxHeight, laneGap, gutter, margin] = [34, 24, 30, 52, 12];
const view = byId('view');
const inMessage = new Set(arrows.filter((arrow) => arrow.isMessage).flatMap((arrow) => [arrow.from, arrow.to]));
const searchTexts = [];
let rows = [];
let rowOf = new Map();
let columnOf = new Map();
let shownArrows = [];
let laneWidth = 0;
let selected;

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

const laneSwitches = lanes.map((name) => {
  const input = element('input', { type: 'checkbox', checked: true });
  byId('processes').lastElementChild.append(element('label', {}, input, name));
  return input;
});

const nameOf = (number) => lanes[boxes[number].lane] + ' ' + boxes[number].label;
const laneOf = (number) => (byId('grouped').checked ? nodes[boxes[number].lane] : boxes[number].lane);
const xOf = (number) => (columnOf.get(laneOf(number)) + 0.5) * laneWidth;
const yOf = (number) => margin + rowOf.get(number) * rowHeight + boxHeight / 2;

function filter() {
  const query = byId('search').value.trim().toLowerCase();
  const [showsAborted, onlyMessages, showsDependencies] = ['aborted', 'messages', 'dependencies'].map((id) => byId(id).checked);
  rows = [...boxes.keys()].filter((number) => {
    const box = boxes[number];
    if (!laneSwitches[box.lane].checked || (onlyMessages && !inMessage.has(number))) return false;
    if (box.kind === 'aborted' && !showsAborted && !box.problem) return false;
    if (query === '') return true;
    const values = () => box.details.filter(([name]) => name !== 'next label' && name !== 'time').flat();
    searchTexts[number] ??= [nameOf(number), ...values()].join(' ').toLowerCase();
    return searchTexts[number].includes(query);
  });
  rowOf = new Map(rows.map((number, row) => [number, row]));
  shownArrows = arrows.filter(({ from, to, isMessage }) => (isMessage || showsDependencies) && rowOf.has(from) && rowOf.has(to));
  byId('count').textContent = rows.length.toLocaleString('en') + ' of ' + boxes.length.toLocaleString('en') + ' events';
  layOut();
}

function heading(lane) {
  const others = byId('grouped').checked ? nodes.filter((node) => node === lane).length - 1 : 0;
  return lanes[lane] + (others > 0 ? ' and ' + others + ' more' : '');
}

function layOut() {
  const used = [...new Set(rows.map(laneOf))].sort((a, b) => a - b);
  columnOf = new Map(used.map((lane, column) => [lane, column]));
  laneWidth = Math.max(128, Math.min(210, Math.floor((view.clientWidth - gutter - 20) / used.length)));
  view.style.setProperty('--lane', laneWidth + 'px');
  view.style.setProperty('--gutter', gutter + 'px');
  const names = used.length === 0 ? ['No event matches the filters.'] : used.map(heading);
  byId('lanes').replaceChildren(...names.map((name) => element('div', {}, name)));
  byId('sheet').style.width = used.length * laneWidth + 'px';
  byId('sheet').style.height = 2 * margin + rows.length * rowHeight + 'px';
  if (rowOf.has(selected)) reveal(selected);
  draw();
}

function draw() {
  const first = Math.max(0, Math.floor(view.scrollTop / rowHeight) - 5);
  const end = first + Math.ceil(view.clientHeight / rowHeight) + 10;
  byId('boxes').replaceChildren(...rows.slice(first, end).flatMap(drawBox));
  byId('arrows').replaceChildren(...shownArrows.filter(({ from, to }) => rowOf.get(from) < end && rowOf.get(to) >= first).map(drawArrow));
}

function drawBox(number) {
  const { label, kind, problem } = boxes[number];
  const button = element('button', { className: 'box ' + kind, title: nameOf(number), onclick: () => select(number) }, label);
  button.classList.toggle('failed', problem !== undefined);
  button.classList.toggle('selected', number === selected);
  const counter = element('span', { className: 'number' }, number + 1);
  button.style.top = counter.style.top = yOf(number) - boxHeight / 2 + 'px';
  button.style.left = xOf(number) - (laneWidth - laneGap) / 2 + 'px';
  button.style.width = laneWidth - laneGap + 'px';
  return [counter, button];
}

function drawArrow({ from, to, isMessage }) {
  const line = document.createElementNS(byId('arrows').namespaceURI, 'line');
  const across = (Math.sign(xOf(to) - xOf(from)) * (laneWidth - laneGap)) / 2;
  const down = across === 0 ? boxHeight / 2 : 0;
  const ends = { x1: xOf(from) + across, y1: yOf(from) + down, x2: xOf(to) - across, y2: yOf(to) - down };
  for (const [name, value] of Object.entries(ends)) line.setAttribute(name, value);
  line.classList.add(isMessage ? 'message' : 'dependency');
  line.classList.toggle('selected', from === selected || to === selected);
  return line;
}

function reveal(number) {
  const [x, y] = [xOf(number) + gutter - view.scrollLeft, yOf(number) - view.scrollTop];
  if (x < laneWidth / 2 || x > view.clientWidth - laneWidth / 2) view.scrollLeft += x - view.clientWidth / 2;
  if (y < boxHeight || y > view.clientHeight - 2 * rowHeight) view.scrollTop += y - view.clientHeight / 2;
}

function select(number) {
  selected = number;
  if (!rowOf.has(number)) {
    byId('search').value = '';
    byId('messages').checked = false;
    byId('aborted').checked ||= boxes[number].kind === 'aborted';
    laneSwitches[boxes[number].lane].checked = true;
    filter();
  }
  reveal(number);
  draw();
  describe(number);
  view.focus({ preventScroll: true });
}

function describe(number) {
  const { kind, place, problem, details } = boxes[number];
  const link = (words, other) => element('button', { onclick: () => select(other) }, words + nameOf(other) + ' (' + (other + 1) + ')');
  byId('details').replaceChildren(
    element('h2', {}, number + 1 + '. ' + nameOf(number) + (kind === 'aborted' ? ' (aborted)' : '')),
    element('p', { className: 'place' }, place),
    ...(problem === undefined ? [] : [element('pre', {}, problem)]),
    ...arrows.filter(({ to }) => to === number).map(({ from, isMessage }) => link(isMessage ? 'Message from ' : 'After ', from)),
    ...arrows.filter(({ from, isMessage }) => from === number && isMessage).map(({ to }) => link('Message to ', to)),
    element('dl', {}, ...details.flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, value)])),
  );
}

function showLanes(isShown) {
  for (const input of laneSwitches) input.checked = isShown;
  filter();
}

view.addEventListener('keydown', (event) => {
  const row = rowOf.get(selected) ?? -1;
  const next = rows[{ ArrowDown: row + 1, ArrowUp: row - 1, Home: 0, End: rows.length - 1 }[event.key]];
  if (next === undefined) return;
  event.preventDefault();
  select(next);
});
view.addEventListener('scroll', draw);
view.addEventListener('click', () => (byId('processes').open = false));
addEventListener('resize', layOut);
byId('filters').addEventListener('input', filter);
byId('all').onclick = () => showLanes(true);
byId('none').onclick = () => showLanes(false);
byId('failure').onclick = () => select(focus);

document.title = byId('title').textContent = title;
byId('verdict').textContent = verdict;
byId('verdict').classList.toggle('failed', focus !== undefined);
byId('failure').hidden = focus === undefined;
byId('notes').hidden = notes.length === 0;
byId('notes').firstElementChild.textContent = 'Notes (' + notes.length + ')';
byId('notes').lastElementChild.append(...notes.map((note) => element('li', {}, note)));
const hasNodes = new Set(nodes).size > 1 && new Set(nodes).size < lanes.length;
byId('grouped').parentElement.hidden = !hasNodes;
byId('grouped').checked = hasNodes && lanes.length > 12;
byId('aborted').parentElement.hidden = boxes.every(({ kind }) => kind !== 'aborted');
byId('messages').parentElement.hidden = inMessage.size === 0;
byId('dependencies').parentElement.hidden = arrows.every(({ isMessage }) => isMessage);
byId('dependencies').checked = inMessage.size === 0;
filter();
if (focus === undefined) view.focus();
else select(focus);
`;
