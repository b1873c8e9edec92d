// The top of the page: whether the data is live, the cluster's health, and its key figures.

function connectionView({ source, staleness }) {
  if (staleness) return stateLabel({ level: 'warning', text: source ? 'Stale' : 'No data' });
  if (!source) return stateLabel({ level: 'busy', text: 'Connecting' });
  return [stateLabel({ level: 'ok', text: 'Live' }), h('span.source', null, `from ${source}`)];
}

function staleView({ source, staleness }) {
  if (!staleness) return null;
  const age = formatAge(Date.now() - staleness.since);
  return h('p', null, icon('warning'), h('span', null,
    h('strong', null, source ? `Stale for ${age}.` : `No data for ${age}.`),
    ` ${staleness.reason}. `,
    source && `This is what ${source} reported at ${formatClock(staleness.since)}. `,
    'Retrying.'));
}

/** The line of `haven status --check`, with each of its clauses on a line of its own. */
function healthView({ cluster, timeline, statistics, rates, staleness, now }) {
  if (!cluster) return !statistics && note('Waiting for the cluster’s status.');
  const { level, summary, problems, notes = [] } = cluster.health;
  const [worst, ...others] = problems.filter((problem) => !problem.isPart);
  const further = worst ? [...others, ...notes.map((message) => ({ level: 'idle', message }))] : [];
  return [
    h('div.verdict', { class: knownLevel(level) },
      h('div.level', null, icon(level), h('strong', null, level.toUpperCase()), staleness && tag('last known')),
      h('div.findings', null,
        h('p.summary', null, prose(worst?.message ?? summary.replace(/^[A-Z]+: /, ''))),
        worst && explanation(worst),
        further.length > 0 && h('div.problems', null, bounded('problems', further, 4, problemRow)))),
    h('div.figures', null,
      quorumFigure(cluster.quorum),
      resourceFigure(cluster),
      serverFigure(statistics),
      trafficFigure(statistics, rates),
      failoverFigure(timeline, now)),
  ];
}

function problemRow(problem) {
  return h('div.problem', { key: `problem ${problem.message}` },
    icon(problem.level, problem.level), h('div', null, h('p', null, prose(problem.message)), explanation(problem)));
}

/** A problem's cause, unless its message has it already, and its remedy. */
function explanation({ message, cause, remedy }) {
  const facts = [cause && !message.includes(cause) && ['Cause', cause], remedy && ['Remedy', remedy]].filter(Boolean);
  return facts.length > 0 && h('dl.explanation', null, facts.map(([title, text]) =>
    h('div.fact', { key: title }, h('dt', null, title), h('dd', null, prose(text)))));
}

function figure(section, title, value, detail, level) {
  return h('a.figure', { href: `#${section}` },
    h('span.figure-title', null, title),
    h('span.figure-value', null, isProblem(level) && icon(level, level), value),
    h('span.figure-detail', null, detail));
}

function quorumFigure({ isQuorate, votes, total, needed, leader }) {
  const value = `${votes} of ${plural(total, 'vote')}`;
  if (!isQuorate) return figure('nodes', 'Quorum', 'No quorum', `${value}, ${needed} needed`, 'critical');
  return figure('nodes', 'Quorum', value, leader ? `leader ${leader}` : 'no leader', votes < total ? 'warning' : 'ok');
}

function resourceFigure(cluster) {
  const { resources } = cluster;
  const rows = resourceRows(cluster);
  const started = resources.filter((each) => each.state === 'started').length;
  const troubled = rows.filter((row) => isProblem(row.level)).length;
  return figure('resources', 'Resources', `${started} of ${resources.length} started`,
    troubled > 0 ? `${troubled} with problems` : 'no problems', worstLevel(rows.map((row) => row.level)));
}

function serverFigure(statistics) {
  if (!statistics) return figure('listeners', 'Servers', NO_VALUE, 'no data');
  const servers = statistics.listeners.flatMap((listener) => listener.servers);
  const down = servers.filter((server) => isProblem(serverState(server).level)).length;
  return figure('listeners', 'Servers', `${servers.filter(isServing).length} of ${servers.length} up`,
    down > 0 ? `${down} down` : 'none down', down > 0 ? 'warning' : 'ok');
}

