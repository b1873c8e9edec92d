// What the sections share: state labels, panels that open, bounded lists and graphs.

/** What the reader has chosen. It outlives every update. */
const choices = { filter: '', problemsOnly: false, panels: new Map(), limits: new Map() };

const CIRCLE = 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1z';
/** Each level has a symbol of its own, so that no state is shown by colour alone. */
const ICONS = {
  ok: { shape: CIRCLE, mark: 'M5 8.2l2.1 2.1L11 6' },
  warning: { shape: 'M8 1.4L15.2 14.2H.8z', mark: 'M8 6v3.3M8 11.9v.1' },
  critical: { shape: 'M5.2 1h5.6L15 5.2v5.6L10.8 15H5.2L1 10.8V5.2z', mark: 'M5.7 5.7l4.6 4.6M10.3 5.7l-4.6 4.6' },
  busy: { shape: 'M8 .8L15.2 8 8 15.2.8 8z', mark: 'M7 5.8L9.3 8 7 10.2' },
  idle: { shape: 'M2 2h12v12H2z', mark: 'M5.5 8h5' },
  unknown: { shape: CIRCLE, mark: 'M6.1 6.2C6.2 3.9 10 4 10 6.2 10 7.6 8 7.5 8 9M8 11.7v.1' },
  info: { shape: 'M8 6a2 2 0 1 0 0 4 2 2 0 0 0 0-4z', mark: '' },
};

const knownLevel = (level) => (Object.hasOwn(ICONS, level) ? level : 'unknown');
const isProblem = (level) => level === 'critical' || level === 'warning';
const urgency = (level) => ['warning', 'critical'].indexOf(level);
const worstLevel = (levels) =>
  ['critical', 'warning', 'unknown', 'busy', 'ok'].find((level) => levels.includes(level)) ?? 'idle';

/** The problems by subject and node, without joining those that share a cause. */
const findingsOf = (cluster) => cluster?.health.problems.filter((problem) => !problem.isPart)
  .flatMap((problem) => problem.parts ?? problem) ?? [];

/** The worst level that the health check reports for each subject of a kind, so that no row looks better than that. */
function reportedLevels(cluster, kind) {
  const problems = findingsOf(cluster).filter((problem) => problem.kind === kind);
  return new Map(problems.reverse().map((problem) => [problem.subject, problem.level]));
}

function icon(level, label) {
  const { shape, mark } = ICONS[knownLevel(level)];
  const meaning = label ? { role: 'img', 'aria-label': label } : { 'aria-hidden': 'true' };
  return h('svg.icon', { class: knownLevel(level), viewBox: '0 0 16 16', ...meaning },
    h('path.shape', { d: shape }), h('path.mark', { d: mark }));
}

function stateLabel({ level, text }) {
  return h('span.state', { class: knownLevel(level) }, icon(level), h('span', null, text));
}

/** Lets a long name wrap after `_` or at a domain's dots, instead of mid-word. Copying it yields the plain name. */
const breakable = (name) => name.split(/(?<=_|[a-z]\.)/i).map((part, index) => [index > 0 && h('wbr'), part]);

/** A message in which a name wraps only if it is longer than a line. */
const prose = (text) => text.split(/(\S{16,})/).map((part, index) =>
  (index % 2 === 1 ? h('span.word', null, breakable(part)) : part));

const tag = (text) => h('span.tag', { key: text }, text);
const note = (text) => h('p.note', { key: 'note' }, text);

function heading(title, ...summary) {
  return h('div.heading', { key: 'heading' }, h('h2', null, title), h('span.summary', null, summary));
}

function matchesFilter(...texts) {
  return !choices.filter || texts.flat().some((text) => text?.toLowerCase().includes(choices.filter));
}

/** The items that the reader asked for, problems first. Each has a `level`, and `terms` for the filter to search. */
function selected(items) {
  return items
    .filter((item) => (!choices.problemsOnly || isProblem(item.level)) && matchesFilter(item.terms))
    .sort((a, b) => urgency(b.level) - urgency(a.level));
}

