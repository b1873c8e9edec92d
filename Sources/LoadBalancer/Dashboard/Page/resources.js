// Which resource runs where, and why.

const RESOURCE_STATES = new Map([
  ['started', { level: 'ok', text: 'Started' }],
  ['starting', { level: 'busy', text: 'Starting' }],
  ['stopping', { level: 'busy', text: 'Stopping' }],
  ['stopped', { level: 'idle', text: 'Stopped' }],
  ['blocked', { level: 'critical', text: 'Stopped (blocked)' }],
  ['failed', { level: 'critical', text: 'FAILED' }],
]);

const isCloneInstance = (resource) => Boolean(resource.clone) && !resource.isPromoted;

function resourceState(resource) {
  if (resource.isUnconfirmed) return { level: 'critical', text: 'UNKNOWN (may still run)' };
  if (resource.state === 'stopped' && !resource.enabled) return { level: 'idle', text: 'Stopped (disabled)' };
  return lookUpState(RESOURCE_STATES, resource.state);
}

/** A clone that still runs somewhere is degraded, not down, unless it lacks its promoted instance. */
function cloneState(members) {
  const instances = members.filter(isCloneInstance);
  const started = instances.filter((each) => each.state === 'started').length;
  const worst = (resources) => worstLevel(resources.map((each) => resourceState(each).level));
  const unconfirmed = members.filter((each) => each.isUnconfirmed);
  if (started === 0 && members.every((each) => !each.enabled)) return resourceState(unconfirmed[0] ?? members[0]);
  const roles = members.filter((each) => each.isPromoted);
  if (roles.some((each) => each.isUnconfirmed)) return { level: 'critical', text: 'UNKNOWN (may still be promoted)' };
  if (worst(roles) === 'critical') return { level: 'critical', text: 'Not promoted' };
  const level = worst(members) === 'critical' && started > 0 ? 'warning' : worst(members);
  const doubt = unconfirmed.length > 0 ? `, ${unconfirmed.length} unknown` : '';
  return { level, text: `${started} of ${instances.length} started${doubt}` };
}

/** One row for each resource, and one for all instances of a clone. */
function resourceRows(cluster) {
  const reported = reportedLevels(cluster, 'resource');
  const groups = new Map();
  for (const resource of cluster.resources) {
    const name = resource.clone ?? resource.name;
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name).push(resource);
  }
  return [...groups].map(([name, members]) => {
    const own = members[0].clone ? cloneState(members) : resourceState(members[0]);
    // The health check names an instance such as redis:ctl1 by its resource.
    const finding = worstLevel(members.map((each) => reported.get(each.name.split(':')[0])));
    const state = own.level === 'ok' ? own : { ...own, level: worstLevel([own.level, finding]) };
    const failures = members.flatMap((each) => each.failures).reduce((sum, failure) => sum + failure.count, 0);
    const level = worstLevel([state.level, finding, failures > 0 && 'warning']);
    const terms = [name, ...members.flatMap((each) => [each.name, each.node, each.agentName, each.group])];
    return { name, members, state, failures, level, terms };
  });
}

function resourcesView({ cluster }) {
  if (!cluster) return null;
  const rows = resourceRows(cluster);
  const shown = selected(rows);
  return [
    heading('Resources', 'Select one to see why it runs where it does'),
    h('div.list', { key: 'list' },
      shown.length === 0 && emptyNote(rows.length, 'resources'),
      bounded('resources', shown, 12, resourceRow)),
  ];
}

const NODES_PER_ROW = 5;

function resourceRow({ name, members, state, failures }) {
  const [first] = members;
  const roles = members.filter((each) => each.isPromoted && each.state === 'started');
  const promoted = new Set(roles.map((each) => each.node));
  const placed = members.filter((each) => each.node && (!each.clone || each.state === 'started'));
  const nodes = [...new Set([...promoted, ...placed.map((each) => each.node)])];
  const reason = members.find((each) => each.reason && resourceState(each).level !== 'idle')?.reason;
  return disclosure(`resource ${name}`, {
    className: 'resource',
    row: [
      h('span.subject', null,
        h('span.name', null, breakable(name)),
        first.clone && tag('clone'),
        first.group && tag(`group ${first.group}`),
        members.some((each) => !each.managed) && tag('unmanaged'),
        h('span.detail', null, first.agentName)),
      h('span.states', null,
        stateLabel(state),
        failures > 0 && stateLabel({ level: 'warning', text: plural(failures, 'failure') })),
      h('span.where', null,
        nodes.slice(0, NODES_PER_ROW).map((node) =>
          h('span.chip', { key: node }, node, promoted.has(node) && ' · promoted')),
        nodes.length > NODES_PER_ROW && h('span.muted', { key: ' more' }, `+${nodes.length - NODES_PER_ROW}`),
        reason && h('span.reason', { key: ' reason' }, reason)),
    ],
    panel: () => {
      const rank = (each) => 2 * urgency(resourceState(each).level) + (each.isPromoted ? 1 : 0);
      return bounded(`why ${name}`, [...members].sort((a, b) => rank(b) - rank(a)), 4, whyView);
    },
  });
}

function whyView(resource) {
  const { why, failures } = resource;
  return h('div.why', { key: `why ${resource.name}` },
    h('p', null,
      h('strong', null, resource.name),
      why ? ` is placed ${why.node ? `on ${why.node}` : 'nowhere'}: ${why.reason}` : ': no leader has placed it.'),
    why?.obstacle && h('p', null, stateLabel({ level: 'busy', text: capitalized(why.obstacle) })),
    resource.reason && resource.reason !== why?.obstacle &&
      h('p', null, stateLabel({ ...resourceState(resource), text: capitalized(resource.reason) })),
    failures.map(({ node, count, reason }) => h('p', { key: node },
      stateLabel({ level: 'warning', text: `${plural(count, 'failure')} on ${node}: ${reason}` }))),
    why?.candidates.length > 0 && h('table', { key: 'scores' },
      h('thead', null, h('tr', null,
        h('th', null, 'Node'), h('th.number', null, 'Score'), h('th', null, 'Reasons'))),
      h('tbody', null, why.candidates.map(({ node, score, terms }) => h('tr', { key: node },
        h('td', null, node, node === why.node && tag('chosen')),
        h('td.number', null, formatScore(score)),
        h('td', null, terms.join('; ') || NO_VALUE))))));
}