function trafficFigure(statistics, rates) {
  // A pool's requests are counted by its listener too, and the page's own requests are not traffic.
  const latest = (statistics?.listeners ?? [])
    .filter((listener) => !listener.isPool && !isServiceOnly(listener))
    .map((listener) => rates.samples(listener).at(-1))
    .filter((sample) => sample?.requests !== undefined);
  const sum = (key) => (latest.length > 0 ? latest.reduce((total, sample) => total + sample[key], 0) : null);
  return figure('listeners', 'Requests/s', formatNumber(sum('requests')), `${formatNumber(sum('errors'))} errors/s`);
}

function failoverFigure(timeline, now) {
  const last = timeline?.failovers.at(-1);
  if (!last) return figure('failovers', 'Last failover', timeline ? 'None' : NO_VALUE, 'in the timeline');
  return figure('failovers', 'Last failover', `${formatAge(now - last.detectedAt)} ago`, last.cause);
}

/** The table of `haven failover check`. Only the loss of a single node can be a problem. */
function survivalView({ cluster }) {
  if (!cluster?.survival) return null;
  const reported = findingsOf(cluster).filter(({ code }) => code === 'no-failover').map(({ subject }) => subject);
  const rows = joinedScenarios(selected(cluster.survival.map((scenario) => ({
    scenario,
    level: scenario.continues ? 'ok' : reported.includes(scenario.title) ? 'warning' : 'idle',
    terms: [scenario.title, ...scenario.gaps.map((gap) => gap.services)],
  })))).sort((a, b) => (b.level === 'warning') - (a.level === 'warning'));
  const single = rows.filter(({ scenario }) => scenario.kind !== 'all-but-one');
  const multiple = rows.filter(({ scenario }) => scenario.kind === 'all-but-one');
  const survived = cluster.survival.filter((scenario) => scenario.continues).length;
  return [
    heading('Failover check', `service continues in ${survived} of ${plural(cluster.survival.length, 'scenario')}`),
    h('div.list', { key: 'list' },
      rows.length === 0 && emptyNote(cluster.survival.length, 'scenarios'),
      bounded('survival', single, 6, scenarioRow),
      multiple.length > 0 && disclosure('multiple failures', {
        className: 'consequences',
        isForcedOpen: single.length === 0,
        row: h('span', null, 'Loss of several nodes at once'),
        panel: () => multiple.map(scenarioRow),
      })),
  ];
}

/** Joins the rows that differ only in their node; the texts of a joined row say NODE in its place. */
function joinedScenarios(rows) {
  const groups = new Map();
  for (const row of rows) {
    const { kind, subject, note: condition, gaps } = row.scenario;
    const general = (text) => text?.split(/([\w-]+(?:\.[\w-]+)*)/).map((word) => word === subject ? 'NODE' : word).join('');
    const common = {
      note: general(condition),
      gaps: gaps.map((gap) => ({ ...gap, reason: general(gap.reason), remedy: general(gap.remedy) })),
    };
    const key = JSON.stringify([kind, row.level, common]);
    if (!groups.has(key)) groups.set(key, { row, common, subjects: [] });
    groups.get(key).subjects.push(subject);
  }
  return [...groups.values()].map(({ row, common, subjects }) => {
    if (subjects.length === 1) return row;
    const { title, kind, subject } = row.scenario;
    const at = kind === 'node-with-bmc' ? 0 : title.lastIndexOf(subject);
    const names = `${subjects.slice(0, -1).join(', ')} or ${subjects.at(-1)}`;
    const joined = title.slice(0, at) + names + title.slice(at + subject.length);
    return { ...row, scenario: { ...row.scenario, ...common, title: joined } };
  });
}

function scenarioRow({ scenario: { title, continues, note: condition, gaps }, level }) {
  return h('div.scenario', { key: title },
    stateLabel({ level, text: `Loss of ${title}` }),
    continues && h('span.muted', null, ['continues', condition].filter(Boolean).join(': ')),
    gaps.map(({ services, reason, remedy }) => h('div.gap', null,
      h('p', null, prose(`Ends ${services}`)), explanation({ message: '', cause: reason, remedy }))));
}