function emptyNote(total, noun) {
  if (total === 0) return note(`No ${noun}.`);
  return note(choices.filter ? `No ${noun} match the filter.` : `No ${noun} with problems.`);
}

const MORE_ROWS = 100;

/** Draws the first `limit` items, and a button for more. The page stays small however large the cluster is. */
function bounded(key, items, limit, draw) {
  const shown = choices.limits.get(key) ?? limit;
  const hidden = items.length - shown;
  const onclick = () => {
    if (hidden > 0) choices.limits.set(key, shown + MORE_ROWS);
    else choices.limits.delete(key);
    render();
  };
  const label = hidden > MORE_ROWS ? `Show ${MORE_ROWS} of ${hidden} more` : `Show ${hidden} more`;
  return [
    items.slice(0, shown).map(draw),
    items.length > limit &&
      h('button.more', { key: 'more', type: 'button', onclick }, hidden > 0 ? label : 'Show fewer'),
  ];
}

/** A row that opens a panel. A panel that has opened by default stays open until the reader closes it. */
function disclosure(key, { className, row, panel, opensByDefault = false, isForcedOpen = false }) {
  if (opensByDefault && !choices.panels.has(key)) choices.panels.set(key, true);
  const isOpen = choices.panels.get(key) ?? isForcedOpen;
  const onclick = (event) => {
    // Dragging over a name to copy it also ends in a click.
    const { isCollapsed, anchorNode } = getSelection();
    if (event.detail > 0 && !isCollapsed && event.currentTarget.contains(anchorNode)) return;
    choices.panels.set(key, !isOpen);
    render();
  };
  const chevron = h('svg.chevron', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, h('path', { d: 'M6 4l4 4-4 4' }));
  return h('div.item', { key },
    h('button.row', { class: className, type: 'button', 'aria-expanded': String(isOpen), onclick }, chevron, row),
    isOpen && h('div.panel', null, panel()));
}

const GRAPH = { width: 120, height: 24 };
const MEASURES = [
  { key: 'requests', title: 'Requests/s', format: formatNumber },
  { key: 'errors', title: 'Errors/s', format: formatNumber },
  { key: 'latency', title: 'Latency', format: formatMilliseconds },
];

/** One measure: its latest value beside its graph, which is scaled from zero to its own peak. */
function graph(rates, samples, { key, title, format }) {
  const x = (time) => (GRAPH.width * (1 - (rates.lastTime - time) / rates.span)).toFixed(1);
  const peak = Math.max(0, ...samples.map((sample) => sample[key] ?? 0));
  const y = (value) => (GRAPH.height - 1 - ((GRAPH.height - 4) * value) / Math.max(peak, 1)).toFixed(1);
  const runs = [[]];
  for (const sample of samples) {
    if (sample[key] === undefined) runs.push([]);
    else runs.at(-1).push(sample);
  }
  let line = '';
  let area = '';
  for (const run of runs.filter((each) => each.length > 0)) {
    const points = run.map((sample) => `${x(sample.time)} ${y(sample[key])}`).join('L');
    line += `M${points}h0`;
    area += `M${points}V${GRAPH.height}H${x(run[0].time)}z`;
  }
  const viewBox = `0 0 ${GRAPH.width} ${GRAPH.height}`;
  const value = samples.at(-1)?.[key];
  const restarts = rates.restarts.map((time) => `M${x(time)} 0V${GRAPH.height}`).join('');
  return h('span.measure', { class: `${key}${peak > 0 ? '' : ' flat'}`, title: `${title}: peak ${format(peak)}` },
    h('span.measure-title', null, title),
    h('span.value', { class: value > 0 ? null : 'zero' }, format(value)),
    h('svg.graph', { viewBox, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      h('path.area', { d: area }), h('path.line', { d: line }), h('path.restart', { d: restarts })));
}
