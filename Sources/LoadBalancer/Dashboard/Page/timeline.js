// Failovers, each drawn as its phases, and the events of the timeline.

/** The phases that apply to a failover. One without an `end` has not ended. They may overlap. */
function failoverPhases(failover) {
  const { lastHeardAt, detectedAt, leaderElectedAt, vipAnsweringAt, fenceStartedAt, fenceVerifiedAt } = failover;
  const fenceTitle = failover.isFenceConfirmed ? 'Confirmed off' : 'Fence verified';
  const starts = failover.resources.map((each) => each.startedAt);
  const recoveredAt = starts.some(isAbsent) ? undefined : Math.max(...starts);
  return [
    { kind: 'detection', title: 'Detected', start: lastHeardAt ?? detectedAt, end: detectedAt },
    leaderElectedAt && { kind: 'election', title: 'New leader', start: detectedAt, end: leaderElectedAt },
    vipAnsweringAt && { kind: 'vip', title: 'VIP answers', start: detectedAt, end: vipAnsweringAt },
    (fenceStartedAt || fenceVerifiedAt) &&
      { kind: 'fence', title: fenceTitle, start: fenceStartedAt ?? detectedAt, end: fenceVerifiedAt },
    starts.length > 0 && recoveredAt !== (vipAnsweringAt ?? null) &&
      { kind: 'recovery', title: 'All started', start: detectedAt, end: recoveredAt },
  ].filter(Boolean);
}

/** After this, a failover that has not completed is no longer drawn as running. */
const MAX_FAILOVER_DURATION = 120000;

function failoversView({ timeline, timelineFailure, now }) {
  if (!timeline) return timelineFailure && [heading('Timeline'), note(`${timelineFailure}.`)];
  const shown = timeline.failovers
    .filter((each) => matchesFilter(each.node, each.cause, each.resources.flatMap((r) => [r.resource, r.node])))
    .reverse();
  return [
    heading('Failovers', timelineFailure && stateLabel({ level: 'warning', text: 'not updating' })),
    h('div.list', { key: 'list' },
      shown.length === 0 && note(timeline.failovers.length > 0 ? 'No failovers match the filter.' : 'No failovers.'),
      bounded('failovers', shown, 2, (failover) => failoverView(failover, now))),
  ];
}

function failoverView(failover, now) {
  const phases = failoverPhases(failover);
  const origin = phases[0].start;
  const isRunning = !failover.completedAt && now - origin < MAX_FAILOVER_DURATION;
  const lastEnd = Math.max(origin + 1, ...phases.map((phase) => phase.end ?? phase.start));
  const end = isRunning ? Math.max(now, lastEnd) : lastEnd;
  const percent = (time) => Math.max(0, Math.min(100, (100 * (time - origin)) / (end - origin)));
  let state = { level: 'ok', text: 'Complete' };
  if (isRunning) state = { level: 'busy', text: 'In progress' };
  else if (!failover.completedAt) state = { level: 'warning', text: 'Incomplete' };
  const openText = isRunning ? 'waiting' : 'not yet';
  return h('article.failover', { key: `failover ${failover.id}` },
    h('div.card-title', null, h('h3', null, failover.cause), stateLabel(state)),
    h('p.detail', null, `${formatDate(origin)} ${formatClock(origin)} · times count from `,
      failover.lastHeardAt ? 'its last heartbeat' : 'the detection'),
    h('div.phases', null, phases.map((phase) => {
      // Clocks of two nodes can differ, so a phase may seem to end before it begins.
      const right = Math.max(1, percent(phase.end ?? end));
      const left = Math.min(percent(phase.start), right - 1);
      return h('div.phase', { key: phase.kind, class: `${phase.kind}${phase.end ? '' : ' open'}` },
        h('span', null, phase.title),
        h('svg.track', { 'aria-hidden': 'true' },
          h('rect', { x: `${left.toFixed(1)}%`, width: `${(right - left).toFixed(1)}%`, height: '100%', rx: 2 })),
        h('span.value', null, phase.end ? formatMilliseconds(Math.max(0, phase.end - origin)) : openText));
    })),
    h('div.moves', null, bounded(`moves ${failover.id}`, failover.resources, 4, ({ resource, node }) =>
      h('span.chip', { key: `move ${resource}` }, node ? `${resource} → ${node}` : `${resource}: not started`))));
}

/**
 * Groups the events under their first cause, as `{ event, consequences }`, all newest first. An event whose cause is
 * no longer in the list stands alone.
 */
function eventGroups(events) {
  const eventsById = new Map(events.map((event) => [event.id, event]));
  const groups = new Map(events.map((event) => [event, []]));
  for (const event of events) {
    const chain = new Set();
    let root = event;
    while (!chain.has(root) && eventsById.has(root.cause)) {
      chain.add(root);
      root = eventsById.get(root.cause);
    }
    // A cycle has no first cause.
    if (root === event || chain.has(root)) continue;
    groups.get(root).unshift(event);
    groups.delete(event);
  }
  return [...groups].map(([event, consequences]) => ({ event, consequences })).reverse();
}

function isEventSelected({ severity, message, node, resource, listener, server, user }) {
  if (choices.problemsOnly && !isProblem(severity)) return false;
  return matchesFilter(message, node, resource, listener, server, user);
}

function eventsView({ timeline }) {
  if (!timeline) return null;
  const shown = eventGroups(timeline.events)
    .map(({ event, consequences }) => ({ event, consequences: consequences.filter(isEventSelected) }))
    .filter(({ event, consequences }) => consequences.length > 0 || isEventSelected(event));
  return [
    heading('Events', 'Newest first'),
    h('div.list', { key: 'list' },
      shown.length === 0 && emptyNote(timeline.events.length, 'events'),
      bounded('events', shown, 15, (group, index) => {
        const date = formatDate(group.event.time);
        const startsDay = index === 0 || formatDate(shown[index - 1].event.time) !== date;
        return [startsDay && h('p.day', { key: `day ${date}` }, date), eventGroupView(group)];
      })),
  ];
}

/** The closed row counts the critical consequences, so that folding hides no outage. */
function eventGroupView({ event, consequences }) {
  const critical = consequences.filter((each) => each.severity === 'critical');
  const ordered = [...critical, ...consequences.filter((each) => each.severity !== 'critical')];
  return h('div', { key: `event ${event.id}` },
    eventRow(event),
    consequences.length > 0 && disclosure(`consequences ${event.id}`, {
      className: 'consequences',
      isForcedOpen: !isEventSelected(event),
      row: [
        h('span', null, plural(consequences.length, 'related event')),
        critical.length > 0 && stateLabel({ level: 'critical', text: `${critical.length} critical` }),
      ],
      panel: () => bounded(`consequences ${event.id}`, ordered, 10, eventRow),
    }));
}

function eventRow({ id, time, severity, message, user }) {
  return h('p.event', { key: `event ${id}` },
    h('time', null, formatClock(time), h('span.fraction', null, `.${padded(time % 1000, 3)}`)),
    icon(severity, severity),
    h('span', null, prose(message), user && !message.includes(user) && h('span.muted', null, ` by ${user}`)));
}
